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

    /// <summary>Replaces the command's first key, of whatever type, by a sorted set.</summary>
    /// <returns>The number of members.</returns>
    public static int Store(Call call, List<ScoredMember> members)
    {
        if (members.Count == 0)
        {
            call.Keys.Delete(call[1]);
            return 0;
        }

        call.Keys.Replace(call[1]).Delete();
        var set = SetOf(call, call[1]);
        members.ForEach(member => set.Put(member.Member, member.Score));
        call.Announce(call[0].Keyword());
        return set.Count;
    }

    /// <returns>The members that it has removed, with their scores.</returns>
    public static Reply.List Take(Call call, byte[] name, long wanted, bool isHighest)
    {
        var set = SetOf(call, name);
        var count = (int)Math.Min(wanted, set.Count);
        var members = call.Keys.Counted(set.Range(isHighest ? set.Count - count : 0, count, isHighest)).ToList();
        members.ForEach(member => set.Remove(member.Member));
        if (count > 0)
            call.Keys.Announce(name, isHighest ? "zpopmax" : "zpopmin");
        return RepliesOf(members, withScores: true);
    }

    private static Reply ScoreOf(ScoredMembers set, byte[] member) => set.ScoreOf(member) is { } score ? new Reply.Real(score) : Reply.Nil;

    private static Reply Add(Call call, bool increments)
    {
        var options = AddOptions.Parse(call.Arguments, increments);
        var members = call.Arguments.Skip(options.End).Chunk(2).Select(pair => new ScoredMember(pair[1], pair[0].Real())).ToList();
        var set = SetOf(call, call[1]);
        var counted = 0;
        var changed = 0;
        var last = Reply.Nil;
        foreach (var (member, amount) in members)
        {
            var old = set.ScoreOf(member);
            if (old is null ? options.OnlyExisting : options.OnlyNew)
                continue;
            var score = options.Increments ? (old ?? 0) + amount : amount;
            if (double.IsNaN(score))
                throw new ReplyException("ERR resulting score is not a number (NaN)");
            if ((options.OnlyGreater && score <= old) || (options.OnlyLess && score >= old))
                continue;
            last = new Reply.Real(score);
            if (score == old)
                continue;
            set.Put(member, score);
            changed++;
            counted += old is null || options.CountsChanged ? 1 : 0;
        }

        call.AnnounceIfAny(options.Increments ? "zincr" : "zadd", changed);
        return options.Increments ? last : counted;
    }

    private static Reply Remove(Call call)
    {
        var set = SetOf(call, call[1]);
        var before = set.Count;
        foreach (var member in call.Arguments.Skip(2))
            set.Remove(member);
        return call.AnnounceIfAny("zrem", before - set.Count);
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

    /// <summary>The options of ZADD.</summary>
    /// <param name="End">The index of the first argument behind them.</param>
    private readonly record struct AddOptions(
        int End, bool OnlyNew, bool OnlyExisting, bool OnlyGreater, bool OnlyLess, bool CountsChanged, bool Increments)
    {
        public static AddOptions Parse(byte[][] arguments, bool increments)
        {
            var words = arguments.Skip(2).Select(Argument.Keyword).TakeWhile(IsOption).ToList();
            var options = new AddOptions(
                End: 2 + words.Count,
                OnlyNew: words.Contains("nx"),
                OnlyExisting: words.Contains("xx"),
                OnlyGreater: words.Contains("gt"),
                OnlyLess: words.Contains("lt"),
                CountsChanged: words.Contains("ch"),
                Increments: increments || words.Contains("incr"));
            options.Check(arguments.Length - options.End);
            return options;
        }

        private static bool IsOption(string word) => word is "nx" or "xx" or "gt" or "lt" or "ch" or "incr";

        private void Check(int argumentsLeft)
        {
            if (argumentsLeft == 0 || argumentsLeft % 2 != 0)
                throw ReplyException.Syntax;
            if (OnlyNew && OnlyExisting)
                throw new ReplyException("ERR XX and NX options at the same time are not compatible");
            if ((OnlyGreater && OnlyLess) || (OnlyNew && (OnlyGreater || OnlyLess)))
                throw new ReplyException("ERR GT, LT, and/or NX options at the same time are not compatible");
            if (Increments && argumentsLeft > 2)
                throw new ReplyException("ERR INCR option supports a single increment-element pair");
        }
    }
}
