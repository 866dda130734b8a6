namespace Checkpoint.Redis;

/// <summary>XINFO.</summary>
internal static class StreamInfoCommands
{
    /// <summary>FULL lists so many entries, and so many pending ones of each group and consumer, unless it is given a count.</summary>
    private const int FullCount = 10;

    public static KeyCommand[] All =>
    [
        new("xinfo|stream", -3, Effect.Reads, Describe),
        new("xinfo|groups", 3, Effect.Reads, Groups),
        new("xinfo|consumers", 4, Effect.Reads, Consumers),
    ];

    private static StreamEntries StreamOf(Call call)
    {
        var stream = call.Keys.Open<StreamEntries>(call[2], KeyType.Stream);
        return stream.Exists ? stream : throw new ReplyException("ERR no such key");
    }

    private static Reply.List ListOf<T>(Call call, IEnumerable<T> items, Func<T, Reply> replyOf) =>
        new([.. call.Keys.Counted(items).Select(replyOf)]);

    /// <summary>There is no radix tree, but some libraries need its two fields to parse the reply.</summary>
    private static Reply.Map Describe(Call call)
    {
        var stream = StreamOf(call);
        var counters = stream.Counters;
        Reply[] rest = call.Count == 3
            ? ["groups", stream.Groups.Count, "first-entry", EntryAt(0), "last-entry", EntryAt(stream.Count - 1)]
            : FullFields(call, stream);
        return new(
        [
            "length", stream.Count, "radix-tree-keys", 0, "radix-tree-nodes", 0, "last-generated-id", $"{counters.LastId}",
            "max-deleted-entry-id", $"{counters.MaxDeletedId}", "entries-added", counters.Added,
            "recorded-first-entry-id", $"{stream.FirstId}", .. rest,
        ]);

        Reply EntryAt(int rank) => stream.Count == 0 ? Reply.Nil : StreamCommands.ReplyOf(call, stream.Range(rank, 1).First());
    }

    private static Reply[] FullFields(Call call, StreamEntries stream)
    {
        var given = Array.ConvertAll(call.Arguments[3..], Argument.Keyword) switch
        {
            ["full"] => FullCount,
            ["full", "count", _] => call[5].Integer(),
            _ => throw GroupCommands.WrongOptions(call),
        };
        var count = given switch { < 0 => FullCount, 0 => int.MaxValue, _ => int.CreateSaturating(given) };
        return
        [
            "entries", StreamCommands.RepliesOf(call, stream.Range(0, Math.Min(count, stream.Count))),
            "groups", ListOf(call, stream.Groups.All, group => FullGroup(call, stream, group, count)),
        ];
    }

    private static Reply.Map FullGroup(Call call, StreamEntries stream, ConsumerGroup group, int count)
    {
        var pending = ListOf(
            call,
            group.PendingFrom(default).Take(count),
            entry => new Reply.List([$"{entry.Id}", new Reply.Bulk(entry.Consumer), entry.DeliveredAt, entry.Deliveries]));
        return new(
        [
            "name", new Reply.Bulk(group.Name), .. PositionFields(stream, group.Position), "pel-count", group.PendingCount,
            "pending", pending, "consumers", ListOf(call, group.Consumers, consumer => FullConsumer(call, group, consumer, count)),
        ]);
    }

    private static Reply.Map FullConsumer(Call call, ConsumerGroup group, Consumer consumer, int count)
    {
        var pending = group.PendingFrom(default, consumer.Name).Take(count);
        return new(
        [
            "name", new Reply.Bulk(consumer.Name), "seen-time", consumer.SeenAt, "active-time", consumer.ActiveAt,
            "pel-count", group.PendingCountOf(consumer.Name),
            "pending", ListOf(call, pending, entry => new Reply.List([$"{entry.Id}", entry.DeliveredAt, entry.Deliveries])),
        ]);
    }

    private static Reply[] PositionFields(StreamEntries stream, GroupPosition position) =>
        ["last-delivered-id", $"{position.LastId}", "entries-read", position.EntriesRead ?? Reply.Nil, "lag", position.LagIn(stream) ?? Reply.Nil];

    private static Reply.List Groups(Call call)
    {
        var stream = StreamOf(call);
        return ListOf(call, stream.Groups.All, group => new Reply.Map(
        [
            "name", new Reply.Bulk(group.Name), "consumers", group.ConsumerCount, "pending", group.PendingCount,
            .. PositionFields(stream, group.Position),
        ]));
    }

    private static Reply.List Consumers(Call call)
    {
        var group = GroupCommands.GroupOf(call, StreamOf(call));
        return ListOf(call, group.Consumers, consumer => new Reply.Map(
        [
            "name", new Reply.Bulk(consumer.Name), "pending", group.PendingCountOf(consumer.Name), "idle", Since(consumer.SeenAt),
            "inactive", consumer.ActiveAt == Consumer.Never ? Consumer.Never : Since(consumer.ActiveAt),
        ]));

        long Since(long time) => Math.Max(0, call.Keys.NowMilliseconds - time);
    }
}
