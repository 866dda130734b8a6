namespace Checkpoint.Redis;

internal static class HashCommands
{
    public static KeyCommand[] All =>
    [
        new("hget", 3, Effect.Reads, call => Reply.BulkOrNil(HashOf(call).Get(call[2]))),
        new("hmget", -3, Effect.Reads, GetMany),
        new("hgetall", 2, Effect.Reads, call => new Reply.Map([.. FieldsOf(call).SelectMany(PairOf)])),
        new("hkeys", 2, Effect.Reads, call => new Reply.List([.. FieldsOf(call).Select(entry => new Reply.Bulk(entry.Key))])),
        new("hvals", 2, Effect.Reads, call => new Reply.List([.. FieldsOf(call).Select(entry => new Reply.Bulk(entry.Value))])),
        new("hlen", 2, Effect.Reads, call => HashOf(call).Count),
        new("hexists", 3, Effect.Reads, call => HashOf(call).Get(call[2]) is null ? 0 : 1),
        new("hstrlen", 3, Effect.Reads, call => HashOf(call).Get(call[2])?.Length ?? 0),
        new("hrandfield", -2, Effect.Reads, RandomFields),
        new("hset", -4, Effect.Writes, Set),
        new("hmset", -4, Effect.Writes, SetMany),
        new("hsetnx", 4, Effect.Writes, SetIfAbsent),
        new("hdel", -3, Effect.Writes, Delete),
        new("hincrby", 4, Effect.Writes, Add),
        new("hincrbyfloat", 4, Effect.Writes, AddReal),
    ];

    public static Reply[] PairOf(TreeEntry entry) => [new Reply.Bulk(entry.Key), new Reply.Bulk(entry.Value)];

    private static FieldMap HashOf(Call call) => call.Keys.Open<FieldMap>(call[1], KeyType.Hash);

    private static IEnumerable<TreeEntry> FieldsOf(Call call) => call.Keys.Counted(HashOf(call).All);

    private static Reply.List GetMany(Call call)
    {
        var hash = HashOf(call);
        return new Reply.List([.. call.Arguments.Skip(2).Select(name => Reply.BulkOrNil(hash.Get(name)))]);
    }

    private static Reply RandomFields(Call call)
    {
        var count = RandomRanks.CountOf(call, "withvalues");
        var hash = HashOf(call);
        var entries = RandomRanks.Of(call, count ?? 1, hash.Count).Select(hash.At).ToList();
        if (call.Count == 4)
            return new Reply.Pairs([.. entries.SelectMany(PairOf)]);
        var names = entries.ConvertAll(Reply (entry) => new Reply.Bulk(entry.Key));
        return count is null ? names.FirstOrDefault(Reply.Nil) : new Reply.List(names);
    }

    private static Reply Set(Call call)
    {
        if (call.Count % 2 != 0)
            throw ReplyException.Arity(call[0].Keyword());
        var hash = HashOf(call);
        var before = hash.Count;
        for (var index = 2; index < call.Count; index += 2)
            hash.Put(call[index], call[index + 1]);
        call.Announce("hset");
        return hash.Count - before;
    }

    private static Reply SetMany(Call call)
    {
        Set(call);
        return Reply.Ok;
    }

    private static Reply SetIfAbsent(Call call) => HashOf(call).Get(call[2]) is null ? Set(call) : 0;

    private static Reply Delete(Call call)
    {
        var hash = HashOf(call);
        var before = hash.Count;
        foreach (var name in call.Arguments.Skip(2))
            hash.Remove(name);
        return call.AnnounceIfAny("hdel", before - hash.Count);
    }

    private static Reply Add(Call call)
    {
        var amount = call[3].Integer();
        var hash = HashOf(call);
        var old = hash.Get(call[2]) is { } value ? value.Span.Integer("ERR hash value is not an integer") : 0;
        var sum = StringCommands.Sum(old, amount);
        hash.Put(call[2], Argument.Of(sum));
        call.Announce("hincrby");
        return sum;
    }

    private static Reply.Bulk AddReal(Call call)
    {
        if (!double.IsFinite(call[3].Real()))
            throw new ReplyException("ERR value is NaN or Infinity");
        var hash = HashOf(call);
        var sum = Argument.RealSum(hash.Get(call[2]) is { } value ? value.Span : "0"u8, call[3], "ERR hash value is not a float");
        hash.Put(call[2], sum);
        call.Announce("hincrbyfloat");
        return new Reply.Bulk(sum);
    }
}
