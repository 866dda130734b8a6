namespace Checkpoint.Redis;

/// <summary>The commands on the entries that a consumer group has delivered, and that nobody has acknowledged yet.</summary>
internal static class PendingCommands
{
    private const int AutoClaimCount = 100;
    private const long AutoClaimCountMax = long.MaxValue / StreamId.SizeBytes;

    /// <summary>XAUTOCLAIM looks at this many pending entries for each that it may claim.</summary>
    private const int AttemptsPerClaim = 10;

    public static KeyCommand[] All =>
    [
        new("xack", -4, Effect.Writes, Acknowledge) { IsBookkeeping = true },
        new("xpending", -3, Effect.Reads, call => call.Count == 3 ? Summary(call) : List(call)),
        new("xclaim", -6, Effect.Writes, Claim) { IsBookkeeping = true },
        new("xautoclaim", -6, Effect.Writes, AutoClaim) { IsBookkeeping = true },
    ];

    private static ConsumerGroup GroupOf(Call call) =>
        StreamCommands.StreamOf(call).Groups.Find(call[2]) ?? throw GroupCommands.NoKeyOrGroup(call[1], call[2]);

    private static Reply Acknowledge(Call call)
    {
        if (StreamCommands.StreamOf(call).Groups.Find(call[2]) is not { } group)
            return 0;
        var ids = call.Arguments.Skip(3).Select(text => StreamCommands.IdOf(text)).ToList();
        var acknowledged = 0;
        foreach (var id in call.Keys.Counted(ids))
        {
            var wasPending = group.Acknowledge(id);
            acknowledged += wasPending ? 1 : 0;
        }

        return acknowledged;
    }

    private static Reply.List Summary(Call call)
    {
        var group = GroupOf(call);
        if (group.PendingFrom(default).FirstOrDefault() is not { } first)
            return new([0, Reply.Nil, Reply.Nil, Reply.NilList]);
        var consumers =
            from consumer in call.Keys.Counted(@group.Consumers)
            let count = @group.PendingCountOf(consumer.Name)
            where count > 0
            select new Reply.List([new Reply.Bulk(consumer.Name), $"{count}"]);
        return new([group.PendingCount, $"{first.Id}", $"{group.LastPendingId}", new Reply.List([.. consumers])]);
    }

    private static Reply.List List(Call call)
    {
        if (call.Count is < 6 or > 9)
            throw ReplyException.Syntax;
        var hasIdle = call[3].Keyword() == "idle";
        var idleMin = hasIdle ? call[4].Integer() : 0;
        if (call.Arguments[(hasIdle ? 5 : 3)..] is not [var start, var end, var most, .. var consumer])
            throw ReplyException.Syntax;
        var count = int.CreateSaturating(most.Integer());
        var lowest = StreamCommands.BoundOf(start, isEnd: false);
        var highest = StreamCommands.BoundOf(end, isEnd: true);
        var inRange = GroupOf(call).PendingFrom(lowest, consumer.FirstOrDefault()).TakeWhile(entry => entry.Id.Value <= highest.Value);
        var rows =
            from entry in call.Keys.Counted(inRange)
            let idle = Math.Max(0, call.Keys.NowMilliseconds - entry.DeliveredAt)
            where idle >= idleMin
            select new Reply.List([$"{entry.Id}", new Reply.Bulk(entry.Consumer), idle, entry.Deliveries]);
        return new([.. rows.Take(count)]);
    }

    private static Reply.List Claim(Call call)
    {
        var stream = StreamCommands.StreamOf(call);
        var group = GroupOf(call);
        var now = call.Keys.NowMilliseconds;
        var idleMin = call[4].Integer("ERR Invalid min-idle-time argument for XCLAIM");
        var ids = call.Arguments.Skip(5).Select(text => StreamId.TryParse(text)).TakeWhile(id => id is not null).Cast<StreamId>().ToList();
        var options = new ClaimOptions(idleMin, OnlyIds: false).With(call.Arguments.AsSpan(5 + ids.Count), now);
        if (options.LastId.Value > group.Position.LastId.Value)
            group.Position = group.Position with { LastId = options.LastId };
        List<Reply> claimed = [];
        foreach (var id in call.Keys.Counted(ids))
        {
            var pending = group.FindPending(id);
            if (stream.Find(id) is not { } entry)
                group.Acknowledge(id);
            else if (pending is null ? options.IsForced : options.Admits(pending, now))
                claimed.Add(Take(call, group, entry, pending?.Deliveries ?? 1, options));
        }

        GroupCommands.OnSeen(call, call[1], group, call[3], isActive: claimed.Count > 0);
        return new(claimed);
    }

    private static Reply.List AutoClaim(Call call)
    {
        var idleMin = call[4].Integer("ERR Invalid min-idle-time argument for XAUTOCLAIM");
        var lowest = StreamCommands.BoundOf(call[5], isEnd: false);
        var (count, onlyIds) = AutoClaimOptionsOf(call);
        var options = new ClaimOptions(idleMin, onlyIds);
        var stream = StreamCommands.StreamOf(call);
        var group = GroupOf(call);
        List<(PendingEntry Pending, StreamEntry? Entry)> chosen = [];
        StreamId next = default;
        foreach (var (attempt, pending) in call.Keys.Counted(group.PendingFrom(lowest)).Index())
        {
            if (chosen.Count == count || attempt == AttemptsPerClaim * count)
            {
                next = pending.Id;
                break;
            }

            var entry = stream.Find(pending.Id);
            if (entry is null || options.Admits(pending, call.Keys.NowMilliseconds))
                chosen.Add((pending, entry));
        }

        List<Reply> claimed = [];
        foreach (var (pending, entry) in chosen)
        {
            if (entry is null)
                group.Acknowledge(pending.Id);
            else
                claimed.Add(Take(call, group, entry.Value, pending.Deliveries, options));
        }

        GroupCommands.OnSeen(call, call[1], group, call[3], isActive: claimed.Count > 0);
        var deleted = chosen.Where(one => one.Entry is null).Select(Reply (one) => $"{one.Pending.Id}");
        return new([$"{next}", new Reply.List(claimed), new Reply.List([.. deleted])]);
    }

    private static (long Count, bool OnlyIds) AutoClaimOptionsOf(Call call)
    {
        long count = AutoClaimCount;
        var onlyIds = false;
        for (var index = 6; index < call.Count; index++)
        {
            if (call[index].Keyword() == "justid")
            {
                onlyIds = true;
                continue;
            }

            if (call[index].Keyword() != "count" || index + 1 == call.Count)
                throw ReplyException.Syntax;
            index++;
            count = call[index].TryInteger() ?? 0;
            if (count is < 1 or > AutoClaimCountMax)
                throw new ReplyException("ERR COUNT must be > 0");
        }

        return (count, onlyIds);
    }

    private static Reply Take(Call call, ConsumerGroup group, StreamEntry entry, long earlierDeliveries, ClaimOptions options)
    {
        GroupCommands.Assign(call, group, options.Claimed(entry.Id, call[3], earlierDeliveries, call.Keys.NowMilliseconds));
        return options.OnlyIds ? $"{entry.Id}" : StreamCommands.ReplyOf(call, entry);
    }
}
