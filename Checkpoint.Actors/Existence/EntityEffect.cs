using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>What follows from a step of an <see cref="EntityMachine"/>; whoever drives it does it, in order.</summary>
public closed record EntityEffect
{
    /// <param name="Caller">As in <see cref="EntityInput.Asked"/>.</param>
    public sealed record Reply(object Caller, CheckpointProtocol.IReply Message) : EntityEffect;

    public sealed record ToAgent(ReplicaAgentProtocol.AgentCommand Command) : EntityEffect;

    /// <summary>To that host's session registry.</summary>
    public sealed record CallRoll(HostId Host, SessionRegistryProtocol.RollCall Call) : EntityEffect;

    /// <summary>All of these rows or none. Answered by <see cref="EntityInput.Stored"/> or <see cref="EntityInput.NotStored"/>, before any other input.</summary>
    public sealed record Persist(IReadOnlyList<CheckpointEvents.Event> Rows) : EntityEffect;

    /// <summary>Rows up to this sequence are not needed any more. Answered by <see cref="EntityInput.RowsDeleted"/>.</summary>
    public sealed record DeleteRows(long ToSequence) : EntityEffect;

    /// <summary>For the log: the replica of that host is active again, without a call of a program.</summary>
    public sealed record ActiveRestored(IncarnationId Incarnation, HostId Host) : EntityEffect;

    /// <summary>It has done what it was started for. Once.</summary>
    public sealed record Started : EntityEffect
    {
        public static readonly Started Instance = new();
    }

    /// <summary>This run is over. No input but <see cref="EntityInput.Stopped"/> is taken after it.</summary>
    public sealed record Stop : EntityEffect
    {
        public static readonly Stop Instance = new();
    }

    /// <summary>Something is left to be done for the name: another run is to start, wherever it is at home now.</summary>
    public sealed record Wake(CheckpointName Name) : EntityEffect;
}
