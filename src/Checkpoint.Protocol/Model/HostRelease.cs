namespace Checkpoint.Protocol;

/// <summary>The release that a host runs, and the range of host protocols that it speaks.</summary>
public sealed record HostRelease(string Version, int OldestProtocol, int NewestProtocol)
{
    /// <summary>Release 0.3, the only one that can share a cluster with later ones and does not report itself.</summary>
    public static readonly HostRelease Implied = new("0.3", 4, 4);

    /// <summary>Whether the host can be in a view of that protocol.</summary>
    public bool Speaks(int protocol) => OldestProtocol <= protocol && protocol <= NewestProtocol;
}
