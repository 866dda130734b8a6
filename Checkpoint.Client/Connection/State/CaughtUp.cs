using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>For the reader of a handle's changes: what happened while the client was between two hosts. No host sends it; it comes with an answer.</summary>
/// <param name="Position">Everything up to it has been told.</param>
internal sealed record CaughtUp(long Position, IReadOnlyList<MissedChange> Missed) : SessionProtocol.IMessage;
