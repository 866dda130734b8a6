namespace Checkpoint.Actors.Map;

/// <summary>Constants of the section map that must be equal on every node.</summary>
public static class MapLimits
{
    /// <summary>
    /// An encoded bucket is never larger, so that a gossip message with one bucket (max-delta-elements = 1) stays below the frame of 256 KiB with
    /// 32 KiB for key, envelope and remoting header.
    /// </summary>
    public const int BucketSizeMaxBytes = 224 * 1024;

    /// <summary>Bytes of a full quota for each bucket of the pool: a quarter of a table's mean part, so that few buckets get two large ones.</summary>
    public const int BucketSizeMeanBytes = 16 * 1024;
}
