using Akka.Actor;
using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

/// <summary>
/// Several hosts in one process: each an ActorSystem with a <see cref="NodeKit"/> and the configuration of real hosts, joined over loopback on ports that the
/// kernel chooses, with one SQLite journal. Faults by name: Cut and Heal (the transport's failure injector), Stop, Kill.
/// </summary>
public sealed class TestCluster : IAsyncDisposable
{
    /// <summary>For what should take a second or two: the machine that runs this may be busy with much else.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Has the long lease and detection time of <see cref="TestTimes"/>.</summary>
    public static readonly MachineOptions Default = new()
    {
        TickInterval = 5 * AisTime.NanosecondsPerMillisecond,
        Heartbeat = 200 * AisTime.NanosecondsPerMillisecond,
        Detection = AisTime.FromTimeSpan(TestTimes.Default),
        SuspectPatience = 1_000 * AisTime.NanosecondsPerMillisecond,
        Lease = AisTime.FromTimeSpan(TestTimes.Default),
        BytesMax = 2L * 1024 * 1024 * 1024,
        IncarnationsMax = 100_000,
        JournalPatience = 15 * AisTime.NanosecondsPerSecond,
        ArrivalPatience = 0, // A host is cut off, or killed, as soon as it is there.
    };

    private readonly TestJournal _journal = new();
    private readonly List<TestHost> _hosts = [];
    private readonly HashSet<(TestHost, TestHost)> _cuts = [];
    private readonly string _settings;
    private readonly MachineOptions _machine;

    /// <param name="settings">HOCON laid over the hosts' configuration.</param>
    /// <param name="machine">Times of the replication; <see cref="Default"/> when null.</param>
    public TestCluster(string settings = "", MachineOptions? machine = null) => (_settings, _machine) = (settings, machine ?? Default);

    /// <summary>Whether the hosts can be told to misbehave: <see cref="TestHost.Faults"/>.</summary>
    public bool HasFaults { get; init; }

    /// <summary>Where the hosts' local sockets and TCP endpoints are; null: they have none.</summary>
    internal TestGateways? Gateways { get; init; }

    public IReadOnlyList<TestHost> Hosts => _hosts;

    public TestJournal Journal => _journal;

    /// <summary>For specs that wait until a silent host is evicted. They must run alone.</summary>
    public static MachineOptions ShortTimes()
    {
        RunningTests.RequireAlone();
        return Default with { Detection = 4 * AisTime.NanosecondsPerSecond, Lease = 3 * AisTime.NanosecondsPerSecond };
    }

    /// <summary>Starts so many hosts and waits until one view of all of them serves everywhere.</summary>
    public static Task<TestCluster> StartAsync(int count, string settings = "", MachineOptions? machine = null, bool hasFaults = false) =>
        StartAsync(count, new TestCluster(settings, machine) { HasFaults = hasFaults });

    internal static Task<TestCluster> StartAsync(int count, TestGateways? gateways, MachineOptions? machine = null) =>
        StartAsync(count, new TestCluster(machine: machine) { Gateways = gateways });

    private static async Task<TestCluster> StartAsync(int count, TestCluster cluster)
    {
        try
        {
            for (var index = 0; index < count; index++)
                await cluster.AddAsync();
            await cluster.ServingAsync([.. cluster.Hosts]);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync(); // Nobody else knows it yet: its systems would run on beside the next test, its journal would stay.
            throw;
        }
    }

    /// <summary>Starts one more host, which joins; it need not serve yet.</summary>
    public async Task<TestHost> AddAsync()
    {
        var name = ((char)('A' + _hosts.Count)).ToString();
        var system = ActorSystem.Create("checkpoint", ReleaseRole.AddTo(Config(name)));
        var cluster = Akka.Cluster.Cluster.Get(system);
        cluster.Join(_hosts.Find(host => host.IsRunning)?.Address ?? cluster.SelfAddress);
        var kit = new NodeKit(system);
        var endpoint = Gateways is null ? null : await Gateways.OpenEndpointAsync(name, system);
        var options = NodeOptions.From(name, _machine, system.Settings.Config) with
        {
            Faults = HasFaults ? new FaultSwitch(FaultSettings.None) : FaultSwitch.OfCuts(),
            SocketPath = Gateways?.PathOf(name) ?? "",
            Endpoint = endpoint?.Address ?? "",
        };
        var node = await CheckpointNode.StartAsync(system, options, TimeProvider.System);
        var host = new TestHost(name, node, kit, options.Faults);
        _hosts.Add(host);
        Gateways?.Start(name, host, endpoint: endpoint);
        return host;
    }

