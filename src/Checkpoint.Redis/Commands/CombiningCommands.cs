using System.Text;

namespace Checkpoint.Redis;

/// <summary>Unions, intersections and differences of sets and sorted sets. A member of a set has the score 1.</summary>
internal static class CombiningCommands
{
    private enum Operation
    {
        Union,
        Intersection,
        Difference,
    }

    public static KeyCommand[] All =>
    [
        new("sunion", -2, Effect.Reads, call => ListSet(call, Operation.Union)),
        new("sinter", -2, Effect.Reads, call => ListSet(call, Operation.Intersection)),
        new("sdiff", -2, Effect.Reads, call => ListSet(call, Operation.Difference)),
        new("sunionstore", -3, Effect.Writes, call => StoreSet(call, Operation.Union)),
        new("sinterstore", -3, Effect.Writes, call => StoreSet(call, Operation.Intersection)),
        new("sdiffstore", -3, Effect.Writes, call => StoreSet(call, Operation.Difference)),
        new("zunion", -3, Effect.Reads, call => CombineSorted(call, Operation.Union, stores: false)),
        new("zinter", -3, Effect.Reads, call => CombineSorted(call, Operation.Intersection, stores: false)),
        new("zdiff", -3, Effect.Reads, call => CombineSorted(call, Operation.Difference, stores: false)),
        new("zunionstore", -4, Effect.Writes, call => CombineSorted(call, Operation.Union, stores: true)),
        new("zinterstore", -4, Effect.Writes, call => CombineSorted(call, Operation.Intersection, stores: true)),
        new("zdiffstore", -4, Effect.Writes, call => CombineSorted(call, Operation.Difference, stores: true)),
        new("sintercard", -3, Effect.Reads, CountCommon),
        new("zintercard", -3, Effect.Reads, CountCommonSorted),
    ];

    private static Reply.Set ListSet(Call call, Operation operation) =>
        new Reply.Set([.. CombineSets(call, call.Arguments[1..], operation).Select(member => new Reply.Bulk(member.Member))]);

    private static Reply StoreSet(Call call, Operation operation)
    {
        var members = CombineSets(call, call.Arguments[2..], operation);
        if (members.Count == 0)
        {
            call.Keys.Delete(call[1]);
            return 0;
        }

        call.Keys.Replace(call[1]).Delete();
        var set = SetCommands.SetOf(call, call[1]);
        members.ForEach(member => set.Put(member.Member, default));
        call.Announce(call[0].Keyword());
        return set.Count;
    }

    private static List<ScoredMember> CombineSets(Call call, byte[][] names, Operation operation) =>
        Combine(call, [.. names.Select(name => new Source(SetCommands.SetOf(call, name), 1))], operation, Sum);

    private static Reply CountCommon(Call call)
    {
        var count = call[1].Positive("numkeys");
        if (count > call.Count - 2)
            throw new ReplyException("ERR Number of keys can't be greater than number of args");
        var end = 2 + (int)count;
        var limit = LimitOf(call.Arguments[end..]);
        var sources = call.Arguments[2..end].Select(name => new Source(SetCommands.SetOf(call, name), 1));
        return Common(call, BySize(sources), Sum).Take(limit).Count();
    }

    private static Reply CountCommonSorted(Call call)
    {
        var sources = SourcesOf(call, call.Arguments[1..]);
        var limit = LimitOf(call.Arguments[(2 + sources.Length)..]);
        return Common(call, BySize(sources), Sum).Take(limit).Count();
    }

    private static int LimitOf(byte[][] options)
    {
        var limit = 0L;
        foreach (var pair in options.Chunk(2))
        {
            if (pair.Length != 2 || pair[0].Keyword() != "limit")
                throw ReplyException.Syntax;
            limit = pair[1].Unsigned("ERR LIMIT can't be negative");
        }

        return limit == 0 ? int.MaxValue : int.CreateSaturating(limit);
    }

    /// <param name="rest">The arguments from the number of keys on.</param>
    private static Source[] SourcesOf(Call call, byte[][] rest)
    {
        var count = rest[0].Integer();
        if (count < 1)
            throw new ReplyException($"ERR at least 1 input key is needed for '{call[0].Keyword()}' command");
        if (count >= rest.Length)
            throw ReplyException.Syntax;
        return [.. rest[1..((int)count + 1)].Select(name => new Source(SetOrSortedSet(call, name), 1))];
    }

