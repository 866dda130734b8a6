namespace Checkpoint.Redis;

/// <summary>The commands of sorted sets that take a range of ranks, scores or names.</summary>
internal static class SortedRangeCommands
{
    /// <summary>So many removals take a command off the event loop. More must not count against its limit, since they are not read.</summary>
    private const int ChargedRemovalsMax = LoopLimits.BytesMax / RequestParser.ArgumentOverhead;

    /// <summary>Finds a range in a set.</summary>
    private delegate (int First, int Count) Finder(ScoredMembers set);

    private enum By
    {
        Rank,
        Score,
        Name,
    }

    public static KeyCommand[] All =>
    [
        new("zrange", -4, Effect.Reads, call => Range(call, new(null, null))),
        new("zrevrange", -4, Effect.Reads, call => Range(call, new(By.Rank, true))),
        new("zrangebyscore", -4, Effect.Reads, call => Range(call, new(By.Score, false))),
        new("zrevrangebyscore", -4, Effect.Reads, call => Range(call, new(By.Score, true))),
        new("zrangebylex", -4, Effect.Reads, call => Range(call, new(By.Name, false))),
        new("zrevrangebylex", -4, Effect.Reads, call => Range(call, new(By.Name, true))),
        new("zrangestore", -5, Effect.Writes, Store),
        new("zcount", 4, Effect.Reads, call => Count(call, By.Score)),
        new("zlexcount", 4, Effect.Reads, call => Count(call, By.Name)),
        new("zremrangebyrank", 4, Effect.Writes, call => Remove(call, By.Rank)),
        new("zremrangebyscore", 4, Effect.Writes, call => Remove(call, By.Score)),
        new("zremrangebylex", 4, Effect.Writes, call => Remove(call, By.Name)),
    ];

    private static Reply.List Range(Call call, Options fixedOptions)
    {
        var options = fixedOptions.With(call.Arguments[4..], takesScores: true);
        return SortedSetCommands.RepliesOf(Select(call, call.Arguments[1..4], options), options.WithScores);
    }

    private static Reply Store(Call call)
    {
        var options = new Options(null, null).With(call.Arguments[5..], takesScores: false);
        return SortedSetCommands.Store(call, [.. Select(call, call.Arguments[2..5], options)]);
    }

    private static Reply Count(Call call, By by)
    {
        var find = FinderOf(by, call[2], call[3]);
        return find(SortedSetCommands.SetOf(call, call[1])).Count;
    }

    private static Reply Remove(Call call, By by)
    {
        var find = FinderOf(by, call[2], call[3]);
        var set = SortedSetCommands.SetOf(call, call[1]);
        var (first, count) = find(set);
        call.Keys.Charge((long)Math.Min(count, ChargedRemovalsMax) * RequestParser.ArgumentOverhead);
        set.RemoveRange(first, count);
        return call.AnnounceIfAny(call[0].Keyword(), count);
    }

    /// <param name="arguments">The key and the two ends.</param>
    private static IEnumerable<ScoredMember> Select(Call call, byte[][] arguments, Options options)
    {
        var by = options.By ?? By.Rank;
        var isReversed = options.IsReversed == true;
        var find = isReversed && by != By.Rank ? FinderOf(by, arguments[2], arguments[1]) : FinderOf(by, arguments[1], arguments[2]);
        var set = SortedSetCommands.SetOf(call, arguments[0]);
        var (first, count) = find(set);
        if (by == By.Rank)
            return call.Keys.Counted(set.Range(isReversed ? set.Count - first - count : first, count, isReversed));
        var skipped = options.Offset < 0 ? count : (int)Math.Min(options.Offset, count);
        var taken = (int)Math.Min(options.Limit < 0 ? count : options.Limit, count - skipped);
        return call.Keys.Counted(set.Range(isReversed ? first + count - skipped - taken : first + skipped, taken, isReversed));
    }

    /// <summary>It reads the ends at once, because Redis reports their errors before that of a wrong type.</summary>
    private static Finder FinderOf(By by, byte[] low, byte[] high)
    {
        if (by == By.Rank)
        {
            var start = low.Integer();
            var end = high.Integer();
            return set => Argument.Span(start, end, set.Count);
        }

        var firstOf = by == By.Score ? ScoreBound(low, isUpper: false) : NameBound(low, isUpper: false);
        var endOf = by == By.Score ? ScoreBound(high, isUpper: true) : NameBound(high, isUpper: true);
        return set =>
        {
            var first = firstOf(set);
            return (first, Math.Max(0, endOf(set) - first));
        };
    }

    /// <returns>What finds the number of members before that end of the range.</returns>
    private static Func<ScoredMembers, int> ScoreBound(byte[] bound, bool isUpper)
    {
        var isOpen = bound is [(byte)'(', ..];
        var score = ((ReadOnlySpan<byte>)bound)[(isOpen ? 1 : 0)..].Bound();
        return isOpen == isUpper ? set => set.RankOf(score, []) : set => set.CountUpTo(score);
    }

    /// <inheritdoc cref="ScoreBound" path="/returns"/>
    private static Func<ScoredMembers, int> NameBound(byte[] bound, bool isUpper)
    {
        if (bound is [(byte)'-' or (byte)'+'])
            return set => bound[0] == '-' ? 0 : set.Count;
        if (bound is not [(byte)'(' or (byte)'[', .. var name])
            throw new ReplyException("ERR min or max not valid string range item");

        // No name lies between a name and the same one with a zero byte appended.
        var isOpen = bound[0] == '(';
        byte[] limit = isOpen == isUpper ? name : [.. name, 0];
        return set => set.CountBeforeName(limit);
    }

    /// <summary>What is null is left to the command's options.</summary>
    private sealed record Options(By? By, bool? IsReversed, bool WithScores = false, long Offset = 0, long Limit = -1)
    {
        public Options With(byte[][] words, bool takesScores)
        {
            var options = this;
            for (var index = 0; index < words.Length; index++)
            {
                var word = words[index].Keyword();
                options = word switch
                {
                    "withscores" when takesScores => options with { WithScores = true },
                    "limit" when index + 2 < words.Length => options with { Offset = words[index + 1].Integer(), Limit = words[index + 2].Integer() },
                    "rev" when options.IsReversed is null => options with { IsReversed = true },
                    "byscore" when options.By is null => options with { By = SortedRangeCommands.By.Score },
                    "bylex" when options.By is null => options with { By = SortedRangeCommands.By.Name },
                    _ => throw ReplyException.Syntax,
                };
                index += word == "limit" ? 2 : 0;
            }

            if (options.Limit != -1 && options.By is null or SortedRangeCommands.By.Rank)
                throw new ReplyException("ERR syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
            return options is { WithScores: true, By: SortedRangeCommands.By.Name }
                ? throw new ReplyException("ERR syntax error, WITHSCORES not supported in combination with BYLEX")
                : options;
        }
    }
}
