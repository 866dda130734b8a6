namespace Checkpoint.Protocol.Collections;

/// <summary>The type of a Redis key. The numbers are stored in <see cref="SectionTag.Type"/>.</summary>
public enum KeyType : byte
{
    Text = 0,
    Hash = 1,
    Set = 2,
    SortedSet = 3,
    List = 4,
    Stream = 5,
}

/// <summary>How Redis keys are stored as sections.</summary>
public static class RedisKeys
{
    /// <summary>Of a string, and of a collection that is written whole. Only patches make a collection larger.</summary>
    public const int ValueMaxBytes = 64 << 20;

    /// <summary>The operator is warned when a database has reached this share of a limit.</summary>
    public const double WarningRatio = 0.8;

    /// <summary>Added to the type of a collection that is stored as a <see cref="PagedTree"/>, and not as one flat value.</summary>
    public const byte Paged = 16;

    /// <summary>Of a database: synchronous, kept forever, and limited only by the hosts' memory.</summary>
    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, 0, AisTime.End, int.MaxValue, ValueMaxBytes, SectionId.LengthMaxBytes);

    /// <summary>The last quarter is for the keys that workers need to empty a queue.</summary>
    /// <param name="memoryMaxBytes">Of its database, or else of the hosts.</param>
    public static long CollectionMaxBytes(long memoryMaxBytes) => Math.Max(ValueMaxBytes, memoryMaxBytes / 4 * 3);

    /// <summary>A warning for a checkpoint that a program has created with less than a database has; null for any other.</summary>
    /// <param name="present">Its present limits and retention.</param>
    internal static string? WarningFor(CheckpointName name, CreationAttributes present)
    {
        var lower = LimitSet.Of(Attributes).Above(LimitSet.Of(present)).Select(limit => $"{limit.Name} {limit.Other}").ToList();
        if (present.RetentionDuration != AisTime.End)
            lower.Add($"Retention {AisTime.ToTimeSpan(present.RetentionDuration)}");
        return lower.Count == 0
            ? null
            : $"{name} was not created as a Redis database, and keeps its {string.Join(", ", lower)}. "
                + "If its keys need more, use 'checkpoint raise' and 'checkpoint retention'";
    }

    public static KeyType TypeOf(byte stored) => (KeyType)(stored & ~Paged);

    public static bool IsPaged(byte stored) => (stored & Paged) != 0;

    /// <summary>Redis stores one as a string with a header of 16 bytes, which begins with a mark and an encoding.</summary>
    public static bool IsHyperLogLog(ReadOnlySpan<byte> text) => text.Length >= 16 && text.StartsWith("HYLL"u8) && text[4] <= 1;

    /// <summary>As the command TYPE answers.</summary>
    public static string NameOf(KeyType type) => type switch
    {
        KeyType.Hash => "hash",
        KeyType.Set => "set",
        KeyType.SortedSet => "zset",
        KeyType.List => "list",
        KeyType.Stream => "stream",
        _ => "string",
    };
}
