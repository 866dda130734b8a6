namespace Checkpoint.Redis;

internal static class ListCommands
{
    public static KeyCommand[] All =>
    [
        new("lpush", -3, Effect.Writes, call => Push(call, atLeft: true, creates: true)),
        new("rpush", -3, Effect.Writes, call => Push(call, atLeft: false, creates: true)),
        new("lpushx", -3, Effect.Writes, call => Push(call, atLeft: true, creates: false)),
        new("rpushx", -3, Effect.Writes, call => Push(call, atLeft: false, creates: false)),
        new("lpop", -2, Effect.Writes, call => Pop(call, atLeft: true)),
        new("rpop", -2, Effect.Writes, call => Pop(call, atLeft: false)),
        new("lmove", 5, Effect.Writes, call => Move(call, IsLeft(call[3]), IsLeft(call[4]))),
        new("rpoplpush", 3, Effect.Writes, call => Move(call, fromLeft: false, toLeft: true)),
        new("lset", 4, Effect.Writes, Set),
        new("linsert", 5, Effect.Writes, Insert),
        new("lrem", 4, Effect.Writes, Remove),
        new("ltrim", 4, Effect.Writes, Trim),
        new("llen", 2, Effect.Reads, call => ListOf(call, call[1]).Count),
        new("lindex", 3, Effect.Reads, At),
        new("lrange", 4, Effect.Reads, Range),
        new("lpos", -3, Effect.Reads, Positions),
    ];

    public static bool IsLeft(byte[] side) => side.Keyword() is "left" or "right" ? side.Keyword() == "left" : throw ReplyException.Syntax;

    public static Reply.List Take(Call call, byte[] name, long count, bool atLeft)
    {
        var elements = Take(call, ListOf(call, name), count, atLeft);
        if (elements.Count > 0)
            call.Keys.Announce(name, atLeft ? "lpop" : "rpop");
        return RepliesOf(elements);
    }

    public static Reply Move(Call call, bool fromLeft, bool toLeft)
    {
        var source = ListOf(call, call[1]);
        if (source.Count == 0)
            return Reply.Nil;
        var target = ListOf(call, call[2]);
        var element = Take(call, source, 1, fromLeft)[0];
        target.Insert(toLeft ? 0 : target.Count, element);
        call.Keys.Announce(call[2], toLeft ? "lpush" : "rpush");
        call.Announce(fromLeft ? "lpop" : "rpop");
        return new Reply.Bulk(element);
    }

    private static ElementList ListOf(Call call, byte[] name) => call.Keys.Open<ElementList>(name, KeyType.List);

    private static Reply.List RepliesOf(IEnumerable<ReadOnlyMemory<byte>> elements) => new([.. elements.Select(element => new Reply.Bulk(element))]);

    /// <returns>Null if there is no such element.</returns>
    private static int? IndexOf(ElementList list, byte[] argument)
    {
        var given = argument.Integer();
        var index = given < 0 ? given + list.Count : given;
        return index >= 0 && index < list.Count ? (int)index : null;
    }

    /// <summary>The indexes of the elements that are equal to this one.</summary>
    /// <param name="visitedMax">It looks at no more elements.</param>
    private static IEnumerable<int> Search(Call call, ElementList list, byte[] wanted, bool fromRight, long visitedMax = long.MaxValue) =>
        from pair in call.Keys.Counted(list.Range(0, list.Count, fromRight)).Take(int.CreateSaturating(visitedMax)).Index()
        where pair.Item.Span.SequenceEqual(wanted)
        select fromRight ? list.Count - 1 - pair.Index : pair.Index;

    private static List<ReadOnlyMemory<byte>> Take(Call call, ElementList list, long count, bool atLeft)
    {
        var taken = (int)Math.Min(count, list.Count);
        var first = atLeft ? 0 : list.Count - taken;
        var elements = call.Keys.Counted(list.Range(first, taken, isReversed: !atLeft)).ToList();
        list.RemoveRange(first, taken);
        return elements;
    }

    private static Reply Push(Call call, bool atLeft, bool creates)
    {
        var list = ListOf(call, call[1]);
        if (list.Count == 0 && !creates)
            return 0;
        foreach (var element in call.Arguments.Skip(2))
            list.Insert(atLeft ? 0 : list.Count, element);
        call.Announce(atLeft ? "lpush" : "rpush");
        return list.Count;
    }

