using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>The network between the hosts fails, in the namespaces of <see cref="PartitionNetwork"/>. Clients reach every host all the while.</summary>
public sealed class LinkFaults(IReadOnlyList<TrialHost> hosts, Random random, string directory)
{
    /// <summary>The shortest record of TLS, whose first five bytes are its head.</summary>
    private const int RecordBytesMin = 22;

    /// <summary>Between two resets; connections are made anew in between, and some are reset in their handshake.</summary>
    private static readonly TimeSpan ResetPauseMax = TimeSpan.FromSeconds(0.1);

    public IReadOnlyList<FaultKind> Kinds =>
    [
        new("cut", FaultPart.Network, hosts.Count - 1, _ => Cut(isOneWay: false)),
        new("cut one way", FaultPart.Network, hosts.Count - 1, _ => Cut(isOneWay: true)),
        new("slow", FaultPart.Network, 1, whole => Slow(random.Pick(whole))),
        new("reset", FaultPart.Network, 1, whole => Reset(random.Pick(whole))),
        new("drop and reset", FaultPart.Network, 1, whole => DropAndReset(random.Pick(whole))),
        new("damaged", FaultPart.Network, 1, whole => Damage(random.Pick(whole))),
        Sickness("lossy", host => BadLinks.LoseAsync(host, random.Next(5, 21))),
        Sickness("small packets", BadLinks.DropLargePacketsAsync),
        Sickness("forgotten", async host => await BadLinks.ForgetAsync(host, await BadLinks.ConnectionsAsync(host, "sport > :0", onlyIdle: true))),
        .. BadLinks.CanDelay ? [Sickness("delay", host => BadLinks.DelayAsync(host, random.Next(100, 401), directory))] : Array.Empty<FaultKind>(),
    ];

    /// <summary>By the kernel's count.</summary>
    public long DamagedPackets { get; private set; }

    public static Fault Cut(Partition way, TimeSpan length) => Fault.Lasting(
        $"cut {way.Links}", length, cancel => PartitionNetwork.CutAsync(way, cancel), cancel => PartitionNetwork.HealAsync(way, cancel));

    /// <summary>Nobody knows whom it costs the cluster.</summary>
    private Fault Cut(bool isOneWay)
    {
        var way = random.Pick([.. Partition.Of(hosts.Count).Where(one => one.IsOneWay == isOneWay)]);
        return Cut(way.Among(random.Shuffled(Enumerable.Range(1, hosts.Count))), AnyLength()).Silencing(hosts);
    }

    private FaultKind Sickness(string name, Func<int, Task<BadLinks.Repair>> begin) => new(name, FaultPart.Network, 1, whole =>
    {
        var host = random.Pick(whole);
        return Fault.Sickness($"the link of {host.Name}: {name}", host, random, () => begin(NumberOf(host)));
    });

    private Fault Slow(TrialHost host)
    {
        var kilobits = random.Next(100, 2000);
        return Fault.Lasting(
            $"{host.Name} sends {kilobits} kbit/s",
            AnyLength(),
            cancel => PartitionNetwork.SlowAsync(NumberOf(host), kilobits, cancel),
            cancel => PartitionNetwork.HurryAsync(NumberOf(host), cancel)).Silencing(host);
    }

    private Fault Reset(TrialHost host)
    {
        var pauses = Enumerable.Range(0, random.Next(19)).Select(_ => ResetPauseMax * random.NextDouble()).ToList();
        var text = $"all connections of {host.Name} reset {pauses.Count + 1} times";
        return new Fault(text, cancel => PartitionNetwork.ResetAsync(NumberOf(host), cancel), async cancel =>
        {
            foreach (var pause in pauses)
            {
                await Task.Delay(pause, TimeProvider.System, cancel);
                await PartitionNetwork.ResetAsync(NumberOf(host), cancel);
            }
        }).Silencing(host);
    }

    private Fault DropAndReset(TrialHost host) => new Fault(
        $"the links of {host.Name} lose their packets, and are reset",
        _ => BadLinks.DropAndResetAsync(NumberOf(host), $"not dst {PartitionNetwork.OwnAddress}"),
        _ => Task.CompletedTask).Silencing(host);

    /// <summary>It has struck when the first packet is damaged.</summary>
    private Fault Damage(TrialHost host)
    {
        var percent = random.Next(1, 21);
        var offset = 2 * random.Next(RecordBytesMin / 2);
        return Fault.Lasting(
            $"{percent} % of the packets of {host.Name} damaged at byte {offset}",
            AnyLength(),
            cancel => PacketDamage.BeginAsync(NumberOf(host), percent, offset, cancel),
            async cancel => DamagedPackets += await PacketDamage.EndAsync(NumberOf(host), cancel)).Silencing(host);
    }

    /// <summary>As the namespaces count them.</summary>
    private int NumberOf(TrialHost host) => 1 + hosts.ToList().IndexOf(host);

    /// <summary>Some are over before anybody is evicted: connections hang half-open, and go on.</summary>
    private TimeSpan AnyLength() => random.Seconds(0.2, 4);
}
