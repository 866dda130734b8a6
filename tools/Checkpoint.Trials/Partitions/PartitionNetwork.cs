using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Partitions;

/// <summary>The namespaces that network.sh has made. What is cut is lost without a word, as by a broken switch: it is sent to a hardware address that nobody has.</summary>
public static class PartitionNetwork
{
    /// <summary>Of whoever is on the bridge: the trial itself, with its clients.</summary>
    public const string OwnAddress = "10.78.0.1";

    private const string Nobody = "02:00:00:00:00:ff";

    public static TrialPlace PlaceOf(int host, int port) => new(AddressOf(host), port) { Launcher = ["ip", "netns", "exec", NameOf(host)] };

    public static IReadOnlyList<TrialPlace> Places(int count) => [.. Enumerable.Range(1, count).Select(host => PlaceOf(host, 4711))];

    /// <summary>Members of etcd on these machines, each with the certificate of its machine.</summary>
    public static EtcdMembers Etcd(TrialCertificates certificates, string directory, IEnumerable<int> machines) => new(
        Path.Combine(directory, "etcd"),
        [
            .. from machine in machines
               let place = PlaceOf(machine, 0)
               let file = certificates.FileOf(FormattableString.Invariant($"node{machine}"))
               select new EtcdMembers.Place(place.Address, [2379, 2380, 2381], file, file) { Launcher = place.Launcher },
        ],
        certificates.FileOf("authority"));

    public static async Task CutAsync(Partition partition, CancellationToken cancel)
    {
        foreach (var (from, to) in partition.Cut)
            await IpAsync(["-n", NameOf(from), "neigh", "replace", AddressOf(to), "lladdr", Nobody, "dev", "eth0", "nud", "permanent"], cancel);
    }

    /// <summary>The kernel asks for the right address again.</summary>
    public static async Task HealAsync(Partition partition, CancellationToken cancel)
    {
        foreach (var (from, to) in partition.Cut)
            await IpAsync(["-n", NameOf(from), "neigh", "del", AddressOf(to), "dev", "eth0"], cancel);
    }

    /// <summary>What a host sends waits for its turn, up to two seconds, and is lost beyond that.</summary>
    public static Task SlowAsync(int host, int kilobits, CancellationToken cancel) =>
        InsideAsync(host, $"tc qdisc add dev eth0 root tbf rate {kilobits}kbit burst {Math.Max(5, kilobits / 1000)}k latency 2s".Split(' '), cancel);

    public static Task HurryAsync(int host, CancellationToken cancel) => InsideAsync(host, ["tc", "qdisc", "del", "dev", "eth0", "root"], cancel);

    /// <summary>All TCP connections of a host, those of its clients too, whatever was on its way.</summary>
    public static Task ResetAsync(int host, CancellationToken cancel) => InsideAsync(host, ["ss", "--kill", "--tcp"], cancel);

    /// <returns>What the command has printed.</returns>
    public static Task<string> InsideAsync(int host, string[] command, CancellationToken cancel) => IpAsync(["netns", "exec", NameOf(host), .. command], cancel);

    private static string NameOf(int host) => string.Create(CultureInfo.InvariantCulture, $"ckpt-cut{host}");

    private static string AddressOf(int host) => string.Create(CultureInfo.InvariantCulture, $"10.78.0.1{host}");

    private static async Task<string> IpAsync(string[] arguments, CancellationToken cancel)
    {
        using var ip = Process.Start(new ProcessStartInfo("ip", arguments) { RedirectStandardOutput = true })!;
        var printed = await ip.StandardOutput.ReadToEndAsync(cancel);
        await ip.WaitForExitAsync(cancel);
        if (ip.ExitCode != 0)
            throw new TrialException($"ip {string.Join(' ', arguments)} ended with {ip.ExitCode}");
        return printed;
    }
}
