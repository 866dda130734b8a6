namespace Checkpoint.Protocol;

/// <summary>What a host needs to know an entry of Checkpoint.Caching.</summary>
internal static class CacheFormat
{
    public const int IdMaxBytes = 64;

    /// <summary>The offset of <see cref="Mark"/> in an entry's section.</summary>
    public const int MarkAt = 24;

    public static ReadOnlySpan<byte> Mark => "ckE1"u8;
}
