namespace Checkpoint.Redis;

/// <summary>Delivers the entries of one XREADGROUP.</summary>
/// <param name="IsAcknowledged">False for NOACK, with which no entry becomes pending.</param>
internal sealed record GroupRead(byte[] Group, byte[] Consumer, bool IsAcknowledged)
{
    public Reply Run(Call call, StreamRead read)
    {
        // An error must leave all streams unchanged, so all are checked first.
        var sources = read.Keys.Zip(read.Ids, (key, id) => SourceOf(call, key, id)).ToList();
        var count = int.CreateSaturating(read.Count);
        List<Reply> found = [];
        foreach (var source in sources)
        {
            var wantsNew = source.After == StreamId.Max;
            var entries = wantsNew ? DeliverNew(call, source, count) : DeliverAgain(call, source, count);
            GroupCommands.OnSeen(call, source.Key, source.Group, Consumer, isActive: wantsNew && IsAcknowledged && entries.Count > 0);
            if (entries.Count > 0 || !wantsNew)
                found.Add(new Reply.List([new Reply.Bulk(source.Key), new Reply.List(entries)]));
        }

        return found.Count > 0 ? new Reply.NestedMap(found) : Reply.NilList;
    }

    private static StreamId PositionOf(byte[] text) => text switch
    {
        [(byte)'>'] => StreamId.Max,
        [(byte)'$'] => throw new ReplyException(
            "ERR The $ ID is meaningless in the context of XREADGROUP: you want to read the history of this consumer by specifying a "
            + "proper ID, or use the > ID to get new messages. The $ ID would just return an empty result set."),
        _ => StreamCommands.IdOf(text),
    };

    private Source SourceOf(Call call, byte[] key, byte[] id)
    {
        var stream = call.Keys.Open<StreamEntries>(key, KeyType.Stream);
        var group = stream.Groups.Find(Group) ?? throw GroupCommands.NoKeyOrGroup(key, Group, " in XREADGROUP with GROUP option");
        return new(key, stream, group, PositionOf(id));
    }

    private List<Reply> DeliverNew(Call call, Source source, int count)
    {
        var (_, stream, group, _) = source;
        var position = group.Position;
        var first = stream.CountUpTo(position.LastId);
        var entries = stream.Range(first, Math.Min(count, stream.Count - first)).ToList();
        List<Reply> replies = [];
        foreach (var entry in entries)
        {
            replies.Add(StreamCommands.ReplyOf(call, entry));
            position = position.After(entry.Id, stream);
            if (IsAcknowledged)
                GroupCommands.Assign(call, group, new(entry.Id, Consumer, call.Keys.NowMilliseconds, Deliveries: 1));
        }

        if (entries.Count > 0)
            group.Position = position;
        return replies;
    }

    private List<Reply> DeliverAgain(Call call, Source source, int count)
    {
        List<Reply> replies = [];
        foreach (var pending in call.Keys.Counted(source.Group.PendingFrom(source.After.Next, Consumer)).Take(count).ToList())
        {
            if (source.Stream.Find(pending.Id) is not { } entry)
            {
                replies.Add(new Reply.List([$"{pending.Id}", Reply.NilList]));
                continue;
            }

            replies.Add(StreamCommands.ReplyOf(call, entry));
            source.Group.Put(pending with { DeliveredAt = call.Keys.NowMilliseconds, Deliveries = Saturating.Add(pending.Deliveries, 1) });
        }

        return replies;
    }

    /// <param name="After">The highest id stands for the entries that the group has not delivered yet.</param>
    private sealed record Source(byte[] Key, StreamEntries Stream, ConsumerGroup Group, StreamId After);
}
