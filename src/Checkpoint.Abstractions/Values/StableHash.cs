namespace Checkpoint;

/// <summary>FNV-1a with a final mix: the same number in every process and version, so it may place entities, buckets and orderers.</summary>
internal static class StableHash
{
    /// <summary>The lower 32 bits of <see cref="Of64"/>.</summary>
    public static int Of(ReadOnlySpan<byte> bytes) => (int)Of64(bytes);

    /// <summary>64 bits.</summary>
    public static ulong Of64(ReadOnlySpan<byte> bytes)
    {
        var hash = 14695981039346656037UL;
        foreach (var value in bytes)
            hash = (hash ^ value) * 1099511628211UL;
        hash ^= hash >> 33;
        hash *= 0xff51afd7ed558ccdUL;
        return hash ^ (hash >> 33);
    }
}