    /// <summary>Waits until a view of exactly these hosts serves on each of them.</summary>
    public async Task<long> ServingAsync(params TestHost[] hosts)
    {
        var ids = hosts.Select(host => host.Id).Order().ToList();
        var views = await Task.WhenAll(hosts.Select(host => host.Kit.ServesAsync(ids, $"{host.Name} serves a view of {string.Join(", ", hosts.Select(other => other.Name))}")));
        return views.Max(view => view.ViewNumber);
    }

    /// <summary>From now on nothing travels between the host and any other.</summary>
    public Task CutOffAsync(TestHost host) => CutAsync([host], [.. _hosts.Where(other => other != host && other.IsRunning)]);

    /// <summary>From now on nothing travels between the two sides, in either direction.</summary>
    public async Task CutAsync(IReadOnlyList<TestHost> left, IReadOnlyList<TestHost> right)
    {
        // At once: a host that is cut from one of two others for a while may rightly form a view with the other.
        (TestHost A, TestHost B)[] pairs = [.. left.SelectMany(a => right.Select(b => (a, b)))];
        _cuts.UnionWith(pairs);
        await Task.WhenAll(pairs.SelectMany(pair => new[] { pair.A.ThrottleAsync(pair.B, cut: true), pair.B.ThrottleAsync(pair.A, cut: true) }));
    }

    /// <summary>As a firewall does that drops the host's Akka connections and lets replication through.</summary>
    public Task BlockGossipAsync(TestHost host) => Task.WhenAll(_hosts
        .Where(other => other != host && other.IsRunning)
        .SelectMany(other => new[] { host.ThrottleAkkaAsync(other, cut: true), other.ThrottleAkkaAsync(host, cut: true) }));

    public async Task HealAsync()
    {
        foreach (var (a, b) in _cuts.Where(cut => cut.Item1.IsRunning && cut.Item2.IsRunning))
        {
            await a.ThrottleAsync(b, cut: false);
            await b.ThrottleAsync(a, cut: false);
        }

        _cuts.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        // Together: a system that waits for another's goodbye would wait for ever otherwise.
        await Task.WhenAll(_hosts.Where(host => host.IsRunning).Select(host => host.KillAsync()));
        _journal.Dispose();
    }

    private Config Config(string name) => ConfigurationFactory.ParseString(_settings).WithFallback(ConfigurationFactory.ParseString($$"""
        akka {
          loglevel = {{Environment.GetEnvironmentVariable("TEST_LOGLEVEL") ?? "ERROR"}}
          stdout-loglevel = OFF
          loggers = ["Checkpoint.Tests.Cluster.TestLogger, Checkpoint.Tests"]
          coordinated-shutdown {
            # A killed host must not say goodbye.
            run-by-actor-system-terminate = off
            run-by-clr-shutdown-hook = off
            exit-clr = off
          }
          remote.checkpoint-tcp {
            hostname = "127.0.0.1"
            secret-file = "{{Processes.TestSecret.File}}"
            role = host
            port = 0
            applied-adapters = ["trttl"]
          }
        }
        checkpoint.node-name = "{{name}}"
        # Clients share the process as well. One that is killed is missed after this time.
        checkpoint.sessions.silence-max = 8s
        checkpoint.data-directory = "unused"
        checkpoint.store.level = memory
        """))
        .WithFallback(_journal.Config)
        .WithFallback(CheckpointReference.Cluster())
        .WithFallback(CheckpointReference.Actors())
        .WithFallback(CheckpointReference.Defaults())
        .WithFallback(HostConfiguration.ExtensionDefaults());
}
