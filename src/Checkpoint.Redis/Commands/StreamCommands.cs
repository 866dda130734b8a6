namespace Checkpoint.Redis;

internal static class StreamCommands
{
    public static KeyCommand[] All =>
    [
        new("xadd", -5, Effect.Writes, Add),
        new("xtrim", -4, Effect.Writes, Trim),
        new("xdel", -3, Effect.Writes, Delete),
        new("xlen", 2, Effect.Reads, call => StreamOf(call).Count),
        new("xsetid", -3, Effect.Writes, SetId) { IsBookkeeping = true },
        new("xrange", -4, Effect.Reads, call => Range(call, call[2], call[3], isReversed: false)),
        new("xrevrange", -4, Effect.Reads, call => Range(call, call[3], call[2], isReversed: true)),
        Reads("xread", -4, Effect.Reads),
        Reads("xreadgroup", -7, Effect.Writes) with { IsBookkeeping = true },
    ];

    /// <inheritdoc cref="StreamId.TryParse" path="/param"/>
    public static StreamId IdOf(ReadOnlySpan<byte> text, ulong sequence = 0) =>
        StreamId.TryParse(text, sequence) ?? throw new ReplyException("ERR Invalid stream ID specified as stream command argument");

    public static Reply.List RepliesOf(Call call, IEnumerable<StreamEntry> entries) => new([.. entries.Select(entry => ReplyOf(call, entry))]);

    public static Reply.List ReplyOf(Call call, StreamEntry entry) =>
        new([$"{entry.Id}", new Reply.List([.. call.Keys.Counted(entry.Fields).Select(field => new Reply.Bulk(field))])]);

    public static StreamEntries StreamOf(Call call) => call.Keys.Open<StreamEntries>(call[1], KeyType.Stream);

    private static KeyCommand Reads(string name, int arity, Effect effect) =>
        new(name, arity, effect, call => StreamRead.Parse(call.Arguments, call.IsInScript).Run(call))
        {
            BlockingOf = arguments => StreamRead.Parse(arguments, isInScript: false).Blocking,
        };

    private static Reply SetId(Call call)
    {
        const string TooSmall = "ERR The ID specified in XSETID is smaller than";
        var id = IdOf(call[2]);
        long? added = null;
        StreamId deleted = default;
        foreach (var pair in call.Arguments.Skip(3).Chunk(2))
        {
            var option = pair.Length == 2 ? pair[0].Keyword() : "";
            if (option == "entriesadded")
                added = pair[1].Integer();
            else
                deleted = option == "maxdeletedid" ? IdOf(pair[1]) : throw ReplyException.Syntax;
            if (added < 0)
                throw new ReplyException("ERR entries_added must be positive");
            if (id.Value < deleted.Value)
                throw new ReplyException($"{TooSmall} the provided max_deleted_entry_id");
        }

        var stream = StreamOf(call);
        var before = stream.Exists ? stream.Counters : throw new ReplyException("ERR no such key");
        if (id.Value < before.MaxDeletedId.Value)
            throw new ReplyException($"{TooSmall} current max_deleted_entry_id");
        if (stream.CountUpTo(id) < stream.Count)
            throw new ReplyException($"{TooSmall} the target stream top item");
        if (added < stream.Count)
            throw new ReplyException("ERR The entries_added specified in XSETID is smaller than the target stream length");
        stream.SetCounters(new(id, added ?? before.Added, deleted == default ? before.MaxDeletedId : deleted));
        call.Announce("xsetid");
        return Reply.Ok;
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
        call.Announce("xadd");
        call.AnnounceIfAny("xtrim", options.Trim(stream, call.Keys));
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
        return call.AnnounceIfAny("xtrim", options.Trim(StreamOf(call), call.Keys));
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
        return call.AnnounceIfAny("xdel", before - stream.Count);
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
    public static StreamId BoundOf(byte[] text, bool isEnd)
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
