using Checkpoint.Protocol;

namespace Checkpoint.Host.Journal;

/// <summary>Turns the status of etcd's members into an alarm for the operator. Pure.</summary>
public static class EtcdHealth
{
    /// <summary>After a repair, the members that were left out still count each other, and would form a second cluster.</summary>
    private const string MissingMemberAdvice = "if 'etcdctl member list' still shows it, start it before another one fails. "
        + "Otherwise leave its machine off, and replace it as THREE-MACHINES.md says";

    /// <param name="writeFailure">Why a write that changes nothing has failed.</param>
    /// <returns>Null if nothing is wrong.</returns>
    public static Alarm? Evaluate(IReadOnlyList<Member> members, string? writeFailure = null)
    {
        var missing = string.Join(", ", members.Where(member => member.Fault is not null).Select(member => $"{member.Endpoint} ({member.Fault!.TrimEnd('.')})"));
        if (members.All(member => member.Fault is not null))
            return new(
                Alarm.JournalWithoutQuorum,
                $"etcd has no quorum, or cannot be reached: {missing}. No failover is possible",
                "start a majority of its members, but none that you have given up. Check the network, checkpoint.journal.etcd "
                + "and the certificates. TROUBLESHOOTING.md has the steps for machines that are lost for good",
                []);
        var majority = MajorityCluster(members, members.Count);
        if (majority != 0 && members.Where(member => member.Cluster != 0 && member.Cluster != majority).ToList() is [_, ..] strays)
            return Degraded(
                $"{string.Join(", ", strays.Select(stray => stray.Endpoint))} is not in the etcd cluster of the other endpoints, so its answers are ignored",
                "if it is a member that was replaced, add it to that cluster as THREE-MACHINES.md says; otherwise remove it from checkpoint.journal.etcd.endpoints");
        if (members.Select(member => member.Cluster).Where(cluster => cluster != 0).Distinct().Count() > 1)
            return Degraded("the endpoints belong to different etcd clusters, so hosts may decide different views", "list the members of one cluster in checkpoint.journal.etcd.endpoints");
        if (writeFailure is not null)
            return new(
                Alarm.JournalUnwritable,
                $"{writeFailure}. No failover is possible",
                "if it is out of space, run etcdctl compact, defrag and alarm disarm; if permission is denied, grant readwrite on the prefix",
                []);
        if (members.SelectMany(member => member.Errors).FirstOrDefault() is { } error)
            return Degraded($"etcd reports {error.Trim()}", "if it is out of space, no failover is possible: run etcdctl compact, defrag and alarm disarm");
        return missing.Length == 0 ? null : Degraded($"a member of etcd is missing: {missing}", MissingMemberAdvice);
    }

    /// <returns>The id of the cluster that more than half of all endpoints belong to; 0 if these answers show none.</returns>
    public static ulong MajorityCluster(IEnumerable<Member> answers, int endpoints) =>
        answers.CountBy(member => member.Cluster).FirstOrDefault(cluster => cluster.Value > endpoints / 2).Key;

    private static Alarm Degraded(string what, string advice) => new(Alarm.JournalDegraded, what, advice, []);

    /// <param name="Fault">Why it cannot serve; null if it can.</param>
    /// <param name="Cluster">The id of its cluster; 0 if it did not answer.</param>
    /// <param name="Errors">The alarms that it reports.</param>
    public sealed record Member(string Endpoint, string? Fault, ulong Cluster, IReadOnlyList<string> Errors);
}
