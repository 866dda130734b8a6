namespace Checkpoint.Redis;

/// <summary>The choices of SPOP, SRANDMEMBER, HRANDFIELD and ZRANDMEMBER.</summary>
internal static class RandomRanks
{
    /// <param name="count">If it is negative, that many ranks are drawn, and may repeat. Otherwise they differ.</param>
    public static IEnumerable<int> Of(Call call, long count, int size)
    {
        if (size == 0)
            return [];
        if (count >= size)
            return call.Keys.Counted(Enumerable.Range(0, size));
        var random = call.Keys.Current.Random;
        if (count < 0)
            return call.Keys.Counted(Enumerable.Range(0, -int.CreateSaturating(Math.Max(count, -int.MaxValue))).Select(_ => random.Next(size)));

        // Floyd's algorithm draws once for each rank.
        HashSet<int> ranks = [];
        foreach (var highest in call.Keys.Counted(Enumerable.Range(size - (int)count, (int)count)))
        {
            var drawn = random.Next(highest + 1);
            ranks.Add(ranks.Contains(drawn) ? highest : drawn);
        }

        return ranks;
    }

    /// <summary>Reads "count [WORD]" behind the key.</summary>
    /// <param name="word">It asks for pairs; null if the command has none.</param>
    /// <returns>Null without a count.</returns>
    public static long? CountOf(Call call, string? word)
    {
        if (call.Count == 2)
            return null;
        if (word is null && call.Count > 3)
            throw ReplyException.Syntax;
        var count = call[2].Negatable();
        if (call.Count > 4 || (call.Count == 4 && call[3].Keyword() != word))
            throw ReplyException.Syntax;
        return call.Count == 4 && Math.Abs(count) > long.MaxValue / 2 ? throw new ReplyException("ERR value is out of range") : count;
    }
}
