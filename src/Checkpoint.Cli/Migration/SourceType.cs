using System.Globalization;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>The commands that read one type of Redis key, and how their replies are stored.</summary>
/// <param name="LengthCommand">Counts the bytes of a string, or the elements of a collection.</param>
/// <param name="WholeCommand">Reads all of a key.</param>
/// <param name="ChunkCommand">Reads a part: by a cursor if <see cref="HasCursor"/>, a stream by ids, and others by their first and last index.</param>
internal sealed record SourceType(KeyType Type, string LengthCommand, Func<byte[], object[]> WholeCommand, string ChunkCommand)
{
    private static readonly SourceType[] All =
    [
        new(KeyType.Text, "STRLEN", key => ["GET", key], "GETRANGE"),
        new(KeyType.Hash, "HLEN", key => ["HGETALL", key], "HSCAN"),
        new(KeyType.Set, "SCARD", key => ["SMEMBERS", key], "SSCAN"),
        new(KeyType.SortedSet, "ZCARD", key => ["ZRANGE", key, 0, -1, "WITHSCORES"], "ZRANGE"),
        new(KeyType.List, "LLEN", key => ["LRANGE", key, 0, -1], "LRANGE"),
        new(KeyType.Stream, "XLEN", key => ["XRANGE", key, "-", "+"], "XRANGE"),
    ];

    public bool HasCursor => Type is KeyType.Hash or KeyType.Set;

    /// <param name="name">As TYPE answers.</param>
    /// <returns>Null if a checkpoint cannot hold it.</returns>
    public static SourceType? Named(string name) => Array.Find(All, type => RedisKeys.NameOf(type.Type) == name);

    /// <summary>It answers about how many bytes <see cref="WholeCommand"/> would.</summary>
    public object[] SizeCommand(byte[] key) => Type == KeyType.Text ? [LengthCommand, key] : ["MEMORY", "USAGE", key, "SAMPLES", 0];

    public object[] RangeCommand(byte[] key, long first, long last) =>
        Type == KeyType.SortedSet ? [ChunkCommand, key, first, last, "WITHSCORES"] : [ChunkCommand, key, first, last];

    /// <param name="strings">Those of all replies, in their order.</param>
    public CollectionValue Collect(List<byte[]> strings)
    {
        var collection = CollectionValue.Empty(Type);
        var stringsPerElement = Type is KeyType.Hash or KeyType.SortedSet ? 2 : 1;
        foreach (var element in strings.Chunk(stringsPerElement))
            Add(collection, element);
        return collection;
    }

    public static byte[] Joined(List<byte[]> chunks)
    {
        var whole = new byte[chunks.Sum(chunk => chunk.Length)];
        var offset = 0;
        foreach (var chunk in chunks)
        {
            chunk.CopyTo(whole, offset);
            offset += chunk.Length;
        }

        return whole;
    }

    private static void Add(CollectionValue collection, byte[][] element)
    {
        switch (collection, element)
        {
            case (FieldMap { Type: KeyType.Hash } hash, [var field, var value]):
                hash.Put(field, value);
                break;
            case (FieldMap { Type: KeyType.Set } set, [var member]):
                set.Put(member, ReadOnlyMemory<byte>.Empty);
                break;
            case (ScoredMembers members, [var member, var score]):
                members.Put(member, ScoreOf(score));
                break;
            case (ElementList list, [var value]):
                list.Insert(list.Count, value);
                break;
            default:
                throw RedisReply.Malformed();
        }
    }

    private static double ScoreOf(ReadOnlySpan<byte> text)
    {
        if (text.EndsWith("inf"u8))
            return text[0] == '-' ? double.NegativeInfinity : double.PositiveInfinity;
        return double.TryParse(text, CultureInfo.InvariantCulture, out var score) ? score : throw RedisReply.Malformed();
    }
}
