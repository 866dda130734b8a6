namespace Checkpoint.Protocol;

/// <summary>
/// The first host protocol that has each feature above <see cref="HostProtocol.Oldest"/>. A host uses such a feature only if
/// <see cref="View.Protocol"/> is at least that. A release that raises the oldest protocol deletes the members up to it.
/// </summary>
public static class ProtocolFor
{
    /// <summary>An unset <c>checkpoint.store.level</c> means background. In 0.9 it means memory.</summary>
    public const int DefaultStores = 11;

    /// <summary>A store's redo log, and format 5 of its header.</summary>
    internal const int RedoLog = 11;

    /// <summary>The file that tells a store's directory from a copy of it.</summary>
    internal const int StoreOrigin = 11;

    /// <summary>
    /// Transactions with keyspace events or a flush, conditions that a section has stayed absent or that none was created, and the
    /// flags of keyspace events.
    /// </summary>
    internal const int RedisTransactions = 11;

    /// <summary><see cref="OwnOpenFlags"/>, and the message and the rows that follow from them.</summary>
    internal const int RetentionFlags = 11;

    /// <summary>The flag in the close of a handle that a lost session has kept until a reattachment.</summary>
    internal const int ReplacedHandles = 11;

    /// <summary>The question for a summary with <see cref="HostDetails"/>, and its answer.</summary>
    internal const int SummaryDetails = 11;

    /// <summary>The message that tells a new host of a relay's clean stop.</summary>
    internal const int StoppedRelays = 11;

    /// <summary>The record of the checkpoints that a promotion has moved, and the questions about writes and deletions.</summary>
    internal const int MovedCheckpoints = 11;

    /// <summary>Writes that carry a leader's term or ask for their position, and a follower's questions to its own host.</summary>
    internal const int Standbys = 11;
}
