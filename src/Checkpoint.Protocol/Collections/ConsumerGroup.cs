namespace Checkpoint.Protocol.Collections;

/// <summary>A reader in a group. Its times are milliseconds since 1970 UTC.</summary>
/// <param name="SeenAt">When it last tried to read or claim.</param>
/// <param name="ActiveAt">When it last got an entry, or <see cref="Never"/>.</param>
internal sealed record Consumer(byte[] Name, long SeenAt, long ActiveAt)
{
    public const long Never = -1;
}

/// <summary>An entry that was delivered and not acknowledged. The stream may have lost the entry itself.</summary>
/// <param name="DeliveredAt">Milliseconds since 1970 UTC.</param>
internal sealed record PendingEntry(StreamId Id, byte[] Consumer, long DeliveredAt, long Deliveries);

/// <summary>
/// One consumer group. A pending entry has one record in the order of the group and one in that of its consumer, so no delivery or
/// acknowledgement has to search. Not thread-safe.
/// </summary>
/// <param name="prefix">All records but that of the position begin with it.</param>
internal sealed class ConsumerGroup(GroupRecords records, byte[] name, byte[] positionKey, byte[] prefix)
{
    private readonly byte[] _consumers = [.. prefix, 0];
    private readonly byte[] _pending = [.. prefix, 1];

    public byte[] Name => name;

    public GroupPosition Position
    {
        get => GroupPosition.Decode(records.Get(positionKey).GetValueOrDefault());
        set => records.Put(positionKey, value.Encode());
    }

    public int ConsumerCount => records.Count(_consumers);

    /// <summary>The consumers in the order of their names.</summary>
    public IEnumerable<Consumer> Consumers => records.List(_consumers, []).Select(entry => ConsumerOf(entry.Key.ToArray(), entry.Value));

    public int PendingCount => records.Count(_pending);

    /// <summary>The group must have a pending entry.</summary>
    public StreamId LastPendingId => StreamId.Decode(records.List(_pending, [], isReversed: true).First().Key.Span);

    public Consumer? FindConsumer(byte[] consumer) =>
        records.Get([.. _consumers, .. consumer]) is { } value ? ConsumerOf(consumer, value) : null;

    public void Put(Consumer consumer)
    {
        var value = new WireWriter(2 * sizeof(long));
        value.I64(consumer.SeenAt);
        value.I64(consumer.ActiveAt);
        records.Put([.. _consumers, .. consumer.Name], value.Written);
    }

    /// <summary>The consumer must exist, and have no pending entries.</summary>
    public void RemoveConsumer(byte[] consumer) => records.Remove([.. _consumers, .. consumer]);

    public int PendingCountOf(byte[] consumer) => records.Count(PrefixOf(consumer));

    public PendingEntry? FindPending(StreamId id) => records.Get([.. _pending, .. id.Encode()]) is { } value ? PendingOf(id, value) : null;

    /// <summary>The group must not change while this is enumerated.</summary>
    /// <param name="consumer">Null for those of all consumers.</param>
    public IEnumerable<PendingEntry> PendingFrom(StreamId lowest, byte[]? consumer = null) =>
        from entry in records.List(consumer is null ? _pending : PrefixOf(consumer), lowest.Encode())
        let id = StreamId.Decode(entry.Key.Span)
        select consumer is null ? PendingOf(id, entry.Value) : FindPending(id) ?? throw new WireFormatException("a pending entry is missing");

    /// <summary>It takes the entry from the consumer that had it before.</summary>
    public void Put(PendingEntry entry)
    {
        var id = entry.Id.Encode();
        if (FindPending(entry.Id) is { } earlier)
            records.Remove([.. PrefixOf(earlier.Consumer), .. id]);
        var value = new WireWriter((2 * sizeof(long)) + entry.Consumer.Length);
        value.I64(entry.DeliveredAt);
        value.I64(entry.Deliveries);
        value.Raw(entry.Consumer);
        records.Put([.. _pending, .. id], value.Written);
        records.Put([.. PrefixOf(entry.Consumer), .. id], default);
    }

    /// <returns>Whether the entry was pending.</returns>
    public bool Acknowledge(StreamId id)
    {
        if (FindPending(id) is not { } entry)
            return false;
        records.Remove([.. _pending, .. id.Encode()]);
        records.Remove([.. PrefixOf(entry.Consumer), .. id.Encode()]);
        return true;
    }

    public void Destroy()
    {
        records.RemoveAll(prefix);
        records.Remove(positionKey);
    }

    public void Verify()
    {
        var names = Consumers.Select(consumer => consumer.Name).ToList();
        PagedTree.Require(names.Sum(PendingCountOf) == PendingCount, "a pending entry has no consumer, or two");
        foreach (var consumer in names)
            PagedTree.Require(PendingFrom(default, consumer).All(one => one.Consumer.SequenceEqual(consumer)), "an entry has a wrong owner");
    }

    private static Consumer ConsumerOf(byte[] consumer, ReadOnlyMemory<byte> value)
    {
        var from = new WireReader(value);
        return new(consumer, from.I64(), from.I64());
    }

    private static PendingEntry PendingOf(StreamId id, ReadOnlyMemory<byte> value)
    {
        var from = new WireReader(value);
        var deliveredAt = from.I64();
        var deliveries = from.I64();
        return new(id, from.Raw(from.Remaining).ToArray(), deliveredAt, deliveries);
    }

    private byte[] PrefixOf(byte[] consumer) => [.. prefix, 2, .. GroupRecords.Delimited(consumer)];
}
