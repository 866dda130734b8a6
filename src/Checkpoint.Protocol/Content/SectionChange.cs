namespace Checkpoint.Protocol;

/// <summary>One section touched by one stable update, as trackers see it (ais-ckpt 1.7; field R15).</summary>
/// <param name="Offset">Bytes from the section's start.</param>
/// <param name="Size">Bytes written; 0 for a deletion.</param>
public sealed record SectionChange(SectionChangeKind Kind, SectionId Id, long Offset, long Size)
{
    /// <summary>It is one of <see cref="ContentOp.Transaction.Bookkeeping"/>. Only trackers in the host's own process learn this.</summary>
    internal bool IsBookkeeping { get; init; }
}
