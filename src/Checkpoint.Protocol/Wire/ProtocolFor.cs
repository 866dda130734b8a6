namespace Checkpoint.Protocol;

/// <summary>The first host protocol that has each feature. A host uses a feature only if <see cref="View.Protocol"/> is at least that.</summary>
public static class ProtocolFor
{
    /// <summary>Transactions, the tags of sections, and the lookups and scans that Redis commands need.</summary>
    public const int Transactions = 5;

    /// <summary>Relays, and the fences and active replicas of sessions on other machines.</summary>
    public const int RemoteSessions = 5;

    /// <summary>A failover counts the lease of an evicted host from its last heartbeat.</summary>
    public const int LeasesFromHeartbeats = 5;

    /// <summary>The creation attributes of openais 0.70.</summary>
    public const int OpenAis070Attributes = 5;

    /// <summary>The first byte of a view row is the protocol.</summary>
    public const int NumberedViews = 5;

    /// <summary>Sets, sorted sets, lists, paged values and published messages.</summary>
    public const int Collections = 6;

    /// <summary>Memory limits and second passwords in the users file, and the figures of Redis users.</summary>
    public const int RedisLimits = 6;

    /// <summary>Export format 2, and the closing of a Redis database for an import.</summary>
    public const int RedisExports = 6;

    public const int MemberRelays = 6;

    public const int GossipEvictions = 6;

    /// <summary>The encoding of <see cref="PeerMessage"/>.</summary>
    public const int PeerMessages = 6;

    /// <summary>Transactions with more conditions or changes than <see cref="ContentOp.Transaction.CountMax"/>.</summary>
    public const int LargeTransactions = 7;

    /// <summary>The view numbers of the membership do not fall when all hosts restart.</summary>
    public const int RisingMemberViews = 7;

    /// <summary>In a vendor's profile, an open may name the current retention, and openais may create a section without an active replica.</summary>
    public const int VendorRules = 7;

    public const int Streams = 7;

    /// <summary>Hosts tell each other how many Redis subscribers they have.</summary>
    public const int SubscriberCounts = 7;

    /// <summary>A replica can ask to hear of a commit without the usual delay.</summary>
    public const int AwaitedCommits = 7;

    /// <summary>A host whose blocked Redis clients keep losing elements to other hosts asks for a turn.</summary>
    public const int WaiterTurns = 7;

    /// <summary>A host that speaks it can be asked for its refusals of Redis commands, whatever the protocol of its view is.</summary>
    public const int RedisRefusals = 7;

    /// <summary>Export format 3, and the question which checkpoints have streams.</summary>
    public const int StreamExports = 8;

    /// <summary>Hosts report their delays to each other, a slow host leaves, and it returns after a probation.</summary>
    public const int SlowHosts = 8;

    /// <summary>A host that speaks it can be asked for the delays of its links, whatever the protocol of its view is.</summary>
    public const int LinkDelays = 8;

    /// <summary>Collections above 64 MiB, and version 2 of their pages.</summary>
    public const int LargeCollections = 8;

    /// <summary>Transactions with more conditions than <see cref="ContentOp.Transaction.LargeCountMax"/>, or with a retry time.</summary>
    public const int LongTransactions = 8;

    /// <summary>Format 3 of the store.</summary>
    public const int ChangeRows = 8;

    /// <summary>A host whose live page is open asks the others for their figures.</summary>
    public const int HostSummaries = 8;

    /// <summary>Raised limits, in the log, in format 4 of the store and of the export; and reports of writes that a limit refused.</summary>
    public const int RaisedLimits = 9;

    /// <summary>A forwarded write names its predecessor, and is repeated if it or its answer was lost.</summary>
    internal const int RepeatedChanges = 9;

    /// <summary>Hosts tell each other when their certificates expire, and which Redis users they have.</summary>
    internal const int CredentialReports = 9;

    /// <summary>A host sends to a mirror.</summary>
    internal const int Mirrors = 9;

    /// <summary>Version 3 of a collection's pages, and patches that truncate a section.</summary>
    internal const int Compaction = 9;

    /// <summary>Consumer groups, and the counters of a stream.</summary>
    internal const int ConsumerGroups = 9;

    /// <summary>A transaction names those of its changes that are no writes for a Redis client.</summary>
    internal const int Bookkeeping = 10;
}
