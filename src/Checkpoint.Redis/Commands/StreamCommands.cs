namespace Checkpoint.Redis;

internal static class StreamCommands
{
    public static KeyCommand[] All =>
    [
        new("xadd", -5, Effect.Writes, Add),
        new("xtrim", -4, Effect.Writes, Trim),
        new("xdel", -3, Effect.Writes, Delete),
        new("xlen", 2, Effect.Reads, call => StreamOf(call).Count),
        new("xinfo|stream", -3, Effect.Reads, Describe),
        new("xinfo|groups", 3, Effect.Reads, Groups),
        new("xrange", -4, Effect.Reads, call => Range(call, call[2], call[3], isReversed: false)),
        new("xrevrange", -4, Effect.Reads, call => Range(call, call[3], call[2], isReversed: true)),
        new("xread", -4, Effect.Reads, call => StreamRead.Parse(call.Arguments, call.IsInScript).Run(call))
        {
            BlockingOf = arguments => StreamRead.Parse(arguments, isInScript: false).Blocking,
        },
    ];

    /// <inheritdoc cref="StreamId.TryParse" path="/param"/>
    public static StreamId IdOf(ReadOnlySpan<byte> text, ulong sequence = 0) =>
        StreamId.TryParse(text, sequence) ?? throw new ReplyException("ERR Invalid stream ID specified as stream command argument");

    public static Reply.List RepliesOf(Call call, IEnumerable<StreamEntry> entries) => new(
    [
        .. from entry in entries
           let fields = call.Keys.Counted(entry.Fields).Select(field => new Reply.Bulk(field))
           select new Reply.List([$"{entry.Id}", new Reply.List([.. fields])]),
    ]);

    private static StreamEntries StreamOf(Call call) => call.Keys.Open<StreamEntries>(call[1], KeyType.Stream);

    private static StreamEntries DescribedStream(Call call)
    {
        var stream = call.Keys.Open<StreamEntries>(call[2], KeyType.Stream);
        return stream.Exists ? stream : throw new ReplyException("ERR no such key");
    }

    /// <summary>It leaves out the fields that describe the memory of Redis, or serve consumer groups.</summary>
    private static Reply.Map Describe(Call call)
    {
        var stream = DescribedStream(call);
        if (call.Count > 3)
            throw ReplyException.Refusal("XINFO STREAM takes no options");
        return new(
        [
            "length", stream.Count, "last-generated-id", $"{stream.LastId}", "groups", 0,
            "first-entry", EntryAt(0), "last-entry", EntryAt(stream.Count - 1),
        ]);

        Reply EntryAt(int rank) => stream.Count == 0 ? Reply.Nil : RepliesOf(call, stream.Range(rank, 1)).Items[0];
    }

    /// <summary>No command creates a consumer group.</summary>
    private static Reply.List Groups(Call call)
    {
        DescribedStream(call);
        return new([]);
    }

    private static Reply Add(Call call)
    {
        var options = new StreamOptions(call.Arguments, isAdd: true);
        var (lowest, highest) = options.End < call.Count ? AllowedIds(call[options.End], call.Keys.NowMilliseconds) : default;
        options.Check(mustTrim: false);
        var fields = call.Arguments.Skip(options.End + 1).ToList();
        if (fields.Count == 0 || fields.Count % 2 != 0)
            throw ReplyException.Arity("xadd");
        if (highest == default)
            throw new ReplyException("ERR The ID specified in XADD must be greater than 0-0");

        var stream = StreamOf(call);
        if (!stream.Exists && !options.MayCreate)
            return Reply.Nil;
        var last = stream.LastId;
        if (last == StreamId.Max)
            throw new ReplyException("ERR The stream has exhausted the last possible ID, unable to add more items");
        if (last.Value >= highest.Value)
            throw new ReplyException("ERR The ID specified in XADD is equal or smaller than the target stream top item");

        // The clock of this host may be behind that of the host that made the last id.
        var id = lowest.Value > last.Value ? lowest : last.Next;
        stream.Add(id, fields);
        options.Trim(stream, call.Keys);
        return $"{id}";
    }

    private static (StreamId Lowest, StreamId Highest) AllowedIds(byte[] text, long nowMilliseconds) => text switch
    {
        [(byte)'*'] => (new((ulong)nowMilliseconds, 0), StreamId.Max),
        [.. var time, (byte)'-', (byte)'*'] when !time.Contains((byte)'-') => (IdOf(time), IdOf(time, ulong.MaxValue)),
        _ => (IdOf(text), IdOf(text)),
    };

    private static Reply Trim(Call call)
    {
        var options = new StreamOptions(call.Arguments, isAdd: false);
        if (options.End < call.Count)
            throw ReplyException.Syntax;
        options.Check(mustTrim: true);
        return options.Trim(StreamOf(call), call.Keys);
    }

    private static Reply Delete(Call call)
    {
        var stream = StreamOf(call);
        if (!stream.Exists)
            return 0;
        var ids = call.Arguments.Skip(2).Select(text => IdOf(text)).ToList();
        var before = stream.Count;
        foreach (var id in ids)
            stream.Remove(id);
        return before - stream.Count;
    }

    private static Reply Range(Call call, byte[] start, byte[] end, bool isReversed)
    {
        var lowest = BoundOf(start, isEnd: false);
        var highest = BoundOf(end, isEnd: true);
        var wanted = long.MaxValue;
        foreach (var pair in call.Arguments.Skip(4).Chunk(2))
        {
            if (pair.Length != 2 || pair[0].Keyword() != "count")
                throw ReplyException.Syntax;
            wanted = Math.Max(0, pair[1].Integer());
        }

        var stream = StreamOf(call);
        if (stream.Exists && wanted == 0)
            return Reply.NilList;
        var first = stream.CountBefore(lowest);
        var behind = stream.CountUpTo(highest);
        var count = (int)Math.Clamp(behind - first, 0, wanted);
        return RepliesOf(call, stream.Range(isReversed ? behind - count : first, count, isReversed));
    }

    /// <returns>The first or last id that belongs to the range.</returns>
    private static StreamId BoundOf(byte[] text, bool isEnd)
    {
        if (text is [(byte)'-' or (byte)'+'])
            return text[0] == '-' ? default : StreamId.Max;
        var isOpen = text is [(byte)'(', ..];
        var id = IdOf(text.AsSpan(isOpen ? 1 : 0), isEnd ? ulong.MaxValue : 0);
        if (!isOpen)
            return id;
        if (isEnd)
            return id == default ? throw new ReplyException("ERR invalid end ID for the interval") : new(id.Value - 1);
        return id == StreamId.Max ? throw new ReplyException("ERR invalid start ID for the interval") : id.Next;
    }
}