    private static Reply Pop(Call call, bool atLeft)
    {
        if (call.Count > 3)
            throw ReplyException.Arity(call[0].Keyword());
        var count = call.Count == 3 ? call[2].Unsigned() : 1;
        var list = ListOf(call, call[1]);
        if (list.Count == 0)
            return new Reply.Null(IsList: call.Count == 3);
        var popped = Take(call, call[1], count, atLeft);
        return call.Count == 3 ? popped : popped.Items[0];
    }

    private static Reply Set(Call call)
    {
        var list = ListOf(call, call[1]);
        if (list.Count == 0)
            throw new ReplyException("ERR no such key");
        list.Replace(IndexOf(list, call[2]) ?? throw new ReplyException("ERR index out of range"), call[3]);
        call.Announce("lset");
        return Reply.Ok;
    }

    private static Reply Insert(Call call)
    {
        if (call[2].Keyword() is not ("before" or "after"))
            throw ReplyException.Syntax;
        var list = ListOf(call, call[1]);
        if (list.Count == 0)
            return 0;
        var pivot = Search(call, list, call[3], fromRight: false).FirstOrDefault(-1);
        if (pivot < 0)
            return -1;
        list.Insert(call[2].Keyword() == "before" ? pivot : pivot + 1, call[4]);
        call.Announce("linsert");
        return list.Count;
    }

    private static Reply Remove(Call call)
    {
        var count = call[2].Integer();
        var list = ListOf(call, call[1]);
        var most = count == 0 ? int.MaxValue : int.CreateSaturating(Int128.Abs(count));
        var indexes = Search(call, list, call[3], fromRight: count < 0).Take(most).OrderDescending().ToList();
        indexes.ForEach(index => list.RemoveRange(index, 1));
        return call.AnnounceIfAny("lrem", indexes.Count);
    }

    private static Reply Trim(Call call)
    {
        var start = call[2].Integer();
        var end = call[3].Integer();
        var list = ListOf(call, call[1]);
        var (first, count) = Argument.Span(start, end, list.Count);
        var key = call.Keys.Find(call[1]);
        if (!key.Exists)
            return Reply.Ok;
        call.Announce("ltrim");
        if (count == 0)
        {
            call.Keys.Delete(call[1]);
            return Reply.Ok;
        }

        // To Redis it is a write even if it removes nothing.
        key.SetExpiration(key.ExpirationTime);
        list.RemoveRange(first + count, list.Count - first - count);
        list.RemoveRange(0, first);
        return Reply.Ok;
    }

    private static Reply At(Call call)
    {
        var list = ListOf(call, call[1]);
        return list.Count > 0 && IndexOf(list, call[2]) is { } index ? new Reply.Bulk(list.Range(index, 1).First()) : Reply.Nil;
    }

    private static Reply.List Range(Call call)
    {
        var start = call[2].Integer();
        var end = call[3].Integer();
        var list = ListOf(call, call[1]);
        var (first, count) = Argument.Span(start, end, list.Count);
        return RepliesOf(call.Keys.Counted(list.Range(first, count)));
    }

    private static Reply Positions(Call call)
    {
        var rank = 1L;
        long? count = null;
        var visitedMax = 0L;
        foreach (var pair in call.Arguments.Skip(3).Chunk(2))
        {
            switch (pair.Length == 2 ? pair[0].Keyword() : "")
            {
                case "rank":
                    rank = pair[1].Negatable() is not 0 and var given ? given : throw new ReplyException(
                        "ERR RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list");
                    break;
                case "count":
                    count = pair[1].Unsigned("ERR COUNT can't be negative");
                    break;
                case "maxlen":
                    visitedMax = pair[1].Unsigned("ERR MAXLEN can't be negative");
                    break;
                default:
                    throw ReplyException.Syntax;
            }
        }

        var indexes = Search(call, ListOf(call, call[1]), call[2], fromRight: rank < 0, visitedMax == 0 ? long.MaxValue : visitedMax)
            .Skip(int.CreateSaturating(Math.Abs(rank) - 1))
            .Take(count == 0 ? int.MaxValue : int.CreateSaturating(count ?? 1))
            .Select(Reply (index) => index)
            .ToList();
        return count is null ? indexes.FirstOrDefault(Reply.Nil) : new Reply.List(indexes);
    }
}
