using System.Data.Common;
using Checkpoint.Actors.Replication;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Transport.Secrets;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Testing;

/// <summary>
/// Real hosts in the process of a test. Each has an actor system of its own and keeps its content in memory. They talk over loopback, on
/// ports that the kernel chooses, and share a temporary SQLite journal. Call one method of a cluster at a time; hosts can be killed,
/// stopped and restarted together.
/// </summary>
public sealed class TestCluster : IAsyncDisposable
{
    /// <summary>For what should take a second or two: the machine that runs this may be busy with much else.</summary>
    internal static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    /// <summary>Each host is named by a letter.</summary>
    private const int HostsMax = 26;

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt");
    private readonly List<TestHost> _hosts = [];
    private readonly List<ReservedPort> _ports = [];
    private readonly HashSet<(TestHost At, TestHost From)> _cuts = [];
    private readonly SemaphoreSlim _joining = new(1);
    private int _isDisposed;

    /// <summary>A cluster that has no host yet.</summary>
    internal TestCluster(ClusterSettings? settings = null)
    {
        Settings = settings ?? ClusterSettings.Read("");
        SecretFile.ReadOrMake(SecretPath);
    }

    /// <summary>All hosts, also those that have ended.</summary>
    public IReadOnlyList<TestHost> Hosts => _hosts;

    /// <summary>
    /// For an application on another machine, as its <c>ConnectionStrings:checkpoint</c>. It connects by TCP, and moves to another host
    /// when its own one fails.
    /// </summary>
    public string ConnectionString => ConnectionStringOf(
        ("ContactPoints", string.Join(',', _hosts.Select(host => $"{TestHost.Hostname}:{host.Port}"))),
        ("Transport", "Tcp"),
        ("SecretFile", SecretPath),
        ("Hocon", "akka.remote.checkpoint-tcp.applied-adapters = [trttl]")); // The hosts' addresses name Akka's failure injector.

    /// <summary>The same as <see cref="ConnectionString"/>.</summary>
    public CheckpointClientOptions ClientOptions => CheckpointClientOptions.Parse(ConnectionString);

    internal ClusterSettings Settings { get; }

    internal TestJournal Journal { get; } = new();

    internal string SecretPath => PathOf("secret");

    /// <summary>Starts the hosts, and waits until all of them serve.</summary>
    /// <param name="hosts">1 to 26.</param>
    /// <param name="hocon">
    /// Settings of the hosts, such as <c>checkpoint.replication { lease = 3s, detection = 4s }</c>. Both times are 20 s by default, so that
    /// a busy machine causes no failover.
    /// </param>
    /// <param name="log">Gets the hosts' log; by default nobody does.</param>
    /// <exception cref="ArgumentException">A setting is unknown, out of its range, or fixed in a test cluster.</exception>
    /// <exception cref="PlatformNotSupportedException">This is not Linux.</exception>
    public static Task<TestCluster> StartAsync(int hosts = 3, string hocon = "", ILoggerFactory? log = null)
    {
        if (!OperatingSystem.IsLinux())
            throw new PlatformNotSupportedException("hosts of the Checkpoint Service need Linux; the fake of Checkpoint.Testing does not");
        return StartAsync(hosts, ClusterSettings.Read(hocon) with { Log = log });
    }

    /// <summary>Waits until exactly these hosts form the cluster and serve, which is the end of a failover.</summary>
    /// <returns>The number of their view. It rises with each change of the cluster.</returns>
    /// <exception cref="TimeoutException">They do not within a minute.</exception>
    public async Task<long> ServingAsync(params TestHost[] hosts)
    {
        RequireOwn(hosts);
        var ids = hosts.Select(host => host.Id).ToList();
        try
        {
            var views = Task.WhenAll(hosts.Select(host => host.Current.Views.UntilAsync(ids)));
            return (await views.WaitAsync(Patience).ConfigureAwait(false)).Max();
        }
        catch (TimeoutException e)
        {
            var states = hosts.Select(host =>
                host.IsRunning ? $"{host} serves with [{string.Join(", ", host.Current.Views.Hosts)}]" : $"{host} has ended");
            throw new TimeoutException($"the hosts serve no view of their own within {Patience}: {string.Join("; ", states)}", e);
        }
    }

    /// <summary>
    /// From now on nothing travels between this host and the others. Clients still reach it. After the detection time the others evict
    /// it, and it ends.
    /// </summary>
    public Task CutOffAsync(TestHost host) => CutAsync([host], [.. _hosts.Where(other => other != host)]);