    private static Reply CombineSorted(Call call, Operation operation, bool stores)
    {
        var rest = call.Arguments[(stores ? 2 : 1)..];
        var sources = SourcesOf(call, rest);
        var (aggregate, withScores) = ReadOptions(new(rest.Skip(sources.Length + 1)), sources, operation, stores);
        var members = Combine(call, sources, operation, aggregate);
        if (stores)
            return SortedSetCommands.Store(call, members);
        members.Sort((left, right) => left.Score != right.Score ? left.Score.CompareTo(right.Score) : left.Member.Span.SequenceCompareTo(right.Member.Span));
        return SortedSetCommands.RepliesOf(members, withScores);
    }

    private static CollectionValue SetOrSortedSet(Call call, byte[] name) =>
        call.Keys.Find(name).Type == KeyType.Set ? SetCommands.SetOf(call, name) : SortedSetCommands.SetOf(call, name);

    /// <param name="sources">They get their weights.</param>
    private static (Func<double, double, double> Aggregate, bool WithScores) ReadOptions(
        Queue<byte[]> words, Source[] sources, Operation operation, bool stores)
    {
        Func<double, double, double> aggregate = Sum;
        var withScores = false;
        while (words.Count > 0)
        {
            switch (words.Dequeue().Keyword())
            {
                case "weights" when operation != Operation.Difference && words.Count >= sources.Length:
                    for (var index = 0; index < sources.Length; index++)
                        sources[index] = sources[index] with { Weight = words.Dequeue().Real("ERR weight value is not a float") };
                    break;
                case "aggregate" when operation != Operation.Difference && words.Count > 0:
                    aggregate = words.Dequeue().Keyword() switch { "sum" => Sum, "min" => Least, "max" => Greatest, _ => throw ReplyException.Syntax };
                    break;
                case "withscores" when !stores:
                    withScores = true;
                    break;
                default:
                    throw ReplyException.Syntax;
            }
        }

        return (aggregate, withScores);
    }

    private static List<ScoredMember> Combine(Call call, Source[] sources, Operation operation, Func<double, double, double> aggregate)
    {
        if (operation == Operation.Difference)
            return [.. sources[0].Members(call).Where(member => sources.Skip(1).All(other => other.ScoreOf(call, member.Member) is null))];
        if (operation == Operation.Intersection)
            return [.. Common(call, BySize(sources), aggregate)];
        return
        [
            .. BySize(sources).SelectMany(source => source.Members(call))
                .GroupBy(member => Encoding.Latin1.GetString(member.Member.Span))
                .Select(same => same.Aggregate((all, next) => all with { Score = aggregate(all.Score, next.Score) })),
        ];
    }

    /// <summary>A sum depends on the order of its terms, and Redis begins with the smallest set.</summary>
    private static List<Source> BySize(IEnumerable<Source> sources) => [.. sources.OrderBy(source => source.Elements.Count)];

    private static IEnumerable<ScoredMember> Common(Call call, List<Source> bySize, Func<double, double, double> aggregate)
    {
        foreach (var (member, first) in bySize[0].Members(call))
        {
            var scores = bySize.Skip(1).Select(source => source.ScoreOf(call, member)).TakeWhile(score => score is not null).ToList();
            if (scores.Count == bySize.Count - 1)
                yield return new(member, scores.Select(score => score!.Value).Aggregate(first, aggregate));
        }
    }

    private static double Sum(double left, double right) => NumberOf(left + right);

    private static double Least(double left, double right) => right < left ? right : left;

    private static double Greatest(double left, double right) => right > left ? right : left;

    /// <summary>Redis takes 0 where infinities leave no number.</summary>
    private static double NumberOf(double value) => double.IsNaN(value) ? 0 : value;

    private sealed record Source(CollectionValue Elements, double Weight)
    {
        public IEnumerable<ScoredMember> Members(Call call) => call.Keys.Counted(Elements is ScoredMembers sorted
            ? sorted.Range(0, sorted.Count).Select(member => member with { Score = NumberOf(member.Score * Weight) })
            : ((FieldMap)Elements).All.Select(entry => new ScoredMember(entry.Key, Weight)));

        /// <summary>It is NaN if the weight has made no number of it, which each way to aggregate treats as Redis does.</summary>
        public double? ScoreOf(Call call, ReadOnlyMemory<byte> member)
        {
            call.Keys.Charge(RequestParser.ArgumentOverhead);
            var score = Elements is ScoredMembers sorted ? sorted.ScoreOf(member) : ((FieldMap)Elements).Get(member) is null ? null : 1;
            return score * Weight;
        }
    }
}
