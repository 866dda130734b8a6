using System.Reflection;
using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Cluster;
using Akka.Configuration;
using Akka.Remote;
using Akka.Remote.Transport;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Hosting;
using Checkpoint.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace Checkpoint.Testing;

/// <summary>One actor system of a <see cref="TestHost"/>, from its start to its end. A restart makes another one.</summary>
internal sealed class HostSystem
{
    private readonly TestHost _host;
    private readonly ClusterSettings _settings;
    private readonly Task _ended;
    private CheckpointNode? _node;

    public HostSystem(TestHost host, TestCluster cluster)
    {
        (_host, _settings) = (host, cluster.Settings);
        var log = new ApplicationLog(_settings.Log ?? NullLoggerFactory.Instance, host.Name);
        var setup = ActorSystemSetup.Create(BootstrapSetup.Create().WithConfig(ReleaseRole.AddTo(ConfigOf(cluster))), log.Setup);
        System = ActorSystem.Create(HostConfiguration.SystemName, setup);
        Address = Cluster.Get(System).SelfAddress;
        Views = new ServingViews(System);
        Faults = _settings.HasFaults ? new FaultSwitch(FaultSettings.None) : FaultSwitch.OfCuts();
        _ended = CloseGatewayAtEndAsync();
    }

    public ActorSystem System { get; }

    public Address Address { get; }

    public ServingViews Views { get; }

    public FaultSwitch Faults { get; }

    public CheckpointNode Node => _node ?? throw new InvalidOperationException($"host {_host.Name} has not started");

    public GatewayServer? Gateway { get; private set; }

    public bool IsRunning => !System.WhenTerminated.IsCompleted;

    public bool IsStopping => !IsRunning || CoordinatedShutdown.Get(System).ShutdownReason is not null;

    /// <summary>Starts the service's actors and opens the sockets for clients. The host need not serve yet.</summary>
    public async Task JoinAsync(Address seed)
    {
        Cluster.Get(System).Join(seed);
        var gateway = OptionsReader.Read(Config.Empty, reader => GatewayOptions.Read(reader, _host.SocketPath)) with { Endpoint = "0" };
        var endpoint = await GatewayEndpoint.OpenAsync(System, gateway).ConfigureAwait(false);
        var options = NodeOptions.From(_host.Name, _settings.Machine, System.Settings.Config) with
        {
            Faults = Faults,
            SocketPath = _host.SocketPath,
            Endpoint = endpoint.Address,
        };
        _node = await CheckpointNode.StartAsync(System, options, EmbeddedHost.Clock).ConfigureAwait(false);
        var services = _node.Services;
        Gateway = GatewayServer.Start(
            gateway, options.Sessions, services.Sessions, services.Machine, EmbeddedHost.Clock, System, endpoint: endpoint.Sockets);
    }

    /// <summary>Waits until the host serves and holds every checkpoint.</summary>
    /// <returns>False if it has ended before that.</returns>
    public async Task<bool> BecomesReadyAsync()
    {
        var ready = Task.WhenAll(MemberUp.Of(System), Node.Serving, Node.Filled);
        await Task.WhenAny(ready, Node.Exit, _ended).ConfigureAwait(false);
        return ready.IsCompletedSuccessfully;
    }

    public Task KillAsync()
    {
        if (IsRunning)
            ((ExtendedActorSystem)System).Abort();
        return _ended.WaitAsync(TestCluster.Patience);
    }

    public async Task StopAsync()
    {
        if (IsRunning)
        {
            var left = CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance);
            await Task.WhenAny(left, _ended).Unwrap().WaitAsync(TestCluster.Patience).ConfigureAwait(false);
            await System.Terminate().WaitAsync(TestCluster.Patience).ConfigureAwait(false);
        }

        await _ended.ConfigureAwait(false);
    }

    /// <summary>Cuts, or heals, what this host takes from the other, and over Akka.Remote also what it sends.</summary>
    public Task ThrottleAsync(Address other, bool cut)
    {
        Faults.Cut(HostIds.Of(other), cut);
        return ThrottleAkkaAsync(other, cut);
    }

    /// <summary>The same for Akka.Remote alone, so that replication continues.</summary>
    public async Task ThrottleAkkaAsync(Address other, bool cut)
    {
        if (!IsRunning)
            return;

        // The remoting's transport is internal; its management command is the documented way to the failure injector.
        var provider = ((ExtendedActorSystem)System).Provider;
        var property = provider.GetType().GetProperty("Transport", BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)!;
        var transport = (RemoteTransport)property.GetValue(provider)!;
        ThrottleMode mode = cut ? Blackhole.Instance : Unthrottled.Instance;
        var done = transport.ManagementCommand(new SetThrottle(other, ThrottleTransportAdapter.Direction.Both, mode));
        await Task.WhenAny(done, System.WhenTerminated).ConfigureAwait(false);

        // An evicted host may be stopping. Its remoting ends before its system does, and then refuses the command or never answers.
        if (!IsStopping && !await done.ConfigureAwait(false))
            throw new InvalidOperationException($"the failure injector of host {_host.Name} did not take {mode}");
    }

    private async Task CloseGatewayAtEndAsync()
    {
        await System.WhenTerminated.ConfigureAwait(false);
        Gateway?.Dispose();
    }

    /// <summary>The hosts have threads of their own, because a spec that waits for a message blocks the thread pool.</summary>
    private Config ConfigOf(TestCluster cluster) => _settings.Told
        .WithFallback(ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = {{(_settings.Log is null ? "ERROR" : "INFO")}}
              log-dead-letters = off
              # A killed host must not say goodbye.
              coordinated-shutdown.run-by-actor-system-terminate = off
              remote.checkpoint-tcp {
                hostname = "{{TestHost.Hostname}}"
                secret-file = {{HoconText.Quoted(cluster.SecretPath)}}
                role = host
                port = {{_host.Port}}
                applied-adapters = ["trttl"]
              }
            }
            checkpoint.node-name = "{{_host.Name}}"
            # Clients share the process as well. One that is killed is missed after this time.
            checkpoint.sessions.silence-max = 8s
            checkpoint.data-directory = "unused"
            checkpoint.store.level = memory
            """))
        .WithFallback(HostText.Loggers)
        .WithFallback(EmbeddedHost.Threads)
        .WithFallback(cluster.Journal.Config)
        .WithFallback(HoconFiles.HostDefaults())
        .WithFallback(CheckpointReference.Actors())
        .WithFallback(CheckpointReference.Defaults())
        .WithFallback(HostConfiguration.ExtensionDefaults());
}