    /// <summary>From now on nothing travels between the two sides, in either direction.</summary>
    public Task CutAsync(IReadOnlyList<TestHost> left, IReadOnlyList<TestHost> right)
    {
        RequireOwn([.. left, .. right]);
        if (left.Intersect(right).FirstOrDefault() is { } both)
            throw new ArgumentException($"host {both.Name} is on both sides", nameof(right));

        // At once: a host that is cut from one of two others for a while may rightly form a view with the other.
        var cuts = left.SelectMany(a => right.SelectMany(b => new[] { (a, b), (b, a) })).ToList();
        _cuts.UnionWith(cuts);
        return ThrottleAsync(cuts, cut: true);
    }

    /// <summary>Ends all cuts. A host that was evicted meanwhile returns only by <see cref="TestHost.RestartAsync"/>.</summary>
    public async Task HealAsync()
    {
        await ThrottleAsync(_cuts, cut: false).ConfigureAwait(false);
        _cuts.Clear();
    }

    /// <summary>Kills all hosts, and deletes their files.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;

        // Together: a system that waits for another's goodbye would wait for ever otherwise.
        await Task.WhenAll(_hosts.Select(host => host.KillAsync())).ConfigureAwait(false);
        _ports.ForEach(port => port.Dispose());
        _joining.Dispose();
        Journal.Dispose();
        _directory.Delete(recursive: true);
    }

    internal static Task<TestCluster> StartAsync(int hosts, MachineOptions machine, string hocon = "") =>
        StartAsync(hosts, ClusterSettings.Read(hocon) with { Machine = machine });

    internal static async Task<TestCluster> StartAsync(int hosts, ClusterSettings settings)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(hosts, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(hosts, HostsMax);
        var cluster = new TestCluster(settings);
        try
        {
            for (var index = 0; index < hosts; index++)
                await cluster.AddAsync().ConfigureAwait(false);
            await cluster.ServingAsync([.. cluster.Hosts]).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false); // Nobody else knows it yet, so its hosts would run beside the next test.
            throw;
        }
    }

    /// <summary>Clients share a busy process with the hosts, so they bear a longer silence than by default.</summary>
    internal static string ConnectionStringOf(params (string Key, string Value)[] options)
    {
        var text = new DbConnectionStringBuilder();
        foreach (var (key, value) in options)
            text[key] = value;
        text[nameof(CheckpointClientOptions.SilenceMax)] = "8s";
        return text.ConnectionString;
    }

    internal string PathOf(string file) => Path.Combine(_directory.FullName, file);

    /// <summary>Starts one more host, which joins; it need not serve yet.</summary>
    internal async Task<TestHost> AddAsync()
    {
        var seed = _hosts.Find(other => other.IsRunning);
        _ports.Add(new ReservedPort(TestHost.Hostname));
        var host = new TestHost(this, ((char)('A' + _hosts.Count)).ToString(), _ports[^1].Number);
        _hosts.Add(host);
        await host.Current.JoinAsync((seed ?? host).Address).ConfigureAwait(false);
        return host;
    }

    /// <summary>Hosts take turns, because two that each find nobody running would found two clusters.</summary>
    /// <param name="renew">Gives the host a new actor system.</param>
    internal async Task RejoinAsync(TestHost host, Action renew)
    {
        await _joining.WaitAsync().ConfigureAwait(false);
        try
        {
            var running = _hosts.FindAll(other => !other.Current.IsStopping);
            var seed = running.Find(other => !_cuts.Contains((host, other)));
            if (seed is null && running.Count > 0)
                throw new InvalidOperationException($"host {host.Name} is cut off, and could not join: call {nameof(HealAsync)} first");
            renew();
            await ThrottleAsync(_cuts.Where(cut => cut.At == host), cut: true).ConfigureAwait(false);
            await host.Current.JoinAsync((seed ?? host).Address).ConfigureAwait(false);
        }
        finally
        {
            _joining.Release();
        }
    }

    private static Task ThrottleAsync(IEnumerable<(TestHost At, TestHost From)> links, bool cut) =>
        Task.WhenAll(links.Select(link => link.At.Current.ThrottleAsync(link.From.Address, cut)));

    private void RequireOwn(TestHost[] hosts)
    {
        if (hosts.Length == 0 || hosts.Any(host => host?.Cluster != this))
            throw new ArgumentException("name one or more hosts of this cluster", nameof(hosts));
    }
}
