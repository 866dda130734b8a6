using static Checkpoint.Protocol.Alarm;

namespace Checkpoint.Protocol;

/// <summary>What an alarm means for the service, and for an operator who wants to stop a machine.</summary>
[Flags]
internal enum AlarmEffects
{
    None = 0,

    /// <summary>It is a reason why a host does not serve.</summary>
    StopsService = 1,

    /// <summary>The hosts cannot record a view, so they could not go on without one of them.</summary>
    BlocksViews = 2,

    /// <summary>The cluster serves, but stopping a machine would do harm.</summary>
    Danger = 4,
}

/// <summary>All that depends on the kind of an alarm. Tests hold the metrics, the alerts and the manual to this table.</summary>
/// <param name="Metric">The one that shows it; null if there is none.</param>
/// <param name="Alert">The one in packaging/prometheus-alerts.yml that tells of it; null if there is none.</param>
/// <param name="PublicText">
/// What the live page shows to anybody, given the alarm and the address of the host that has raised it. It has no name of a checkpoint,
/// and no error of the journal's server.
/// </param>
internal sealed record AlarmKind(string Name, AlarmEffects Effects, string? Metric, string? Alert, Func<Alarm, string, string> PublicText)
{
    private const AlarmEffects None = AlarmEffects.None;
    private const AlarmEffects Stops = AlarmEffects.StopsService;
    private const AlarmEffects Blocks = AlarmEffects.BlocksViews;
    private const AlarmEffects Danger = AlarmEffects.Danger;
    private const string NoFailover = $"{NoViewText}, so no failover is possible";

    public static IReadOnlyList<AlarmKind> All { get; } =
    [
        Row(JournalBehind, Blocks, "journal_behind", "JournalBehind", Only(NoFailover)),
        Row(JournalDiverged, Blocks | Stops, "journal_behind", "JournalBehind", Only(NoFailover)),
        Row(JournalDegraded, Danger, "journal_degraded", "JournalDegraded", Only("the journal is degraded")),
        Row(JournalWithoutQuorum, Blocks, "journal_degraded", "JournalDegraded", Only(NoFailover)),
        Row(JournalUnwritable, Blocks, "journal_degraded", "JournalDegraded", Only(NoFailover)),
        Row(JournalMarked, None, null, null, Only("the journal is marked for deletion")),
        Row(FailoverBlocked, Blocks | Stops, "journal_away", "JournalAway", Whole),
        Row(AddressChanged, Stops, "serving", "DoesNotServe", AtHost),
        Row(SecondCluster, Stops, "second_cluster", "SecondCluster", AtHost),
        Row(StoreMissing, Stops, "stores_missing", "StoreMissing", Whole),
        Row(StoreFailing, None, "store_failing", "StoreFailing", AtHost),
        Row(LevelDiffers, None, null, null, Only("a checkpoint has another store level than is configured")),
        Row(GossipBlocked, None, null, null, Whole),
        Row(CommitsStuck, None, "commits_stuck", "CommitsStuck", Whole),
        Row(LinkSlow, None, "link_slow", "LinkSlow", Whole),
        Row(HostSlow, None, "host_slow", "HostSlow", Only("a host slows the cluster")),
        Row(Probation, None, "host_slow", "HostSlow", Whole),
        Row(MemoryFull, None, "memory_used_bytes", "Memory", Whole),
        Row(DatabaseFull, None, "redis_database_fill_ratio", "RedisDatabaseFull", Only("a Redis database is nearly full")),
        Row(LimitNear, None, "sections_fill_ratio", "LimitNear", Only("a checkpoint has nearly all the sections that it may have")),
        Row(LimitReached, None, "limit_reached", "LimitReached", Only("a limit of a checkpoint refuses writes")),
        Row(ChangesMissed, None, "changes_missed", "ChangesMissed", Only("a program has missed changes of a checkpoint that it tracks")),
        Row(ClientsRefused, None, "clients_refused", "ClientsRefused", Only("a host refuses new clients")),
        Row(SocketLost, None, "socket_lost", "SocketLost", AtHost),
        Row(SecretChanged, Danger, null, null, AtHost),
        Row(CertificateExpiring, None, "certificate_expiring", "CertificateExpires", Whole),
        Row(CertificateExpired, Danger, "certificate_expiring", "CertificateExpires", Whole),
        Row(ClocksDiffer, Danger, "clocks_differ", "ClocksDiffer", AtHost),
        Row(UsersDiffer, Danger, "users_differ", "UsersDiffer", Whole),
        Row(MirrorBehind, None, "mirror_behind", "MirrorBehind", Only("a mirror has no current copy")),
        Row(MirrorKept, None, "mirror_kept", "MirrorKept", Only("a mirror keeps content that the cluster lacks")),
        Row(MirrorKeptFull, None, "mirror_kept_full", "MirrorKeptFull", Only("a mirror has no room to keep lost content")),
        Row(MirrorPromoted, None, "mirror_promoted", "MirrorPromoted", Only("a mirror is promoted")),
    ];

    /// <summary>A kind of a later release has no known effect.</summary>
    public static AlarmKind Of(string name) =>
        All.FirstOrDefault(kind => kind.Name == name) ?? Row(name, None, null, null, Only($"the alarm {name} is raised"));

    private static AlarmKind Row(string name, AlarmEffects effects, string? metric, string? alert, Func<Alarm, string, string> text) =>
        new(name, effects, metric is null ? null : $"checkpoint_{metric}", alert is null ? null : $"Checkpoint{alert}", text);

    private static string Whole(Alarm alarm, string host) => alarm.What;

    /// <summary>The page shows the alarms of all hosts in one list.</summary>
    private static string AtHost(Alarm alarm, string host) => $"at {host}, {alarm.What}";

    private static Func<Alarm, string, string> Only(string text) => (_, _) => $"{text}; 'checkpoint status' has the details";
}
