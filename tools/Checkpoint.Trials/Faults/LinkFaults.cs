using System.Globalization;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>The network between the hosts fails, in the namespaces of <see cref="PartitionNetwork"/>. Clients reach every host all the while.</summary>
public sealed class LinkFaults(IReadOnlyList<TrialHost> hosts, Random random)
{
    /// <summary>The shortest record of TLS, whose first five bytes are its head.</summary>
    private const int RecordBytesMin = 22;

    /// <summary>Some are over before anybody is left out: connections hang half-open, and go on.</summary>
    private static readonly (TimeSpan Min, TimeSpan Max) Length = (TimeSpan.FromSeconds(0.2), TimeSpan.FromSeconds(4));

    /// <summary>Between two resets; connections are made anew in between, and some are reset in their handshake.</summary>
    private static readonly TimeSpan ResetPauseMax = TimeSpan.FromSeconds(0.1);

    public IReadOnlyList<FaultKind> Kinds =>
    [
        new("cut", FaultPart.Network, hosts.Count - 1, _ => Cut(isOneWay: false)),
        new("cut one way", FaultPart.Network, hosts.Count - 1, _ => Cut(isOneWay: true)),
        new("slow", FaultPart.Network, 1, Slow),
        new("reset", FaultPart.Network, 1, Reset),
        new("damaged", FaultPart.Network, 1, Damage),
    ];

    /// <summary>By the kernel's count.</summary>
    public long DamagedPackets { get; private set; }

    /// <summary>Nobody knows whom it costs the cluster.</summary>
    private Fault Cut(bool isOneWay)
    {
        var ways = Partition.Of(hosts.Count).Where(way => way.IsOneWay == isOneWay).ToList();
        var (way, length) = (ways[random.Next(ways.Count)].Among([.. Enumerable.Range(1, hosts.Count).OrderBy(_ => random.Next())]), AnyLength());
        return new Fault($"cut for {Text(length)}: {way.Links}", cancel => PartitionNetwork.CutAsync(way, cancel), async cancel =>
        {
            await Task.Delay(length, TimeProvider.System, cancel);
            await PartitionNetwork.HealAsync(way, cancel);
        })
        {
            Hosts = hosts, MaySilence = true,
        };
    }

    private Fault Slow(IReadOnlyList<TrialHost> whole)
    {
        var (host, length, kilobits) = (whole[random.Next(whole.Count)], AnyLength(), random.Next(100, 2000));
        var text = string.Create(CultureInfo.InvariantCulture, $"{host.Name} sends {kilobits} kbit/s for {Text(length)}");
        return new Fault(text, cancel => PartitionNetwork.SlowAsync(NumberOf(host), kilobits, cancel), async cancel =>
        {
            await Task.Delay(length, TimeProvider.System, cancel);
            await PartitionNetwork.HurryAsync(NumberOf(host), cancel);
        })
        {
            Hosts = [host], MaySilence = true,
        };
    }

    private Fault Reset(IReadOnlyList<TrialHost> whole)
    {
        var (host, times) = (whole[random.Next(whole.Count)], random.Next(1, 20));
        var pauses = Enumerable.Range(1, times - 1).Select(_ => ResetPauseMax * random.NextDouble()).ToList();
        var text = string.Create(CultureInfo.InvariantCulture, $"all connections of {host.Name} reset {times} times");
        return new Fault(text, cancel => PartitionNetwork.ResetAsync(NumberOf(host), cancel), async cancel =>
        {
            foreach (var pause in pauses)
            {
                await Task.Delay(pause, TimeProvider.System, cancel);
                await PartitionNetwork.ResetAsync(NumberOf(host), cancel);
            }
        })
        {
            Hosts = [host], MaySilence = true,
        };
    }

    /// <summary>It has struck when the first packet is damaged.</summary>
    private Fault Damage(IReadOnlyList<TrialHost> whole)
    {
        var (host, length, percent, offset) = (whole[random.Next(whole.Count)], AnyLength(), random.Next(1, 21), 2 * random.Next(RecordBytesMin / 2));
        var text = string.Create(CultureInfo.InvariantCulture, $"{percent} % of the packets of {host.Name} damaged at byte {offset} for {Text(length)}");
        return new Fault(text, cancel => PacketDamage.BeginAsync(NumberOf(host), percent, offset, cancel), async cancel =>
        {
            await Task.Delay(length, TimeProvider.System, cancel);
            DamagedPackets += await PacketDamage.EndAsync(NumberOf(host), cancel);
        })
        {
            Hosts = [host], MaySilence = true,
        };
    }

    /// <summary>As the namespaces count them.</summary>
    private int NumberOf(TrialHost host) => 1 + hosts.ToList().IndexOf(host);

    private TimeSpan AnyLength() => Length.Min + (random.NextDouble() * (Length.Max - Length.Min));

    private static string Text(TimeSpan length) => string.Create(CultureInfo.InvariantCulture, $"{length.TotalSeconds:0.0} s");
}
