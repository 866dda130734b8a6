namespace Checkpoint.Redis;

internal static class SetCommands
{
    public static KeyCommand[] All =>
    [
        new("sadd", -3, Effect.Writes, Add),
        new("srem", -3, Effect.Writes, Remove),
        new("smove", 4, Effect.Writes, Move),
        new("spop", -2, Effect.Writes, Pop),
        new("scard", 2, Effect.Reads, call => SetOf(call, call[1]).Count),
        new("sismember", 3, Effect.Reads, call => SetOf(call, call[1]).Get(call[2]) is null ? 0 : 1),
        new("smismember", -3, Effect.Reads, AreMembers),
        new("smembers", 2, Effect.Reads, call => new Reply.Set([.. call.Keys.Counted(SetOf(call, call[1]).All).Select(MemberOf)])),
        new("srandmember", -2, Effect.Reads, RandomMembers),
    ];

    public static FieldMap SetOf(Call call, byte[] name) => call.Keys.Open<FieldMap>(name, KeyType.Set);

    private static Reply MemberOf(TreeEntry entry) => new Reply.Bulk(entry.Key);

    /// <summary>An old member changes nothing, so that it needs no commit.</summary>
    private static void Add(FieldMap set, byte[] member)
    {
        if (set.Get(member) is null)
            set.Put(member, default);
    }

    private static Reply Add(Call call)
    {
        var set = SetOf(call, call[1]);
        var before = set.Count;
        foreach (var member in call.Arguments.Skip(2))
            Add(set, member);
        return call.AnnounceIfAny("sadd", set.Count - before);
    }

    private static Reply Remove(Call call)
    {
        var set = SetOf(call, call[1]);
        var before = set.Count;
        foreach (var member in call.Arguments.Skip(2))
            set.Remove(member);
        return call.AnnounceIfAny("srem", before - set.Count);
    }

    private static Reply Move(Call call)
    {
        var source = SetOf(call, call[1]);
        if (source.Count == 0)
            return 0;
        var target = SetOf(call, call[2]);
        if (source.Get(call[3]) is null)
            return 0;
        if (source == target)
            return 1;
        source.Remove(call[3]);
        call.Announce("srem");
        if (target.Get(call[3]) is not null)
            return 1;
        target.Put(call[3], default);
        call.Keys.Announce(call[2], "sadd");
        return 1;
    }

    private static Reply Pop(Call call)
    {
        if (call.Count > 3)
            throw ReplyException.Syntax;
        var count = call.Count == 3 ? call[2].Unsigned() : 1;
        var set = SetOf(call, call[1]);
        var entries = RandomRanks.Of(call, count, set.Count).Select(set.At).ToList();
        entries.ForEach(entry => set.Remove(entry.Key));
        call.AnnounceIfAny("spop", entries.Count);
        var members = entries.ConvertAll(MemberOf);
        return call.Count == 3 ? new Reply.Set(members) : members.FirstOrDefault(Reply.Nil);
    }

    private static Reply.List AreMembers(Call call)
    {
        var set = SetOf(call, call[1]);
        return new Reply.List([.. call.Arguments.Skip(2).Select(member => new Reply.Number(set.Get(member) is null ? 0 : 1))]);
    }

    private static Reply RandomMembers(Call call)
    {
        var count = RandomRanks.CountOf(call, word: null);
        var set = SetOf(call, call[1]);
        var members = RandomRanks.Of(call, count ?? 1, set.Count).Select(set.At).Select(MemberOf).ToList();
        return count is null ? members.FirstOrDefault(Reply.Nil) : new Reply.List(members);
    }
}
