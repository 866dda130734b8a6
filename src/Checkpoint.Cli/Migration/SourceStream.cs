using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>A stream of a Redis, as far as it has been read.</summary>
/// <param name="info">The reply to XINFO STREAM.</param>
internal sealed class SourceStream(RedisReply info, TreeVersion newest)
{
    private readonly StreamEntries _entries = (StreamEntries)CollectionValue.Empty(KeyType.Stream, newest);
    private readonly StreamId _lastId = IdOf(FieldOf(info, "last-generated-id"));

    public bool HasGroups { get; } = FieldOf(info, "groups").Number > 0;

    public long Bytes => _entries.Size;

    /// <summary>Where the next XRANGE begins; null if all entries have been read.</summary>
    public StreamId? Next { get; private set; } = default(StreamId);

    /// <param name="range">A reply to XRANGE.</param>
    public void Add(RedisReply range)
    {
        foreach (var entry in range.Items)
        {
            if (entry.Items is not [var id, var fields] || IdOf(id).Value <= _entries.LastId.Value)
                throw RedisReply.Malformed();
            _entries.Add(IdOf(id), fields.Strings);
        }

        var isAtEnd = range.Items.Count == 0 || _entries.LastId.Value >= _lastId.Value;
        Next = isAtEnd ? null : _entries.LastId.Next;
    }

    /// <summary>It keeps the last id even if that entry was deleted, because readers may have seen it.</summary>
    public CollectionValue Collect()
    {
        _entries.SetLastId(new(UInt128.Max(_lastId.Value, _entries.LastId.Value)));
        return _entries;
    }

    private static RedisReply FieldOf(RedisReply info, string name) =>
        info.Items.Chunk(2).FirstOrDefault(pair => pair[0].Text == name)?[^1] ?? throw RedisReply.Malformed();

    private static StreamId IdOf(RedisReply text) => StreamId.TryParse(text.Bytes) ?? throw RedisReply.Malformed();
}
