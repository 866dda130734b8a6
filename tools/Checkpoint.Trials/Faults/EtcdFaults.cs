using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Faults;

/// <summary>etcd's three members fail. Each has a namespace of its own, so they can be cut off together with a host or without one.</summary>
public sealed class EtcdFaults(EtcdMembers etcd, IReadOnlyList<TrialHost> hosts, JournalFaults journal, Random random)
{
    public IReadOnlyList<FaultKind> Kinds =>
    [
        new("cut with etcd", FaultPart.Network, hosts.Count - 1, whole => Cut([HostOf(whole), AnyMember()], All).Silencing(hosts)),
        new("etcd cut", FaultPart.Network, 0, _ => Cut([AnyMember()], Members)),
        new("cut from etcd", FaultPart.Network, 0, whole => Cut([HostOf(whole)], Members)),
        new("etcd killed", FaultPart.Journal, 1, whole => Kill(whole, 1)),
        new("etcd without quorum", FaultPart.Journal, 1, whole => Kill(whole, 2)),
        new("etcd hangs", FaultPart.Journal, 1, Hang),
        new("etcd restored", FaultPart.Journal, 1, Restore),
    ];

    private IEnumerable<int> Members => Enumerable.Range(hosts.Count + 1, etcd.Count);

    private IEnumerable<int> All => Enumerable.Range(1, hosts.Count + etcd.Count);

    private int AnyMember() => hosts.Count + 1 + random.Next(etcd.Count);

    private int HostOf(IReadOnlyList<TrialHost> whole) => 1 + hosts.ToList().IndexOf(random.Pick(whole));

    private int[] Some(int count) => [.. random.Shuffled(Enumerable.Range(0, etcd.Count)).Take(count)];

    private Fault Cut(int[] some, IEnumerable<int> from) =>
        LinkFaults.Cut(Partition.Between(some, from.Except(some)), random.Seconds(0.5, 5));

    private Fault Kill(IReadOnlyList<TrialHost> whole, int count)
    {
        var members = Some(count);
        return journal.Away(whole, $"{count} of etcd's members killed", () => Task.Run(() => etcd.Kill(members)), () => etcd.StartAsync(CancellationToken.None));
    }

    private Fault Hang(IReadOnlyList<TrialHost> whole)
    {
        var members = Some(random.Next(1, etcd.Count + 1));
        return journal.Away(whole, $"{members.Length} of etcd's members stopped", () => Send(Signal.Stop), () => Send(Signal.Cont));

        Task Send(Signal signal) => Task.Run(() => Array.ForEach(members, member => etcd.Send(member, signal)));
    }

    /// <summary>The snapshot is empty at first. Later it is of the moment after the last restore, so about a window of faults old.</summary>
    private Fault Restore(IReadOnlyList<TrialHost> whole) => journal.Away(whole, "etcd is restored from an old snapshot, and away", () => Task.Run(etcd.KillAll), async () =>
    {
        await etcd.RestoreAsync(CancellationToken.None);
        await Task.Delay(TimeSpan.FromSeconds(2.5), TimeProvider.System); // The hosts write their view again.
        await etcd.SaveAsync(CancellationToken.None);
    });
}
