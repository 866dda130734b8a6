namespace Checkpoint.Protocol;

/// <summary>One run of one host process: its cluster address ("host:port") and the uid of this run. A restart is another host.</summary>
public sealed record HostId(string Address, long Uid) : IComparable<HostId>
{
    /// <summary>R6: stands for all remote programs among the replicas of a collocated checkpoint. No view change removes it.</summary>
    public static readonly HostId Remote = new("remote", 0);

    /// <inheritdoc/>
    public int CompareTo(HostId? other)
    {
        var byAddress = string.CompareOrdinal(Address, other?.Address);
        return byAddress != 0 ? byAddress : Uid.CompareTo(other!.Uid);
    }

    /// <summary>The uid tells nearly all of them apart, so it is looked at first, and alone is the hash: each step of a host's machine compares many.</summary>
    public bool Equals(HostId? other) => ReferenceEquals(this, other) || (other is not null && Uid == other.Uid && Address == other.Address);

    /// <inheritdoc/>
    public override int GetHashCode() => Uid.GetHashCode();

    /// <inheritdoc/>
    public override string ToString() => $"{Address}#{Uid}";
}
