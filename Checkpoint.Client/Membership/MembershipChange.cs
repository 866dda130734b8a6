namespace Checkpoint.Client;

/// <summary>
/// A new membership, and how it differs from the one before. A node that has restarted in between has both left and joined.
/// </summary>
public sealed class MembershipChange
{
    internal MembershipChange(long view, IReadOnlyList<ClusterMember> members, IReadOnlyList<ClusterMember> before) =>
        (View, Members, Joined, Left) = (view, members, Without(members, before), Without(before, members));

    /// <summary>A rising number, for which all nodes report the same members. It also rises across a restart of all hosts.</summary>
    public long View { get; }

    /// <summary>All members, by rising id.</summary>
    public IReadOnlyList<ClusterMember> Members { get; }

    /// <summary>The new members; in the first change of a stream, all.</summary>
    public IReadOnlyList<ClusterMember> Joined { get; }

    /// <summary>Those that were stopped, have died or were evicted. They can no longer write.</summary>
    public IReadOnlyList<ClusterMember> Left { get; }

    private static ClusterMember[] Without(IReadOnlyList<ClusterMember> all, IReadOnlyList<ClusterMember> others) =>
        [.. all.Where(member => !others.Any(other => (other.Id, other.InitialView) == (member.Id, member.InitialView)))];
}
