using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// Everything that can happen to an <see cref="EntityMachine"/>. Inputs are taken one at a time, in the order in which they happened; between
/// <see cref="EntityEffect.Persist"/> and its outcome all others are held back, as Akka.Persistence does it.
/// </summary>
public closed record EntityInput
{
    /// <summary>The first one: what the journal has of the name, with the rows' numbers.</summary>
    /// <param name="LastSequence">Of the last row that was ever written; 0 when there was none. Rows that were deleted count.</param>
    public sealed record Recovered(IReadOnlyList<(long Sequence, CheckpointEvents.Event Row)> Rows, long LastSequence) : EntityInput;

    /// <param name="Caller">Opaque; given back in <see cref="EntityEffect.Reply"/>.</param>
    public sealed record Asked(CheckpointCommand Command, object Caller) : EntityInput;

    /// <summary>Answer to <see cref="EntityEffect.ToAgent"/>. It may stay away.</summary>
    public sealed record FromAgent(ReplicaAgentProtocol.IReply Reply) : EntityInput;

    /// <summary>Answer to <see cref="EntityEffect.CallRoll"/>. It may stay away.</summary>
    public sealed record FromSessions(SessionRegistryProtocol.Present Present) : EntityInput;

    /// <summary>This host serves in that view.</summary>
    public sealed record InView(ReplicaAgentProtocol.ViewServing View) : EntityInput;

    /// <summary>The rows of the last <see cref="EntityEffect.Persist"/> are in the journal.</summary>
    public sealed record Stored : EntityInput
    {
        public static readonly Stored Instance = new();
    }

    /// <summary>The journal did not confirm them, or refused them. Nothing but <see cref="Stopped"/> comes after it: the next run reads what the journal has.</summary>
    /// <param name="IsUnwritten">It is sure that none of them is there.</param>
    /// <param name="IsFull">The journal is in the hosts' memory, which has no room for a new name.</param>
    public sealed record NotStored(bool IsUnwritten, string Reason, bool IsFull = false) : EntityInput;

    /// <summary>Answer to <see cref="EntityEffect.DeleteRows"/>. Rows that could not be deleted are more to read at the next start, no more.</summary>
    public sealed record RowsDeleted(long ToSequence) : EntityInput;

    /// <summary>The host leaves: finish what is under way, and stop.</summary>
    public sealed record Leave : EntityInput
    {
        public static readonly Leave Instance = new();
    }

    /// <summary><see cref="EntityMachine.NextDue"/> has come.</summary>
    public sealed record Tick : EntityInput
    {
        public static readonly Tick Instance = new();
    }

    /// <summary>The last one: this run is over, for whatever reason.</summary>
    public sealed record Stopped : EntityInput
    {
        public static readonly Stopped Instance = new();
    }
}
