using Akka.Actor;
using Akka.Coordination;
using Akka.Event;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Client;

/// <summary>The keepers of an actor system. There is only one, unless its leases have different timeouts.</summary>
internal sealed class LeaseKeepers(ActorSystem system) : IExtension
{
    /// <summary>Deletions that are sent together share their commits.</summary>
    private const int DeletionsAtOnce = 16;

    private readonly WorkerThreads _threads = new("checkpoint lease", DeletionsAtOnce);
    private readonly Dictionary<(TimeSpan, TimeSpan, TimeSpan), LeaseKeeper> _keepers = [];

    public static LeaseKeeper Of(ActorSystem system, TimeoutSettings times) => system.WithExtension<LeaseKeepers, Provider>().For(times);

    /// <summary>The grace period and the timeouts of dead nodes then pass while the cluster forms.</summary>
    public static void StartEarly(ActorSystem system)
    {
        var settings = system.Settings.Config.GetConfig(CheckpointLease.ConfigPath);
        if (system.GetCheckpointClient().Unwrap() is not null)
            Of(system, TimeoutSettings.Create(settings));
    }

    private static async Task StopWithClientAsync(LeaseKeeper keeper, CheckpointClient client) =>
        keeper.Stop(await client.Leaders.Closed.ConfigureAwait(false), reportsLoss: true);

    private LeaseKeeper For(TimeoutSettings times)
    {
        var key = (times.HeartbeatInterval, times.HeartbeatTimeout, times.OperationTimeout);
        lock (_keepers)
        {
            var keeper = _keepers.GetValueOrDefault(key) ?? Start(times);
            _keepers[key] = keeper;
            return keeper;
        }
    }

    private LeaseKeeper Start(TimeoutSettings times)
    {
        if (times.HeartbeatInterval <= TimeSpan.Zero)
            throw new LeaseException($"the lease's heartbeat-interval is {times.HeartbeatInterval}, and must be above 0");
        var registered = system.GetCheckpointClient();
        var client = registered.Unwrap() ?? throw new LeaseException(WrappedClients.WhyNone(registered, "The lease"));
        var log = Logging.GetLogger(system, typeof(CheckpointLease));
        var keeper = new LeaseKeeper(new LeaseSetup(ConnectAsync, times, client.Calls.Clock, text => log.Warning("{0}", text))
        {
            PoolClock = client.Options.Clock,
            RunBlocking = _threads.RunAsync,

            // The fake service cannot restart, and a test's clock may never advance.
            Grace = client.IsFake ? TimeSpan.Zero : times.HeartbeatTimeout,
        });
        _ = StopWithClientAsync(keeper, client);
        system.RegisterOnTermination(() =>
        {
            // Shards do not wait for their releases, and the process may end with the actor system.
            keeper.Released.Wait(times.OperationTimeout);
            keeper.Stop("the actor system has terminated", reportsLoss: false);
        });
        return keeper;

        // On the connection for leaderships, no renewal waits behind a snapshot.
        async Task<ICheckpointClient> ConnectAsync() => await client.Leaders.ClientAsync().ConfigureAwait(false);
    }

    private sealed class Provider : ExtensionIdProvider<LeaseKeepers>
    {
        public override LeaseKeepers CreateExtension(ExtendedActorSystem system) => new(system);
    }
}
