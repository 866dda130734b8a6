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
    public const int ValueMaxBytes = 64 << 20;

    /// <summary>Added to the type of a collection that is stored as a <see cref="PagedTree"/>, and not as one flat value.</summary>
    public const byte Paged = 16;

    /// <summary>Of a database: synchronous, kept forever, and limited only by the hosts' memory.</summary>
    public static readonly CreationAttributes Attributes =
        new(CreationFlags.WriteAllReplicas, 0, AisTime.End, int.MaxValue, ValueMaxBytes, SectionId.LengthMaxBytes);

    public static KeyType TypeOf(byte stored) => (KeyType)(stored & ~Paged);

    public static bool IsPaged(byte stored) => (stored & Paged) != 0;

    /// <summary>Release 0.4 knows only strings and flat hashes.</summary>
    public static bool NeedsProtocol6(byte stored) => stored > (byte)KeyType.Hash;

    /// <summary>The first host protocol that can store a key of this type.</summary>
    public static int ProtocolOf(byte stored)
    {
        if (TypeOf(stored) == KeyType.Stream)
            return ProtocolFor.Streams;
        return NeedsProtocol6(stored) ? ProtocolFor.Collections : ProtocolFor.Transactions;
    }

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
