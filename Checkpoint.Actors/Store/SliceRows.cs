using System.Numerics;
using Checkpoint.Actors.Memory;

namespace Checkpoint.Actors.Store;

/// <summary>
/// The rows of a part in the formats before 3, where a small change rewrites one small row. The caller keeps their checksums, with 0
/// where a slice has no row.
/// </summary>
internal static class SliceRows
{
    /// <returns>The checksums with that of a loaded slice.</returns>
    public static ulong[] With(ulong[] checksums, int slice, ulong loaded)
    {
        if (slice >= checksums.Length)
            Array.Resize(ref checksums, (int)BitOperations.RoundUpToPowerOf2((uint)slice + 1));
        checksums[slice] = loaded;
        return checksums;
    }

    /// <returns>The checksums after the commit.</returns>
    public static ulong[] Write(StoreTransaction to, long checkpoint, PartSnapshot part, ulong[] before)
    {
        var count = StoreFormat.SlicesFor(part.LiveBytes);
        var after = new ulong[Math.Max(count, before.Length)];
        foreach (var slice in to.Slices.AsSpan(0, after.Length))
            slice.Clear();
        CheckpointRows.RequireInMap(part, part.TryVisit(record => record.WriteTo(to.Slices[StoreFormat.SliceOf(record.Hash, count)])));
        for (var slice = 0; slice < after.Length; slice++)
            after[slice] = to.Replace(StoreFormat.KeyOf(checkpoint, part.Number, slice), before.ElementAtOrDefault(slice), to.Slices[slice]);
        return after;
    }
}
