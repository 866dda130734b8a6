using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>What follows from a step of <see cref="SessionState"/>; the actor does it, in order.</summary>
public closed record SessionEffect
{
    /// <param name="Call">Which call the message answers, when it is an answer.</param>
    public sealed record ToClient(SessionProtocol.IMessage Message, CallOrigin Call = default) : SessionEffect;

    public sealed record ToAgent(ReplicaAgentProtocol.AgentCommand Command) : SessionEffect;

    public sealed record ToEntity(CheckpointCommand Command) : SessionEffect;

    /// <summary>The reply is too much work for one step. The session receives it again, behind the messages that are waiting.</summary>
    public sealed record Redeliver(ReplicaAgentProtocol.IReply Reply) : SessionEffect;

    /// <summary>The session may have ephemeral sections there from now on, until it has <see cref="Finished"/>.</summary>
    public sealed record Owns(IncarnationId Incarnation) : SessionEffect;

    /// <summary>An administration command: its answer comes back through <see cref="SessionState.Administered"/>.</summary>
    public sealed record Administer(ulong Number, SessionProtocol.AdministrationCommand Command, long Deadline) : SessionEffect;

    /// <summary>From now on the roll call names this open. Comes before the entity is asked.</summary>
    public sealed record Present(CheckpointName Name, SessionRegistryProtocol.OpenPresent Open) : SessionEffect;

    /// <summary>The roll call names it no longer.</summary>
    public sealed record Absent(CheckpointName Name, CheckpointProtocol.Opener Opener) : SessionEffect;

    /// <summary>R5: the connection is closed now, although the session keeps its handles and sections for a while.</summary>
    public sealed record Disconnect(string Reason, IReadOnlyList<SessionRegistryProtocol.OpenPresent> Handles) : SessionEffect;

    /// <summary>A client behind a relay has this handle again, so its lost session need not keep it.</summary>
    public sealed record Reattached(IncarnationId Incarnation, OpenFlags Flags) : SessionEffect;

    /// <summary>Nothing is left to be done; the session ends.</summary>
    /// <param name="KeepsOpens">Its opens live on elsewhere: they are not to be closed from here.</param>
    public sealed record Finished(bool KeepsOpens = false) : SessionEffect;
}

/// <summary>The time of a step.</summary>
/// <param name="Monotonic">Nanoseconds of this host's monotonic clock.</param>
public readonly record struct SessionNow(long Monotonic)
{
    /// <summary>A point of the monotonic clock; <see cref="AisTime.End"/> stays what it is.</summary>
    public long After(long nanoseconds) => Saturating.Add(Monotonic, nanoseconds);
}
