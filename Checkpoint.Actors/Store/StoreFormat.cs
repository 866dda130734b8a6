using System.Buffers.Binary;
using System.IO.Hashing;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The keys and values of a store's rows (docs/WIRE.md, "The content store").
/// <code>
///   0: header | n * 2^24: checkpoint n
///   n * 2^24 + 2^23 + 1 + part: a whole part | n * 2^24 + 3 * 2^22 + number % 2^22: a change row
///   n * 2^24 + 1 + 64 * part + slice: one slice of a part, as the formats 1 and 2 wrote it. It stays until the part is written whole.
/// </code>
/// Each value ends in a checksum that is seeded with its key. The header has the sum of all others.
/// </summary>
internal static class StoreFormat
{
    /// <summary>The newest format. Each earlier one is a subset of it.</summary>
    public const ushort Version = 5;

    /// <summary>The last format whose header names no file of the redo log.</summary>
    private const ushort VersionWithoutRedo = 4;

    /// <summary>From this format on, a store may have parts of deleted checkpoints, which are not in the sum.</summary>
    public const ushort VersionWithGarbage = 2;

    public const long HeaderKey = 0;
    public const int SlicesMax = 64;

    /// <summary>Of one checkpoint. Their keys are used in a circle.</summary>
    public const int ChangeRowsMax = 1 << 22;

    private const int FirstWholePart = (1 << 23) + 1;
    private const int FirstChangeRow = 3 << 22;
    private const int CheckpointShift = 24;

    public static long KeyOf(long checkpoint) => checkpoint << CheckpointShift;

    public static long KeyOf(long checkpoint, int part, int slice = 0) => KeyOf(checkpoint) + 1 + ((long)part * SlicesMax) + slice;

    public static long KeyOfWhole(long checkpoint, int part) => KeyOf(checkpoint) + FirstWholePart + part;

    public static long KeyOfChanges(long checkpoint, long number) => KeyOf(checkpoint) + FirstChangeRow + (number % ChangeRowsMax);

    /// <returns>The index counts the checkpoint's keys of that kind.</returns>
    public static (long Checkpoint, RowKind Kind, int Index) PlaceOf(long key)
    {
        var checkpoint = key >> CheckpointShift;
        var within = (int)(key - KeyOf(checkpoint));
        return within switch
        {
            0 => (checkpoint, RowKind.Checkpoint, 0),
            < FirstWholePart => (checkpoint, RowKind.Slice, within - 1),
            < FirstChangeRow => (checkpoint, RowKind.WholePart, within - FirstWholePart),
            _ => (checkpoint, RowKind.Changes, within - FirstChangeRow),
        };
    }

    /// <summary>Appends the checksum, which is never 0.</summary>
    public static ulong Seal(long key, WireWriter value)
    {
        var checksum = ChecksumOf(key, value.Written.Span);
        value.U64(checksum);
        return checksum;
    }

    /// <returns>The value without its checksum.</returns>
    /// <exception cref="StoreDamagedException">The checksum does not match.</exception>
    public static ReadOnlySpan<byte> Open(long key, ReadOnlySpan<byte> value, out ulong checksum)
    {
        if (value.Length < sizeof(ulong) || (checksum = BinaryPrimitives.ReadUInt64LittleEndian(value[^sizeof(ulong)..])) != ChecksumOf(key, value[..^sizeof(ulong)]))
            throw new StoreDamagedException($"row {key} has a wrong checksum");
        return value[..^sizeof(ulong)];
    }

    public static void Write(WireWriter to, StoreHeader header)
    {
        var store = header.Metadata;
        to.U16(header.Version);
        to.Guid(store.Id);
        to.Text(store.Node);
        to.Guid(header.Cluster);
        foreach (var number in (ReadOnlySpan<long>)[store.WrittenInView, store.CompleteInView, header.Commit])
            to.I64(number);
        to.Bool(store.ReplacesDamaged);
        to.U64(header.Sum);
        to.I64(header.FirstRedoFile);
    }

    /// <exception cref="NotSupportedException">A later release wrote it.</exception>
    public static StoreHeader ReadHeader(ReadOnlySpan<byte> value)
    {
        var from = new WireReader(value.ToArray());
        var version = from.U16();
        if (version is 0 or > Version)
            throw new NotSupportedException($"it has format {version}, and this release reads 1 to {Version}");
        var (id, node, cluster) = (from.Guid(), from.Text(), from.Guid());
        var (written, completeIn, commit) = (from.I64(), from.I64(), from.I64());
        return new(new(id, node, written, completeIn, from.Bool()), cluster, commit, from.U64(), version)
        {
            FirstRedoFile = version > VersionWithoutRedo ? from.I64() : 0,
        };
    }

    /// <summary>Host ids are not stored: no host process survives until a restore.</summary>
    public static void Write(WireWriter to, CheckpointDelta checkpoint, long written, long firstChangeRow)
    {
        to.I64(written);
        to.Incarnation(checkpoint.State.Incarnation);
        to.Name(checkpoint.State.Name);
        to.Attributes(checkpoint.State.Attributes);
        to.I64(checkpoint.State.CreationTime);
        to.I64(checkpoint.State.RetentionDuration);
        to.Bool(checkpoint.State.Unlinked);
        to.U8((byte)checkpoint.State.Level);
        to.I64(checkpoint.Sequence);
        to.I32(checkpoint.PartCount);
        if (firstChangeRow > 0 || checkpoint.State.Raised is not null)
            to.I64(firstChangeRow);
        if (checkpoint.State.Raised is { } raised)
            to.Limits(raised);
    }

    public static CheckpointDelta ReadCheckpoint(ReadOnlySpan<byte> value, out long written, out long firstChangeRow)
    {
        var from = new WireReader(value.ToArray());
        written = from.I64();
        var state = new IncarnationState(from.Incarnation(), from.Name(), from.Attributes(), from.I64(), from.I64(), from.Bool(), new HostId("", 0), null, [])
        {
            Level = (SaveLevel)from.U8(),
        };
        var checkpoint = new CheckpointDelta(state, from.I64(), from.I32(), []);
        firstChangeRow = from.Remaining > 0 ? from.I64() : 0;
        return from.Remaining > 0 ? checkpoint with { State = state with { Raised = from.Limits() } } : checkpoint;
    }

    private static ulong ChecksumOf(long key, ReadOnlySpan<byte> bytes) => XxHash3.HashToUInt64(bytes, key) | 1;
}

internal enum RowKind
{
    Checkpoint,
    Slice,
    WholePart,
    Changes,
}

/// <param name="Commit">The number of the last commit.</param>
/// <param name="Sum">The sum of the checksums of all other rows.</param>
internal sealed record StoreHeader(StoreMetadata Metadata, Guid Cluster, long Commit, ulong Sum, ushort Version)
{
    /// <inheritdoc cref="WriteBatch.FirstRedoFile"/>
    public long FirstRedoFile { get; init; }
}
