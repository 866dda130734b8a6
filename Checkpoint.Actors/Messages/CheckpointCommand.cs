using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// What every command to an entity carries. Whoever asks sends the same command again, on the same number, until it is answered or its
/// deadline has passed; asker and number name it, and the entity does it once.
/// </summary>
/// <param name="Deadline">
/// Of the monotonic clock of the host that it is on; <see cref="AisTime.End"/> is never. On the wire it is what remains of it
/// (<see cref="CheckpointMessageCodec"/>), so hosts need not agree on the time.
/// </param>
public closed record CheckpointCommand(CheckpointName Name, ulong Number, long Deadline)
{
    /// <summary>
    /// The session whose client asks, or another who numbers its own questions upward. The default value asks once and never again, and
    /// nothing is remembered for it.
    /// </summary>
    public SessionId Asker { get; init; }

    /// <summary>The asker waits for no answer up to this number: copies of those that are still on their way are not to be done any more.</summary>
    public ulong AnsweredTo { get; init; }

    public bool IsRepeated => Asker != default;

    /// <summary>What a journal row says of the request that wrote it; null for one that is never repeated.</summary>
    public RequestOrigin? Origin => IsRepeated ? new RequestOrigin(Asker, Number, AnsweredTo, Deadline) : null;
}

/// <summary>Names a request for ever.</summary>
public readonly record struct RequestId(SessionId Asker, ulong Number);

/// <summary>The request that a journal row comes from.</summary>
/// <param name="AnsweredTo">See <see cref="CheckpointCommand.AnsweredTo"/>.</param>
/// <param name="Deadline">After it no copy of it is done any more. Of this host's monotonic clock; in the journal what remains of it.</param>
public sealed record RequestOrigin(SessionId Asker, ulong Number, ulong AnsweredTo, long Deadline)
{
    /// <summary>Nanoseconds that a request may take from its first asking to its deadline.</summary>
    public const long TimeMax = 600 * AisTime.NanosecondsPerSecond;

    public RequestId Id => new(Asker, Number);
}

/// <summary>What every entity's reply carries.</summary>
/// <param name="Number">The command's.</param>
public closed record CheckpointReply(ulong Number) : CheckpointProtocol.IReply
{
    public abstract AisStatus Status { get; }
}
