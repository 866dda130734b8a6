using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>A stream of a Redis, as far as it has been read.</summary>
/// <param name="info">The reply to XINFO STREAM.</param>
internal sealed class SourceStream(RedisReply info)
{
    private readonly StreamEntries _entries = (StreamEntries)CollectionValue.Empty(KeyType.Stream);
    private readonly StreamId _lastId = IdOf(info.Field("last-generated-id"));

    // Redis has these two from version 7 on.
    private readonly long _added = info.Find("entries-added")?.Number ?? 0;
    private readonly StreamId _maxDeletedId = info.Find("max-deleted-entry-id") is { } id ? IdOf(id) : default;

    public bool HasGroups { get; } = info.Field("groups").Number > 0;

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

    /// <param name="row">An item of the reply to XINFO GROUPS.</param>
    public ConsumerGroup AddGroup(RedisReply row) =>
        _entries.Groups.Create(row.Field("name").Bytes, new(IdOf(row.Field("last-delivered-id")), row.Find("entries-read")?.Number));

    /// <param name="rows">The reply to XINFO CONSUMERS.</param>
    /// <param name="now">Milliseconds since 1970 UTC.</param>
    public static void AddConsumers(ConsumerGroup group, RedisReply rows, long now)
    {
        foreach (var row in rows.Items)
        {
            var idle = row.Field("idle").Number;
            var inactive = row.Find("inactive")?.Number ?? idle;
            group.Put(new Consumer(row.Field("name").Bytes, now - idle, inactive < 0 ? Consumer.Never : now - inactive));
        }
    }

    /// <param name="rows">A reply to XPENDING with a range.</param>
    /// <returns>Where the next range begins; null if all pending entries have been read.</returns>
    public static StreamId? AddPending(ConsumerGroup group, RedisReply rows, long now)
    {
        var last = StreamId.Max;
        foreach (var row in rows.Items)
        {
            if (row.Items is not [var id, var consumer, var idle, var deliveries])
                throw RedisReply.Malformed();
            last = IdOf(id);
            group.Put(new PendingEntry(last, consumer.Bytes, now - idle.Number, deliveries.Number));

            // A worker that still runs may have joined since the consumers were listed.
            if (group.FindConsumer(consumer.Bytes) is null)
                group.Put(new Consumer(consumer.Bytes, now, now));
        }

        return last == StreamId.Max ? null : last.Next;
    }

    /// <summary>It keeps the last id even if that entry was deleted, because readers may have seen it.</summary>
    public CollectionValue Collect()
    {
        var lastId = new StreamId(UInt128.Max(_lastId.Value, _entries.LastId.Value));
        _entries.SetCounters(new(lastId, Math.Max(_added, _entries.Count), _maxDeletedId));
        return _entries;
    }

    private static StreamId IdOf(RedisReply text) => StreamId.TryParse(text.Bytes) ?? throw RedisReply.Malformed();
}
