namespace Checkpoint.Protocol;

/// <summary>
/// What the actors of two hosts say to each other over Akka.Remote, outside the replication protocol. Any of them may be lost.
/// </summary>
/// <param name="Sender">The run that sends it.</param>
public closed record PeerMessage(HostId Sender)
{
    /// <summary>A session registry answers with a <see cref="MissingReport"/>, and the hello actor with its <see cref="HostHello"/>.</summary>
    public sealed record Query(HostId Sender, string NodeName) : PeerMessage(Sender);

    /// <summary>The hosts that the sender misses, and the runs that an operator has drained, which nobody is to miss.</summary>
    public sealed record MissingReport(
        HostId Sender, string NodeName, IReadOnlyList<SessionProtocol.MissingRow> Missing, IReadOnlyList<HostId> Forgotten) : PeerMessage(Sender)
    {
        /// <summary>The sender is stopping or about to be drained, so its replicas must not be counted.</summary>
        public bool IsLeaving { get; init; }
    }

    /// <summary>
    /// Asks a host to leave, unless it has a last replica. It answers that it drains, or with <see cref="DrainRefused"/>.
    /// </summary>
    public sealed record DrainIfSafe(HostId Sender, string NodeName) : PeerMessage(Sender);

    /// <summary>The sender stays, for this reason.</summary>
    public sealed record DrainRefused(HostId Sender, string NodeName, string Reason) : PeerMessage(Sender);

    /// <summary>Asks a host to end the sessions with this key. Answered by <see cref="FenceConfirmed"/>.</summary>
    public sealed record Fence(HostId Sender, ulong Key) : PeerMessage(Sender);

    /// <summary>The sender has ended those sessions, and has the answers to their updates.</summary>
    public sealed record FenceConfirmed(HostId Sender, ulong Key) : PeerMessage(Sender);

    /// <summary>A relayed client has reattached a handle at the sender, so one kept handle with this key can be closed.</summary>
    public sealed record Reattached(HostId Sender, string Key) : PeerMessage(Sender);

    /// <summary>What the membership service tells programs about the sender. Unless it is an answer, the receiver answers with its own.</summary>
    /// <param name="Address">An IP address, or empty if it is unknown.</param>
    /// <param name="BootTime">In nanoseconds since 1970 UTC.</param>
    public sealed record MemberFacts(HostId Sender, bool IsAnswer, string NodeName, string Address, long BootTime) : PeerMessage(Sender);

    /// <summary>The sender gives way to a second cluster, and the hosts of its view must stop serving too. It repeats this while that lasts.</summary>
    public sealed record Yielding(HostId Sender, string NodeName, string Reason) : PeerMessage(Sender);

    /// <summary>The receiver passes it on to its Redis server.</summary>
    public closed record ForRedis(HostId Sender) : PeerMessage(Sender);

    /// <summary>Asks a host to close a checkpoint that it keeps open for Redis clients, unless one is connected.</summary>
    public sealed record CloseUnused(HostId Sender, CheckpointName Name) : ForRedis(Sender);

    /// <summary>Counts of the sender's Redis subscribers that have changed. It is repeated until <see cref="SubscribersConfirmed"/> comes.</summary>
    /// <param name="Receiver">A later run at the same address must ignore it.</param>
    /// <param name="Number">It rises with each such message to that receiver.</param>
    /// <param name="IsFirst">The receiver forgets the counts that it has from this sender.</param>
    public sealed record Subscribers(HostId Sender, HostId Receiver, long Number, bool IsFirst, IReadOnlyList<SubscriberCount> Counts)
        : ForRedis(Sender);

    public sealed record SubscribersConfirmed(HostId Sender, HostId Receiver, long Number) : ForRedis(Sender);

    /// <summary>A blocked Redis client of the sender has lost so many elements of a key to other clients, and should get the next one.</summary>
    public sealed record TurnWanted(HostId Sender, CheckpointName Name, SectionId Key, int Losses) : ForRedis(Sender);

    /// <summary>The sender's live page is open. It is answered by <see cref="Summary"/>.</summary>
    public sealed record SummaryQuery(HostId Sender) : PeerMessage(Sender);

    public sealed record Summary(HostId Sender, HostSummary Figures) : PeerMessage(Sender);
}

/// <summary>How many connections of one host have subscribed to a channel or pattern.</summary>
/// <param name="Database">The checkpoint to which the channels belong.</param>
/// <param name="Name">Each character stands for one byte.</param>
public readonly record struct SubscriberCount(CheckpointName Database, string Name, bool IsPattern, int Count);
