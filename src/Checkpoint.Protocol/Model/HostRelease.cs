namespace Checkpoint.Protocol;

/// <summary>The release that a host runs, and the range of host protocols that it speaks.</summary>
public sealed record HostRelease(string Version, int OldestProtocol, int NewestProtocol)
{
    /// <summary>Whether the host can be in a view of that protocol.</summary>
    public bool Speaks(int protocol) => OldestProtocol <= protocol && protocol <= NewestProtocol;
}
