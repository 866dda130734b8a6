using Akka.Actor;
using Akka.Cluster.Sharding;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// <c>/user/checkpoint-admission</c>, one a host: passes the commands for names that are at home here (<see cref="CheckpointHome"/>) to the shard region.
/// Two hosts may know different views for a moment, so any other command is refused and never passed on: its caller asks again some milliseconds later.
/// A shard has no broadcast, so this actor also tells the running entities of views and of the host's leave.
/// </summary>
internal sealed class EntityAdmission : ReceiveActor
{
    /// <summary>
    /// Entities at their first command. Each takes some 14 KB and rows in the journal, so ten thousand at once would be late with every answer, and
    /// could take the host's memory before anybody sees it. Who is refused is asked again by its caller.
    /// </summary>
    internal const int StartsMax = 256;

    private readonly HostId _self;
    private readonly MemoryWatch _memory;
    private readonly HostCounters _counters;
    private readonly IActorRef _region;
    private readonly Dictionary<string, Run> _running = [];
    private readonly HashSet<string> _starting = [];
    private IReadOnlyList<HostId> _hosts = [];
    private string? _refusal;
    private uint _runs;
    private IActorRef? _leaver;

    /// <param name="region">This host's shard region.</param>
    public EntityAdmission(HostId self, MemoryWatch memory, HostCounters counters, IActorRef region)
    {
        (_self, _memory, _counters, _region) = (self, memory, counters, region);
        Receive<CheckpointCommand>(OnCommand);
        Receive<ReplicaAgentProtocol.ViewServing>(OnView);
        Receive<CallRoll>(OnCallRoll);
        Receive<SessionRegistryProtocol.Present>(OnPresent);
        Receive<Running>(OnRunning);
        Receive<Started>(started => _starting.Remove(started.EntityId));
        Receive<Stopped>(OnStopped);
        Receive<LeaveNow>(_ => OnLeave());
        Receive<Terminated>(_ => Context.Stop(Self));
    }

    public static Props Props(HostId self, MemoryWatch memory, HostCounters counters, IActorRef region) =>
        Akka.Actor.Props.Create(() => new EntityAdmission(self, memory, counters, region)).WithDispatcher(CheckpointEntities.Dispatcher);

    protected override void PreStart() => Context.Watch(_region);

    private void OnCommand(CheckpointCommand command)
    {
        var id = CheckpointEntityId.Of(command.Name);
        var isThere = _running.ContainsKey(id) || _starting.Contains(id);
        if (CheckpointHome.Of(command.Name, _hosts) is not { } home || home != _self)
            Refuse(AisStatus.TryAgain, "the checkpoint's owner is moving");
        else if (_refusal is not null)
            Refuse(AisStatus.TryAgain, _refusal);
        else if (command is CheckpointProtocol.Open { Reattach: null } && _memory.IsNearlyOver)
            Refuse(AisStatus.NoMemory, $"{_self} has no memory for more openers");
        else if (isThere || (_starting.Count < StartsMax && _starting.Add(id)))
            _region.Forward(new ShardingEnvelope(id, command));
        else
            Refuse(AisStatus.TryAgain, $"{StartsMax} checkpoints are starting here already");

        void Refuse(AisStatus status, string reason) => Sender.Tell(new CheckpointProtocol.Refused(command.Number, status, reason));
    }

    private void OnCallRoll(CallRoll roll)
    {
        if (_running.TryGetValue(CheckpointEntityId.Of(roll.Call.Name), out var run))
            roll.Registry.Tell(roll.Call with { Number = run.Translate(roll.Call.Number) }, Self);
    }

    private void OnPresent(SessionRegistryProtocol.Present present)
    {
        if (_running.TryGetValue(CheckpointEntityId.Of(present.Name), out var run))
            run.Entity.Tell(present with { Number = run.Translate(present.Number) });
    }

    private void OnRunning(Running running)
    {
        _running[running.EntityId] = new Run(Sender, ++_runs);
        _counters.Entities = _running.Count;
        if (_leaver is not null)
            Sender.Tell(CheckpointActor.StopWhenIdle.Instance);
    }

    /// <summary>A shard starts the next run of an entity only after the last one has stopped, so their messages come in order.</summary>
    private void OnStopped(Stopped stopped)
    {
        _running.Remove(stopped.EntityId);
        _counters.Entities = _running.Count;
        _starting.Remove(stopped.EntityId);
        TellWhenEmpty();
    }

    private void OnView(ReplicaAgentProtocol.ViewServing view)
    {
        (_hosts, _refusal) = (view.Hosts, view.Refusal);
        TellAll(view);
    }

    private void OnLeave()
    {
        _leaver = Sender;
        TellAll(CheckpointActor.StopWhenIdle.Instance);
        TellWhenEmpty();
    }

    private void TellAll(object message)
    {
        EntityThreads.StepAside(); // There may be thousands.
        foreach (var run in _running.Values)
            run.Entity.Tell(message);
    }

    private void TellWhenEmpty()
    {
        if (_running.Count == 0)
            _leaver?.Tell(Left.Instance);
    }

    /// <summary>
    /// A host's session registry, as an entity sees it. The admission sends the roll call in the entity's place, because Akka.Remote
    /// caches every sender on each of its threads, and would keep thousands of stopped entities.
    /// </summary>
    internal sealed class RegistryRoute(IActorRef admission, ICanTell registry) : ICanTell
    {
        public void Tell(object message, IActorRef sender) =>
            admission.Tell(new CallRoll(registry, (SessionRegistryProtocol.RollCall)message), sender);
    }

    private sealed record CallRoll(ICanTell Registry, SessionRegistryProtocol.RollCall Call) : INoSerializationVerificationNeeded;

    /// <summary>
    /// Each run counts its roll calls from 1, so it has a mask of its own: an answer to an earlier run then fits no call.
    /// </summary>
    private readonly struct Run(IActorRef entity, uint ordinal)
    {
        /// <summary>No run makes so many calls that a number equals its mask, and would become the number of a refusal.</summary>
        private readonly ulong _mask = ~((ulong)ordinal << 32);

        public IActorRef Entity => entity;

        /// <summary>From the entity's number to the one that is sent, and back.</summary>
        public ulong Translate(ulong number) => number == RollCallTerms.RefusalNumber ? number : number ^ _mask;
    }

    /// <summary>An entity's first message.</summary>
    internal sealed record Running(string EntityId) : INoSerializationVerificationNeeded;

    /// <summary>An entity has done what it was started for, or its command was lost.</summary>
    internal sealed record Started(string EntityId) : INoSerializationVerificationNeeded;

    /// <summary>An entity's last message.</summary>
    internal sealed record Stopped(string EntityId) : INoSerializationVerificationNeeded;

    /// <summary>The host leaves gracefully: its entities finish what they are at and stop. Answered by <see cref="Left"/> when none is left.</summary>
    internal sealed record LeaveNow : INoSerializationVerificationNeeded
    {
        public static readonly LeaveNow Instance = new();
    }

    internal sealed record Left : INoSerializationVerificationNeeded
    {
        public static readonly Left Instance = new();
    }
}
