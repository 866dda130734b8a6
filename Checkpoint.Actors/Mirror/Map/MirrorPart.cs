using System.Buffers.Binary;
using System.IO.Hashing;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>Names one part of one checkpoint's table.</summary>
internal readonly record struct PartKey(IncarnationId Incarnation, int Number)
{
    public const int Buckets = 4096;

    private static readonly BucketPool Pool = new(Buckets);

    public int Bucket => Pool.BucketOf(Incarnation, Number);
}

/// <summary>One state of a part. It is immutable, and shares the memory of its table.</summary>
/// <param name="description">Part 0 has the checkpoint's state, sequence and number of parts here; for the others it is empty.</param>
internal sealed class MirrorPart(PartKey key, byte[] description, PartSnapshot records)
{
    private ulong? _digest;

    public PartKey Key => key;

    public byte[] Description => description;

    public PartSnapshot Records => records;

    /// <summary>A sum over the records, because their order differs between processes. Only the owner of the snapshot may ask.</summary>
    public ulong Digest => _digest ??= ComputeDigest();

    public static byte[] Describe(IncarnationState state, TableSnapshot table) => Describe(new(state, table.Sequence, table.Parts.Count, []));

    /// <summary>It is the checkpoint's row of a store, with the time of its last restore in place of a view.</summary>
    public static byte[] Describe(CheckpointDelta checkpoint)
    {
        var to = new WireWriter();
        StoreFormat.Write(to, checkpoint, checkpoint.State.RestoredAt, firstChangeRow: 0);
        return to.ToArray();
    }

    public CheckpointDelta ReadDescription()
    {
        var checkpoint = StoreFormat.ReadCheckpoint(description, out var restoredAt, out _);
        return checkpoint with { State = checkpoint.State with { RestoredAt = restoredAt } };
    }

    private ulong ComputeDigest()
    {
        Span<byte> name = stackalloc byte[16 + sizeof(int)];
        key.Incarnation.Value.TryWriteBytes(name);
        BinaryPrimitives.WriteInt32LittleEndian(name[16..], key.Number);
        var seed = XxHash3.HashToUInt64(name);

        // A hash with a seed is much slower for long records, so the part enters as an odd factor.
        var sum = XxHash3.HashToUInt64(description);
        foreach (var record in records.From(0))
            sum += XxHash3.HashToUInt64(record.KeyAndValue);
        return sum * (seed | 1);
    }
}
