namespace Checkpoint.Redis;

/// <summary>The commands of sorted sets that name their members, or take them from an end.</summary>
internal static class SortedSetCommands
{
    public static KeyCommand[] All =>
    [
        new("zadd", -4, Effect.Writes, call => Add(call, increments: false)),
        new("zincrby", 4, Effect.Writes, call => Add(call, increments: true)),
        new("zrem", -3, Effect.Writes, Remove),
        new("zpopmin", -2, Effect.Writes, call => Pop(call, isHighest: false)),
        new("zpopmax", -2, Effect.Writes, call => Pop(call, isHighest: true)),
        new("zcard", 2, Effect.Reads, call => SetOf(call, call[1]).Count),
        new("zscore", 3, Effect.Reads, call => ScoreOf(SetOf(call, call[1]), call[2])),
        new("zmscore", -3, Effect.Reads, Scores),
        new("zrank", -3, Effect.Reads, call => Rank(call, isReversed: false)),
        new("zrevrank", -3, Effect.Reads, call => Rank(call, isReversed: true)),
        new("zrandmember", -2, Effect.Reads, RandomMembers),
    ];

    public static ScoredMembers SetOf(Call call, byte[] name) => call.Keys.Open<ScoredMembers>(name, KeyType.SortedSet);

    public static Reply.List RepliesOf(IEnumerable<ScoredMember> members, bool withScores) => withScores
        ? new Reply.Pairs([.. members.SelectMany(member => (Reply[])[new Reply.Bulk(member.Member), new Reply.Real(member.Score)])])
        : new Reply.List([.. members.Select(member => new Reply.Bulk(member.Member))]);

    /// <summary>Replaces a key, of whatever type, by a sorted set.</summary>
    /// <returns>The number of members.</returns>
    public static int Store(Call call, byte[] name, List<ScoredMember> members)
    {
        call.Keys.Replace(name).Delete();
        var set = SetOf(call, name);
        members.ForEach(member => set.Put(member.Member, member.Score));
        return set.Count;
    }

    /// <returns>The members that it has removed, with their scores.</returns>
    public static Reply.List Take(Call call, byte[] name, long wanted, bool isHighest)
    {
        var set = SetOf(call, name);
        var count = (int)Math.Min(wanted, set.Count);
        var members = call.Keys.Counted(set.Range(isHighest ? set.Count - count : 0, count, isHighest)).ToList();
        members.ForEach(member => set.Remove(member.Member));
        return RepliesOf(members, withScores: true);
    }

    private static Reply ScoreOf(ScoredMembers set, byte[] member) => set.ScoreOf(member) is { } score ? new Reply.Real(score) : Reply.Nil;

    private static Reply Add(Call call, bool increments)
    {
        var words = call.Arguments.Skip(2).Select(Argument.Keyword).TakeWhile(word => word is "nx" or "xx" or "gt" or "lt" or "ch" or "incr").ToList();
        increments |= words.Contains("incr");
        var given = call.Arguments[(2 + words.Count)..];
        CheckOptions(words, given.Length, increments);
        var members = given.Chunk(2).Select(pair => new ScoredMember(pair[1], pair[0].Real())).ToList();
        var set = SetOf(call, call[1]);
        var counted = 0;
        var last = Reply.Nil;
        foreach (var (member, amount) in members)
        {
            var old = set.ScoreOf(member);
            if (words.Contains(old is null ? "xx" : "nx"))
                continue;
            var score = increments ? (old ?? 0) + amount : amount;
            if (double.IsNaN(score))
                throw new ReplyException("ERR resulting score is not a number (NaN)");
            if ((words.Contains("gt") && score <= old) || (words.Contains("lt") && score >= old))
                continue;
            last = new Reply.Real(score);
            if (score == old)
                continue;
            set.Put(member, score);
            counted += old is null || words.Contains("ch") ? 1 : 0;
        }

        return increments ? last : counted;
    }

    private static void CheckOptions(List<string> words, int arguments, bool increments)
    {
        if (arguments == 0 || arguments % 2 != 0)
            throw ReplyException.Syntax;
        if (words.Contains("nx") && words.Contains("xx"))
            throw new ReplyException("ERR XX and NX options at the same time are not compatible");
        if (words.Distinct().Count(word => word is "nx" or "gt" or "lt") > 1)
            throw new ReplyException("ERR GT, LT, and/or NX options at the same time are not compatible");
        if (increments && arguments > 2)
            throw new ReplyException("ERR INCR option supports a single increment-element pair");
    }

    private static Reply Remove(Call call)
    {
        var set = SetOf(call, call[1]);
        return call.Arguments.Skip(2).Count(member => set.Remove(member));
    }

    private static Reply.List Pop(Call call, bool isHighest)
    {
        if (call.Count > 3)
            throw ReplyException.Syntax;
        var wanted = call.Count == 3 ? call[2].Unsigned() : 1;
        var pairs = Take(call, call[1], wanted, isHighest);
        return call.Count == 3 ? pairs : new Reply.List(pairs.Items);
    }

    private static Reply.List Scores(Call call)
    {
        var set = SetOf(call, call[1]);
        return new Reply.List([.. call.Arguments.Skip(2).Select(member => ScoreOf(set, member))]);
    }

    private static Reply Rank(Call call, bool isReversed)
    {
        if (call.Count > 4)
            throw ReplyException.Arity(call[0].Keyword());
        var withScore = call.Count == 4;
        if (withScore && call[3].Keyword() != "withscore")
            throw ReplyException.Syntax;
        var set = SetOf(call, call[1]);
        if (set.ScoreOf(call[2]) is not { } score)
            return new Reply.Null(IsList: withScore);
        var rank = set.RankOf(score, call[2]);
        Reply reply = isReversed ? set.Count - 1 - rank : rank;
        return withScore ? new Reply.List([reply, new Reply.Real(score)]) : reply;
    }

    private static Reply RandomMembers(Call call)
    {
        var count = RandomRanks.CountOf(call, "withscores");
        var set = SetOf(call, call[1]);
        var members = RepliesOf(RandomRanks.Of(call, count ?? 1, set.Count).Select(rank => set.Range(rank, 1).First()), call.Count == 4);
        return count is not null ? members : members.Items is [var only] ? only : Reply.Nil;
    }
}
