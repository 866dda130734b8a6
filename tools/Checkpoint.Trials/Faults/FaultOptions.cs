using System.Globalization;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>What one run of <see cref="FaultTrial"/> does.</summary>
/// <param name="Duration">A window that has begun is ended.</param>
/// <param name="Places">Of the hosts; two at least, since somebody has to keep the content.</param>
/// <param name="Caller">The program <c>caller.c</c>, built.</param>
/// <param name="Journal">The directory of its disk, a small one; with a server, of its socket and data.</param>
public sealed record FaultOptions(TimeSpan Duration, int Seed, IReadOnlyList<TrialPlace> Places, string Caller, string Journal, TrialSite Site)
{
    /// <summary>The first of them only reads what its host shows: nothing holds it up while the host stands still, and it must not see what is old by then.</summary>
    public const int NativeClientsAHost = 3;

    public const int RemoteClients = 6;

    private const int Port = 4711;

    /// <summary>Above what a change of hosts takes, so that most calls have an outcome.</summary>
    public static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Of the last C program of each host. Its call outlasts the host's restart, so the library could make it twice.</summary>
    public static readonly TimeSpan PatientCallTimeout = TimeSpan.FromSeconds(20);

    /// <summary>Between two calls of a client at most: hosts and clients share the machine.</summary>
    public static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(10);

    /// <summary>It ends when there were so many faults of each kind, and not by its duration; 0: by that.</summary>
    public int Each { get; init; }

    /// <summary>Only these; none: all that there are.</summary>
    public IReadOnlyList<string> Kinds { get; init; } = [];

    /// <summary>The hosts have networks of their own, which fail too.</summary>
    public bool HasNetwork { get; init; }

    /// <summary>Null unless it decides the views. The trial starts and ends it.</summary>
    public EtcdMembers? Etcd { get; init; }

    /// <summary>All on loopback, with a file as journal.</summary>
    public static FaultOptions Local(TimeSpan duration, int seed, int nodes, string caller, string journal, TrialSite site) =>
        new(duration, seed, TrialPlace.OnLoopback(nodes), caller, journal, site with
        {
            Journal = [$"checkpoint.journal.file={Path.Combine(journal, JournalFaults.FileName)}"],
            Settings = ["checkpoint.faults.enabled=on", "checkpoint.startup-timeout=3m"], // Hosts and builds may share the machine.
        });

    /// <summary>As on several machines: networks of their own, mutual TLS, a server as journal.</summary>
    /// <param name="certificates">The directory that lib/certificates.bash has filled.</param>
    /// <param name="hasEtcd">Instead of PostgreSQL, in three namespaces after those of the hosts.</param>
    public FaultOptions OnNetwork(string certificates, bool hasEtcd)
    {
        var files = new TrialCertificates(certificates);
        var etcd = hasEtcd ? PartitionNetwork.Etcd(files, Site.Directory, Enumerable.Range(Places.Count + 1, 3)) : null;
        return this with
        {
            Etcd = etcd,
            HasNetwork = true,
            Places = [.. Places.Select((_, i) => PartitionNetwork.PlaceOf(i + 1, Port) with { Settings = [files.SettingOf(string.Create(CultureInfo.InvariantCulture, $"node{i + 1}"))] })],
            Site = files.On(Site, PartitionNetwork.OwnAddress) with { Journal = etcd?.Settings ?? TrialSite.PostgreSql(Journal) },
        };
    }
}
