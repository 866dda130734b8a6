using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Which hosts belong to one cluster; pure. One journal of views is one cluster: its identity is made with the first view and stands in every row. A host with
/// a journal of its own has another one, or none, and no fence against the others.
/// </summary>
public static class HelloRules
{
    /// <summary>Version and commit. It may differ between the hosts of a cluster.</summary>
    public const string Release = "the release";

    /// <summary>Always <see cref="HostProtocol.Implied"/>, because 0.10 refuses any other value.</summary>
    public const string Protocol = "the protocol between hosts";

    /// <summary>
    /// The identities differ, as far as they are known: the journal is to be read again before anybody is refused, since another host may have made the first
    /// view meanwhile.
    /// </summary>
    public static bool MayDiffer(HostHello mine, HostHello theirs) => theirs.Cluster != Guid.Empty && theirs.Cluster != mine.Cluster;

    /// <summary>Why this host must not join the cluster of the other; null when it may.</summary>
    /// <param name="mine">With what this host's journal said after the other had spoken.</param>
    public static string? Refusal(HostHello mine, HostHello theirs)
    {
        var other = $"{theirs.NodeName} at {theirs.Sender.Address}";
        if (MayDiffer(mine, theirs))
            return mine.Cluster == Guid.Empty
                ? $"checkpoint.journal: this host's journal knows no cluster, that of {other} is of cluster {theirs.Cluster}: all hosts of a cluster share one journal"
                : $"checkpoint.journal: this host's journal is of cluster {mine.Cluster}, that of {other} of cluster {theirs.Cluster}: all hosts of a cluster share one journal";

        return mine.Limits.Where(limit => limit.Key != Release)
            .Select(limit => Difference(limit, theirs)).FirstOrDefault(difference => difference is not null);
    }

    /// <summary>What is to be said when the other host is of another release; else null.</summary>
    public static string? Warning(HostHello mine, HostHello theirs)
    {
        if (Value(mine, Release) is not { } release || Value(theirs, Release) is not { } other || other == release)
            return null;

        return $"the release is {release} here and {other} at {theirs.NodeName} at {theirs.Sender.Address}: "
            + "mix releases only for the time of an upgrade";
    }

    private static string? Value(HostHello hello, string key) => hello.Limits.FirstOrDefault(limit => limit.Key == key)?.Value;

    private static string? Difference(HostLimit mine, HostHello theirs) =>
        Value(theirs, mine.Key) is { } value && value != mine.Value
            ? $"{mine.Key} is {mine.Value} here and {value} at {theirs.NodeName} at {theirs.Sender.Address}: it must be equal on all hosts"
            : null;
}
