namespace Checkpoint.Protocol;

/// <summary>A problem that a host cannot fix by itself, or not yet, described for its operator.</summary>
/// <param name="Kind">For programs: one of the constants here, or of a later release.</param>
/// <param name="Advice">What the operator can do.</param>
/// <param name="Hosts">The hosts that <c>checkpoint force</c> may declare dead to end it.</param>
public sealed record Alarm(string Kind, string What, string Advice, IReadOnlyList<HostId> Hosts)
{
    /// <summary>The journal has lost the newest views. The host serves; views cannot change.</summary>
    public const string JournalBehind = "journal-behind";

    /// <summary>The journal has other views in place of the host's. The host does not serve.</summary>
    public const string JournalDiverged = "journal-diverged";

    /// <summary>A member of etcd is missing, or etcd has raised an alarm. The host serves.</summary>
    public const string JournalDegraded = "journal-degraded";

    /// <summary>No member of etcd that this host reaches has a leader. The host serves; views cannot change.</summary>
    public const string JournalWithoutQuorum = "journal-without-quorum";

    /// <summary>The journal can be read, but refuses writes. The host serves; views cannot change.</summary>
    public const string JournalUnwritable = "journal-unwritable";

    /// <summary>Kubernetes deletes the journal as soon as it has no finalizer. The host serves.</summary>
    internal const string JournalMarked = "journal-marked";

    /// <summary>A host of the view is gone, and the journal cannot record that. Writes wait.</summary>
    public const string FailoverBlocked = "failover-blocked";

    /// <summary>The host's store was last used at another address, by a process that may still run. The host does not serve.</summary>
    public const string AddressChanged = "address-changed";

    /// <summary>Why a planned step is refused while an alarm <see cref="BlocksViews"/>.</summary>
    public const string NoViewText = "the journal cannot record a view";

    /// <summary>A seed serves another cluster. The host does not serve.</summary>
    public const string SecondCluster = "second-cluster";

    /// <summary>A restore waits for a store. Checkpoints can be neither opened nor created.</summary>
    public const string StoreMissing = "store-missing";

    /// <summary>The host's store cannot be written, or is far behind. The host serves.</summary>
    public const string StoreFailing = "store-failing";

    /// <summary>Akka's gossip cannot reach a host that replication reaches, or that host was evicted for it. The host serves.</summary>
    public const string GossipBlocked = "gossip-blocked";

    /// <summary>The host has little or no room for content to grow. It serves.</summary>
    public const string MemoryFull = "memory-full";

    /// <summary>A Redis database is close to a limit on its memory or on a key. The host serves.</summary>
    public const string DatabaseFull = "database-nearly-full";

    /// <summary>A checkpoint will soon reach its MaxSections. The host serves.</summary>
    internal const string LimitNear = "limit-near";

    /// <summary>A limit of a checkpoint has lately refused writes. The host serves.</summary>
    public const string LimitReached = "limit-reached";

    /// <summary>A checkpoint has another store level than the host's configuration gives its name. The host serves.</summary>
    public const string LevelDiffers = "level-differs";

    /// <summary>Commits have waited for a host for seconds, although no failover is under way. The host serves what needs none.</summary>
    public const string CommitsStuck = "commits-stuck";

    /// <summary>The delay between two hosts stays above <c>delay-max</c>. The host serves.</summary>
    public const string LinkSlow = "link-slow";

    /// <summary>A host slows the cluster and stays, or it has left for that reason. The host that reports it serves.</summary>
    public const string HostSlow = "host-slow";

    /// <summary>A host waits outside the view until its links and its store are healthy.</summary>
    public const string Probation = "probation";

    /// <summary>A certificate of a host expires soon. The host serves.</summary>
    internal const string CertificateExpiring = "certificate-expiring";

    /// <summary>A certificate of a host has expired. The host serves on the connections that it has.</summary>
    internal const string CertificateExpired = "certificate-expired";

    /// <summary>The wall clocks of two hosts are more than a second apart. The host serves.</summary>
    internal const string ClocksDiffer = "clocks-differ";

    /// <summary>Two hosts have different Redis users. The host serves.</summary>
    internal const string UsersDiffer = "users-differ";

    /// <summary>A mirror has no copy, one that is older than its <c>lag-max</c>, or that of another cluster. The host serves.</summary>
    internal const string MirrorBehind = "mirror-behind";

    /// <summary>A mirror has an export of content that the cluster has lost, deleted or restored. The host serves.</summary>
    internal const string MirrorKept = "mirror-kept";

    /// <summary>A mirror's exports have reached their bound, so it would not keep what the cluster loses next. The host serves.</summary>
    internal const string MirrorKeptFull = "mirror-kept-full";

    /// <summary>Another cluster goes on with a mirror's content. The host serves, but takes no write to the moved checkpoints.</summary>
    internal const string MirrorPromoted = "mirror-promoted";

    /// <summary>A C program that tracks a checkpoint has missed callbacks, so its own copy may be wrong. The host serves.</summary>
    internal const string ChangesMissed = "changes-missed";

    /// <summary>A limit on clients has refused one, and few have left since. The host serves.</summary>
    internal const string ClientsRefused = "clients-refused";

    /// <summary>The local socket was removed, and cannot be made again. The host serves all other clients, but is not ready.</summary>
    internal const string SocketLost = "socket-lost";

    /// <summary>The secret's file is not what the host has read at its start. The host serves.</summary>
    internal const string SecretChanged = "secret-changed";

    /// <summary>The kinds with which the cluster serves, but stopping a machine would do harm.</summary>
    internal static IReadOnlyList<string> Dangers { get; } =
        [.. AlarmKind.All.Where(kind => kind.Effects.HasFlag(AlarmEffects.Danger)).Select(kind => kind.Name)];

    /// <summary>The address of the host that it is about, if that is one host. It is not sent to clients.</summary>
    internal string? Subject { get; init; }

    /// <summary>The checkpoint or the program that it is about. Only the log has it, because the live page shows no such name.</summary>
    internal string? PrivateSubject { get; init; }

    /// <summary>What the live page shows to anybody, if the text depends on more than the kind. It is not sent to clients.</summary>
    internal string? PublicText { get; init; }

    /// <summary>Whether it keeps the hosts from recording a view, so that they could not go on without one of them.</summary>
    public bool BlocksViews => AlarmKind.Of(Kind).Effects.HasFlag(AlarmEffects.BlocksViews);

    /// <summary>Whether it is a reason why the host does not serve.</summary>
    public bool StopsService => AlarmKind.Of(Kind).Effects.HasFlag(AlarmEffects.StopsService);
}
