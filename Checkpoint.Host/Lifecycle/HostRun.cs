using Akka.Actor;
using Akka.Cluster;
using Akka.Event;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Gateway;
using Checkpoint.Host.Journal;
using Checkpoint.Host.Losses;
using Checkpoint.Host.Mirror;
using Checkpoint.Host.Overview;
using Checkpoint.Host.Redis;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// One actor system of a host, from its start to its end. Until it has come into a view that serves it holds nothing, so another one in the same process
/// may take its place.
/// <code>
///   journal and an entity warm, no seed in the way
///                              --> actors started --> joined, a view serves --> socket open, filled --> the ready line
///                                          |                        `-- left out or failed --> it ends by itself (3, 5)
///                                          `-- removed, left out, or an island --> StartAgainException
/// </code>
/// </summary>
/// <param name="state">Is told how far it is.</param>
public sealed class HostRun(ActorSystem system, HostConfiguration configuration, HostState state, DeparturesFile departures, TimeProvider clock)
    : IDisposable
{
    /// <summary>The first use takes one to five seconds of a calm machine.</summary>
    private static readonly TimeSpan JournalTry = TimeSpan.FromSeconds(15);

    /// <summary>A host with a store that is in no view by then opens its socket all the same, for <c>status</c> and <c>force</c>.</summary>
    private static readonly TimeSpan JoinPatience = TimeSpan.FromSeconds(5);

    private readonly HostStore _store = new(configuration, system.Log, clock);
    private readonly HostOptions _options = configuration.Options;
    private CheckpointNode? _joined;
    private GatewayServer? _gateway;
    private RedisEndpoint? _redis;

    /// <inheritdoc cref="HostOwner.SendsToMirror"/>
    internal bool SendsToMirror { get; init; }

    /// <summary>A part, or a view, has ended it after it had joined: its shutdown is on its way with a reason of its own.</summary>
    public bool HasEnd => _joined?.Exit.IsCompleted == true;

    /// <summary>
    /// The journal is warm and the service's actors are there before the host joins: from then on others count on its heartbeats,
    /// and a member that answers nothing for the detection time is left out.
    /// </summary>
    /// <returns>The ready line.</returns>
    /// <exception cref="StartFailedException">It has not become ready, and another actor system would not either.</exception>
    /// <exception cref="StartAgainException">Another actor system may.</exception>
    /// <param name="limit">Ends the start after <c>startup-timeout</c>. It stands still while a host waits for the stores of others, or catches up.</param>
    public async Task<string> StartAsync(CancellationTokenSource limit)
    {
        var late = limit.Token;
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(late);
        _ = CancelAtEndAsync(waiting);
        var self = Cluster.Get(system).SelfUniqueAddress;
        var address = $"{self.Address.Host}:{self.Address.Port}";

        var journal = new SeedJournal(system, address, configuration.Node.Agent.JournalTimeout, clock);
        var otherSeeds = configuration.Seeds.Where(seed => !seed.Equals(self.Address));
        var seeds = new SeedWatch(system, otherSeeds, journal, view => HostHellos.Own(system, configuration, view), clock)
        {
            ContentBytes = () => state.Node?.Services.Machine?.ContentBytes ?? 0,
        };
        _redis = _options.Redis is { } redis ? new(system, redis) : null;
        _ = WatchAsync(seeds);
        var prepared = PrepareAsync(journal, seeds, address, waiting.Token);
        var health = configuration.Node.Machine.Health with { Departures = departures.Current };
        if (health.Wait > 0)
            await BeginProbationAsync(Task.WhenAny(prepared, seeds.Refused), limit);
        await Task.WhenAny(prepared, seeds.Refused);
        ThrowIfRefused(seeds);
        var losses = await prepared;

        // A host that fails after it has joined would count as missing.
        UseSocketPath(() => SocketFile.ClearPlace(_options.SocketPath));
        var store = await OpenStoreAsync(journal, limit, waiting.Token);

        var joining = Joining.Start(system, clock);
        var shown = ShowSections();
        var endpoint = await GatewayEndpoint.OpenAsync(system, _options.Gateway);
        var options = configuration.Node with { Shown = shown?.Sections, Endpoint = endpoint.Address, Store = store };
        options = options with { IsCountingLosses = () => losses.IsCounting };
        options = options with { Machine = options.Machine with { Predecessors = _store.Predecessors, Health = health } };
        if (configuration.Seeds.TrueForAll(self.Address.Equals))
            options = options with { Machine = options.Machine with { FoundPatience = 0 } }; // It expects no other host to form the cluster.
        OverviewActors.Start(system, state);
        var node = await StartNodeAsync(options);
        state.Joined(node);
        if (SendsToMirror)
            node.Services.MirrorJoins.AcceptAsync = new MirrorSender(node, configuration).AcceptAsync;
        losses.Follow(node);
        var joined = JoinedAsync(node, joining, seeds, late);
        await ProbationAsync(node, joined, limit);
        _ = LeaveWhenSlowAsync(node);
        var isEarly = state.AwaitsStores && await Task.WhenAny(joined, Task.Delay(JoinPatience, clock, late)) != joined;
        if (isEarly)
            OpenGateway(node, shown, endpoint);
        await joined;
        _joined = node;
        departures.OnJoined();
        _ = EndWithAsync(node);
        var status = node.Services.Agent.Ask<ReplicaAgentProtocol.AgentStatus>(new ReplicaAgentProtocol.GetAgentStatus(0, ListsAll: false), waiting.Token);
        await Within("got its agent's status", status, waiting.Token);
        ThrowIfRefused(seeds);
        RuntimeLibraries.LoadAll();
        if (!isEarly)
            OpenGateway(node, shown, endpoint);
        await RestoredAsync(node, limit, waiting.Token);
        state.Redis = _redis?.Open(node, configuration);
        _ = CredentialWatch.RunAsync(node, state.Redis, clock);
        await FilledAsync(node, limit, waiting.Token);
        ThrowIfRefused(seeds);
        seeds.Guard(node.Services.Agent);
        await losses.ReportedAsync(waiting.Token);
        node.HasArrived();
        if (!_options.Journal.IsInCluster)
            _ = PurgeAsync();
        return $"ready node={_options.NodeName} address={address} uid={self.Uid} pid={Environment.ProcessId} socket={_options.SocketPath} view={(await status).ViewNumber}";
    }

    /// <summary>After the end of the actor system.</summary>
    public void Dispose()
    {
        _redis?.Dispose();
        _gateway?.Dispose(); // An abandoned run has no phases.
        if (_joined is not null && system.WhenTerminated.IsCompleted)
            _store.MarkStopped(_joined.Services.Self);
        _store.Dispose();
    }

    private async Task<NodeStore?> OpenStoreAsync(SeedJournal journal, CancellationTokenSource limit, CancellationToken waiting)
    {
        var views = await RefuseOlderClusterAsync(journal, waiting);
        var newest = views is [.., var last] ? last : null;
        state.AwaitsStores = configuration.Node.Machine.Levels.AnySaved && newest is { RequiredStores.IsEmpty: false };
        if (state.AwaitsStores)
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
        var checks = new JoinChecks(system, configuration, newest, clock);
        await Within("asked the cluster for its size", checks.RefuseIfTooSmallAsync(waiting), waiting);
        var store = await _store.OpenAsync(views, HostIds.Of(Cluster.Get(system).SelfUniqueAddress), checks);
        if (store is not { Contents.Metadata.WrittenInView: > 0 })
            await Within("probed the hosts of the journal", checks.RefuseForeignJournalAsync(waiting), waiting);
        return store;
    }

    /// <returns>The journal's views, the oldest first.</returns>
    private async Task<IReadOnlyList<View>> RefuseOlderClusterAsync(SeedJournal journal, CancellationToken waiting)
    {
        var views = journal.ViewsAsync(waiting);
        await Within("read the journal's views", views, waiting);
        var checks = new JoinChecks(system, configuration, await views is [.., var newest] ? newest : null, clock);
        await Within("asked the hosts of an older protocol", checks.RefuseOlderClusterAsync(waiting), waiting);
        return await views;
    }

    /// <summary>The fault for which a host has left may also keep it from the journal, so its probation begins before it has reached that.</summary>
    private async Task BeginProbationAsync(Task prepared, CancellationTokenSource limit)
    {
        limit.CancelAfter(Timeout.InfiniteTimeSpan);
        state.EarlyProbation = $"this host is on probation: {departures.Current.Reason}. It has not yet reached the journal and the other hosts";
        while (await Task.WhenAny(prepared, Task.Delay(JournalTry, clock)) != prepared)
            system.Log.Warning("{0}. Check its network, also for the loss of large packets (MTU), which stops TLS handshakes.", state.EarlyProbation);
    }

    /// <summary>The sockets for clients stay closed meanwhile, so that clients go to other hosts.</summary>
    /// <param name="joined">It fails if the start has to end.</param>
    private async Task ProbationAsync(CheckpointNode node, Task joined, CancellationTokenSource limit)
    {
        if (state.EarlyProbation is not null)
        {
            await Task.WhenAny(node.ProbationEnded, joined).Unwrap();
            limit.CancelAfter(state.AwaitsStores ? Timeout.InfiniteTimeSpan : _options.StartupTimeout);
        }

        departures.OnProbationEnded();
    }

    /// <summary>It drains as after SIGTERM, and its exit code makes the supervisor start it again.</summary>
    private async Task LeaveWhenSlowAsync(CheckpointNode node)
    {
        var slow = await node.FoundSlow;
        departures.OnFoundSlow(slow.Reason);
        await CoordinatedShutdown.Get(system).Run(new HostEnds($"it slows the cluster: {slow.Reason}", ExitCode.LeftOut));
    }

    private async Task RestoredAsync(CheckpointNode node, CancellationTokenSource limit, CancellationToken waiting)
    {
        if (node.Restored is not { } restored)
            return;
        limit.CancelAfter(Timeout.InfiniteTimeSpan);
        await Within("found the stores that it needs", restored, waiting);
        state.AwaitsStores = false;
    }

    /// <summary>All that comes before the service's actors, which would found a cluster where the journal has none.</summary>
    private async Task<LossDetector> PrepareAsync(SeedJournal journal, SeedWatch seeds, string address, CancellationToken waiting)
    {
        // A host that an older cluster refuses must leave no row behind, so the first use of the journal only reads.
        await WarmUpAsync(SeedJournal.Plugin, address: null, waiting);
        await RefuseOlderClusterAsync(journal, waiting);
        foreach (var plugin in HostConfiguration.JournalPlugins)
            await WarmUpAsync(plugin, address, waiting);
        await Within("read the journal's views", seeds.AnswerAsync(state.Http, _redis?.Announced, waiting), waiting);
        await Within("finished its warm-up", CheckpointEntities.RehearseAsync(system, configuration.Node, clock), waiting);
        var losses = new LossDetector(system, _options.Journal, clock);
        try
        {
            await seeds.Cleared.WaitAsync(waiting);
            return losses;
        }
        catch (OperationCanceledException e)
        {
            throw new StartFailedException($"it has not found out within {Limit} that it may start{(seeds.Waits.Length > 0 ? $": {seeds.Waits}" : "")}", e);
        }
    }

    private async Task WatchAsync(SeedWatch seeds)
    {
        using var ended = new CancellationTokenSource();
        _ = CancelAtEndAsync(ended);
        await seeds.RunAsync(ended.Token);
    }

    private async Task<CheckpointNode> StartNodeAsync(NodeOptions options)
    {
        var (agent, nodeClock) = (new TaskCompletionSource<IActorRef>(), ClockOf(options.Faults));
        if (_options.Journal.IsInCluster)
            SystemRegisters.Of(system).Use(agent.Task, NanosecondClock.Of(nodeClock));
        try
        {
            var node = await CheckpointNode.StartAsync(system, options, nodeClock);
            agent.SetResult(node.Services.Agent);
            Func<Task<Alarm?>> check = _options.Journal.IsInCluster
                ? SystemRegisters.Of(system).Views.CheckAsync
                : new SqlHealth(system, _options.Journal, node.Services, clock).CheckAsync;
            _ = JournalWatch.RunAsync(system, check, node.Services.Agent, clock);
            return node;
        }
        catch (System.Net.Sockets.SocketException e)
        {
            throw new StartFailedException($"checkpoint.link.port = {options.Agent.LinkPort} cannot be opened: {e.Message}", e);
        }
    }

    /// <summary>Ends a run that holds nothing, at once and without a goodbye: whoever is to hear of it has removed it already.</summary>
    public async Task AbandonAsync()
    {
        if (CoordinatedShutdown.Get(system).ShutdownReason is null && !HasEnd)
            ((ExtendedActorSystem)system).Abort();
        await system.WhenTerminated;
    }

    /// <summary>Ends a run that did not become ready. One that is ending already goes on with its own reason.</summary>
    public async Task EndAsync(string why, int exitCode)
    {
        if (!HasEnd && !system.WhenTerminated.IsCompleted)
            await CoordinatedShutdown.Get(system).Run(new HostEnds(why, exitCode));
    }

    /// <summary>A member, and in a view that serves.</summary>
    private async Task JoinedAsync(CheckpointNode node, Joining joining, SeedWatch seeds, CancellationToken late)
    {
        var there = Task.WhenAll(MemberUp.Of(system), node.Serving);
        try
        {
            await Task.WhenAny(there, seeds.Refused, joining.Stranded, node.Exit, system.WhenTerminated).WaitAsync(late);
        }
        catch (OperationCanceledException e)
        {
            var waits = joining.Waits.Length == 0 ? "come into a view that serves" : "been let into the cluster";
            throw new StartFailedException(
                $"it has not {waits} within {Limit}{(joining.Waits.Length == 0 ? "" : $": {joining.Waits}. Is one of them running, and reachable?")}", e);
        }

        ThrowIfRefused(seeds);
        if (there.IsCompletedSuccessfully)
            return;
        if (node.Exit.IsCompleted && await node.Exit is NodeExit.PartFailed failed)
            throw new StartFailedException(failed.Reason, ExitCode.Failed);
        if (node.Exit.IsCompleted && await node.Exit is NodeExit.OlderCluster older)
            throw new StartAgainException(older.Reason); // The checks of the next start name the step to take.
        if (!joining.Stranded.IsCompleted && !node.Exit.IsCompleted && CoordinatedShutdown.Get(system).ShutdownReason is not CoordinatedShutdown.ClusterDowningReason)
            throw new StartFailedException("it ended before it had come into a view that serves");
        if (!joining.Stranded.IsCompleted)
            departures.OnEvicted();
        throw new StartAgainException(
            joining.Stranded.IsCompleted ? await joining.Stranded
            : node.Exit.IsCompleted && await node.Exit is NodeExit.LeftOut left ? left.Reason
            : "the other hosts have removed this one from the cluster");
    }

    private static void ThrowIfRefused(SeedWatch seeds)
    {
        if (seeds.Refused is { IsCompleted: true, Result: var refusal })
            throw new StartFailedException(refusal, ExitCode.BadConfiguration);
    }

    /// <summary>A journal that does not answer at first is tried again as long as the start may take.</summary>
    private async Task WarmUpAsync(string plugin, string? address, CancellationToken waiting)
    {
        var last = "";
        try
        {
            var oneTry = _options.Journal.Kubernetes is null ? JournalTry : JournalTry + (2 * ConfigMapRegisters.PatchTimeout);
            await JournalWarmUp.RunAsync(system, plugin, address, oneTry, clock, Failed, waiting);
        }
        catch (OperationCanceledException e)
        {
            throw new StartFailedException($"it has not used the journal within {Limit}{last}", e);
        }

        void Failed(string why)
        {
            last = $": {why}";
            state.AwaitsJournal();
            system.Log.Warning("the journal is not available yet; retrying: {0}", why);
        }
    }

    private string Limit => $"checkpoint.startup-timeout = {_options.StartupTimeout.TotalSeconds:0.#} s";

    /// <summary>
    /// "Ready" tells whoever restarts one host after the other that the next one may go. So catching up has no time limit. The host
    /// serves meanwhile.
    /// </summary>
    private async Task FilledAsync(CheckpointNode node, CancellationTokenSource limit, CancellationToken waiting)
    {
        if (!node.Filled.IsCompleted)
            node.System.Log.Info("serving; ready when this host holds every checkpoint of its view");
        try
        {
            limit.CancelAfter(Timeout.InfiniteTimeSpan);
            await node.Filled.WaitAsync(waiting);
            limit.CancelAfter(_options.StartupTimeout);
        }
        catch (OperationCanceledException e)
        {
            throw new StartFailedException("it ended before it held every checkpoint", e);
        }
    }

    /// <summary>Without it local clients ask for everything.</summary>
    private ShownMemory? ShowSections()
    {
        if (_options.Gateway.ShownMax == 0 || !DescriptorMessage.IsSupported)
            return null;
        try
        {
            var shown = ShownMemory.Create(_options.Gateway.ShownMax, NanosecondClock.Of(clock));
            _ = system.WhenTerminated.ContinueWith(_ => shown.Dispose(), TaskScheduler.Default);
            return shown;
        }
        catch (Exception e) when (e is System.ComponentModel.Win32Exception or IOException or UnauthorizedAccessException or ArgumentException
            or OutOfMemoryException or ThreadStartException)
        {
            system.Log.Warning("checkpoint.gateway.shown-max: the shared-memory cache is off for lack of memory or threads, so local clients send every read to the host: {0}", e.Message);
            return null;
        }
    }

    /// <summary>
    /// The local socket and the endpoint open when the host can serve. In a leave they close after the sessions have said farewell (the drain is in an
    /// earlier phase); after anything else, with the system.
    /// </summary>
    private void OpenGateway(CheckpointNode node, ShownMemory? shown, GatewayEndpoint endpoint)
    {
        UseSocketPath(() => _gateway = GatewayServer.Start(
            _options.Gateway, configuration.Node.Sessions, node.Services.Sessions, node.Services.Machine, clock, node.System, shown,
            endpoint.Sockets, node.Services.Counters.Calls));
        var gateway = _gateway!;
        state.SocketAlarm = () => gateway.SocketAlarm;
        state.Opened();
        _ = LocalAlarmWatch.RunAsync(node, gateway, new(_options.SecretFile), clock);
        CoordinatedShutdown.Get(node.System).AddTask(CoordinatedShutdown.PhaseServiceUnbind, "close-gateway", () =>
        {
            gateway.Dispose();
            return Task.FromResult(Akka.Done.Instance);
        });
    }

    private void UseSocketPath(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or System.Net.Sockets.SocketException)
        {
            throw new StartFailedException($"checkpoint.gateway.socket {_options.SocketPath} cannot be opened: {e.Message}", e);
        }
    }

    /// <summary>A host that a view left out, or that has lost a part, ends with the code that says so.</summary>
    private static async Task EndWithAsync(CheckpointNode node)
    {
        var exit = await node.Exit;
        node.System.Log.Warning("this host is exiting: {0}", exit.Reason);
        await CoordinatedShutdown.Get(node.System).Run(new HostEnds(exit.Reason, exit is NodeExit.PartFailed ? ExitCode.Failed : ExitCode.LeftOut));
    }

    private TimeProvider ClockOf(FaultSwitch faults) => ReferenceEquals(faults, FaultSwitch.Off) ? clock : new FaultyClock(clock, faults);

    /// <summary>In real time, whatever faults say of the clock: rows have it, too.</summary>
    private async Task PurgeAsync()
    {
        using var ended = new CancellationTokenSource();
        _ = CancelAtEndAsync(ended);
        var log = Akka.Event.Logging.GetLogger(system, typeof(JournalPurge));
        await new JournalPurge(_options.Journal, clock, new Random(Cluster.Get(system).SelfUniqueAddress.Uid), log).RunAsync(ended.Token);
    }

    /// <summary>Nothing that is waited for comes after the system's end.</summary>
    private async Task CancelAtEndAsync(CancellationTokenSource waiting)
    {
        await system.WhenTerminated;
        try
        {
            await waiting.CancelAsync();
        }
        catch (ObjectDisposedException)
        {
            // It was over long before.
        }
    }

    private async Task Within(string what, Task step, CancellationToken waiting)
    {
        try
        {
            await step.WaitAsync(waiting);
        }
        catch (OperationCanceledException e)
        {
            throw new StartFailedException(system.WhenTerminated.IsCompleted ? $"it ended before it had {what}" : $"it has not {what} within {Limit}", e);
        }
        catch (NewerProtocolException e)
        {
            throw new StartFailedException(e.Message, ExitCode.BadConfiguration);
        }
        catch (Exception e) when (e is not StartFailedException)
        {
            throw new StartFailedException($"it has not {what}: {e.Message.ReplaceLineEndings(" ")}", e);
        }
    }
}
