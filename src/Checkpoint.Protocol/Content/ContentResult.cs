namespace Checkpoint.Protocol;

/// <summary>What came of a <see cref="ContentOp"/> or a read.</summary>
/// <param name="Reason">What an operator reads, with the limit and the value; null when Ok.</param>
/// <param name="ErroneousIndex">The first bad element of a vector, or -1.</param>
/// <param name="GeneratedId">The id of a created section that asked for a generated one.</param>
public sealed record ContentResult(AisStatus Status, string? Reason = null, int ErroneousIndex = -1, SectionId GeneratedId = default)
{
    /// <summary>Done, with nothing more to say.</summary>
    public static readonly ContentResult Ok = new(AisStatus.Ok);

    // Two bytes leave room for the cause, so that a success takes no more memory for it.
    private readonly ushort _status = (ushort)Status;

    /// <summary>What callers branch on.</summary>
    public AisStatus Status { get => (AisStatus)_status; init => _status = (ushort)value; }

    internal RefusalCause Cause { get; init; }
}

/// <summary>What a vector read delivers: one buffer an element, all of one sequence.</summary>
public sealed record ReadResult(AisStatus Status, IReadOnlyList<ReadOnlyMemory<byte>> Data, string? Reason = null, int ErroneousIndex = -1);
