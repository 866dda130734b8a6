namespace Checkpoint.Redis;

/// <summary>The patterns of KEYS, SCAN and PSUBSCRIBE.</summary>
internal static class Glob
{
    public const int PatternMaxBytes = 1024;

    /// <summary>Bytes of the pattern that a match may read again, for each byte of pattern and text.</summary>
    private const int BacktrackingMax = 64;

    /// <param name="what">What the error calls it.</param>
    public static byte[] Checked(byte[] pattern, string what = "pattern") =>
        pattern.Length <= PatternMaxBytes ? pattern : throw ReplyException.Refusal($"a {what} may have {PatternMaxBytes} bytes");

    public static bool Matches(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> text)
    {
        var (at, afterStar, starEnd) = (0, -1, 0);
        var budget = BacktrackingMax * (pattern.Length + text.Length);
        for (var index = 0; index < text.Length;)
        {
            if (at < pattern.Length && pattern[at] == '*')
                (afterStar, starEnd) = (++at, index);
            else if (at < pattern.Length && Takes(pattern, ref at, text[index]))
                index++;
            else if (afterStar < 0)
                return false;
            else if ((budget -= at - afterStar) >= 0)
                (at, index) = (afterStar, ++starEnd);
            else
                throw ReplyException.Refusal("the pattern needs too much backtracking");
        }

        return !pattern[at..].ContainsAnyExcept((byte)'*');
    }

    /// <summary>Whether the pattern matches some text that is longer than this beginning.</summary>
    public static bool MatchesBeginning(ReadOnlySpan<byte> pattern, ReadOnlySpan<byte> beginning)
    {
        var at = 0;
        foreach (var value in beginning)
        {
            if (at == pattern.Length || pattern[at] == '*')
                break;
            var isTaken = Takes(pattern, ref at, value);
            if (!isTaken)
                return false;
        }

        return at < pattern.Length;
    }

    /// <summary>Consumes one element of the pattern.</summary>
    private static bool Takes(ReadOnlySpan<byte> pattern, ref int at, byte value) => pattern[at++] switch
    {
        (byte)'?' => true,
        (byte)'[' => IsInSet(pattern, ref at, value),
        (byte)'\\' when at < pattern.Length => pattern[at++] == value,
        var literal => literal == value,
    };

    private static bool IsInSet(ReadOnlySpan<byte> pattern, ref int at, byte value)
    {
        var (isNegated, isFound) = (pattern[at..] is [(byte)'^', ..], false);
        for (at += isNegated ? 1 : 0; at < pattern.Length && pattern[at] != ']';)
        {
            var (first, last, length) = pattern[at..] switch
            {
                [(byte)'\\', var escaped, ..] => (escaped, escaped, 2),
                [var from, (byte)'-', var to, ..] => (Math.Min(from, to), Math.Max(from, to), 3),
                _ => (pattern[at], pattern[at], 1),
            };
            isFound |= value >= first && value <= last;
            at += length;
        }

        at = Math.Min(at + 1, pattern.Length);
        return isFound != isNegated;
    }
}
