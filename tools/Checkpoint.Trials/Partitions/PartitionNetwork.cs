namespace Checkpoint.Trials.Partitions;

/// <summary>The namespaces that network.sh has made. What is cut is lost without a word, as by a broken switch: it is sent to a hardware address that nobody has.</summary>
public static class PartitionNetwork
{
    /// <summary>Of whoever is on the bridge: the trial itself, with its clients.</summary>
    public const string OwnAddress = "10.78.0.1";

    private const string Nobody = "02:00:00:00:00:ff";

    /// <param name="certificates">With them, each host has the certificate of its machine.</param>
    public static IReadOnlyList<TrialPlace> Places(int count, TrialCertificates? certificates = null) =>
    [
        .. Enumerable.Range(1, count).Select(host => new TrialPlace(AddressOf(host), 4711)
        {
            Launcher = LauncherOf(host),
            Settings = certificates is null ? [] : [certificates.SettingOf($"node{host}")],
        }),
    ];

    /// <summary>The same, where each host serves Redis clients with TLS.</summary>
    public static IReadOnlyList<TrialPlace> RedisPlaces(int count, TrialCertificates certificates, int port) =>
    [
        .. Places(count, certificates).Select((place, index) => place with
        {
            Settings =
            [
                .. place.Settings,
                $"checkpoint.redis.endpoint={place.Address}:{port}",
                $"checkpoint.redis.certificate={certificates.FileOf($"node{index + 1}")}",
            ],
        }),
    ];

    /// <summary>Members of etcd on these machines, each with the certificate of its machine.</summary>
    public static EtcdMembers Etcd(TrialCertificates certificates, string directory, IEnumerable<int> machines) => new(
        Path.Combine(directory, "etcd"),
        [
            .. from machine in machines
               let file = certificates.FileOf($"node{machine}")
               select new EtcdMembers.Place(AddressOf(machine), [2379, 2380, 2381], file, file) { Launcher = LauncherOf(machine) },
        ],
        certificates.FileOf("authority"));

    public static async Task CutAsync(Partition partition, CancellationToken cancel)
    {
        foreach (var (from, to) in partition.Cut)
            await InsideAsync(from, ["ip", "neigh", "replace", AddressOf(to), "lladdr", Nobody, "dev", "eth0", "nud", "permanent"], cancel);
    }

    /// <summary>The kernel asks for the right address again.</summary>
    public static async Task HealAsync(Partition partition, CancellationToken cancel)
    {
        foreach (var (from, to) in partition.Cut)
            await InsideAsync(from, ["ip", "neigh", "del", AddressOf(to), "dev", "eth0"], cancel);
    }

    /// <summary>Drops all packets of Akka's port between this host and the others. Clients on the bridge still reach it.</summary>
    public static Task BlockAkkaAsync(int host, CancellationToken cancel)
    {
        const string Rules = $"ip saddr != {OwnAddress} tcp dport 4711 drop; ip saddr != {OwnAddress} tcp sport 4711 drop;";
        return InsideAsync(host, ["nft", $"table ip firewall {{ chain in {{ type filter hook input priority 0; iif lo accept; {Rules} }}; }}"], cancel);
    }

    /// <summary>What a host sends waits for its turn, up to two seconds, and is lost beyond that.</summary>
    public static Task SlowAsync(int host, int kilobits, CancellationToken cancel) =>
        InsideAsync(host, $"tc qdisc add dev eth0 root tbf rate {kilobits}kbit burst {Math.Max(5, kilobits / 1000)}k latency 2s".Split(' '), cancel);

    public static Task HurryAsync(int host, CancellationToken cancel) => InsideAsync(host, ["tc", "qdisc", "del", "dev", "eth0", "root"], cancel);

    /// <summary>All TCP connections of a host, those of its clients too, whatever was on its way.</summary>
    public static Task ResetAsync(int host, CancellationToken cancel) => InsideAsync(host, ["ss", "--kill", "--tcp"], cancel);

    /// <returns>What the command has printed.</returns>
    public static Task<string> InsideAsync(int host, string[] command, CancellationToken cancel) =>
        ProgramRun.TextOfAsync("", [.. LauncherOf(host), .. command], cancel);

    private static string[] LauncherOf(int host) => ["ip", "netns", "exec", $"ckpt-cut{host}"];

    public static string AddressOf(int host) => $"10.78.0.1{host}";
}
