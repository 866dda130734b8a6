using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// What one bucket holds of one incarnation: a part of its table, as after update <see cref="Stamp"/>. It stays when its last page
/// goes, since an older copy would otherwise bring the pages back; it goes with the incarnation.
/// </summary>
public sealed class BucketPart
{
    private readonly byte[]? _gossiped;

    /// <summary>A part of this host's table, whose memory it shares.</summary>
    public BucketPart(PartSnapshot own) => (Stamp, Own, Local) = (own.Stamp, own, own);

    /// <summary>A part from a host that is ahead. It stays until this host's table has caught up.</summary>
    /// <param name="pages">As <see cref="Encode"/> gives them.</param>
    public BucketPart(long stamp, byte[] pages) => (Stamp, _gossiped) = (stamp, pages);

    /// <value>The sequence of the last update that changed this part. One order makes the higher stamp right.</value>
    public long Stamp { get; }

    /// <summary>Null for a part that gossip has brought.</summary>
    public PartSnapshot? Own { get; }

    /// <summary>
    /// This host's newest snapshot, even if gossip has brought a later part. Stale reads need it, because only this host's parts fit together.
    /// </summary>
    public PartSnapshot? Local { get; private init; }

    /// <summary>This part as it replaces one with that snapshot. Its bytes in gossip stay the same.</summary>
    public BucketPart Over(PartSnapshot? local) => _gossiped is null || local is null ? this : new(Stamp, _gossiped) { Local = local };

    /// <summary>The pages, sorted.</summary>
    /// <returns>Null if they are more than a gossip message takes, or if a later snapshot has freed them.</returns>
    public ReadOnlyMemory<byte>? Encode()
    {
        if (Own is not { } own)
            return _gossiped;
        if (own.LiveBytes > MapLimits.BucketSizeMaxBytes)
            return default;
        var writer = new WireWriter(Math.Max(1, own.LiveBytes));
        return own.TryWriteSorted(writer) ? writer.Written : default(ReadOnlyMemory<byte>?);
    }

    /// <summary>Both are as of the same update, and have different pages. One order of updates never leads to that.</summary>
    public bool Contradicts(BucketPart other) =>
        Stamp == other.Stamp && this != other && Encode() is { } pages && other.Encode() is { } others && !pages.Span.SequenceEqual(others.Span);
}
