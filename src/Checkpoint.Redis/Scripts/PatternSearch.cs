namespace Checkpoint.Redis;

/// <summary>The one search on which patterns.lua builds find, match, gmatch and gsub.</summary>
internal static class PatternSearch
{
    /// <param name="position">Where the search begins. Positions count from 1, as in Lua.</param>
    /// <param name="caller">The name of the calling function, or "plain".</param>
    /// <returns>The first and last position of the match and of each capture; nil for no match; or the text of an error.</returns>
    public static Reply Run(
        ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern, int position, ReadOnlySpan<byte> caller, Action<double> spend)
    {
        spend(pattern.Length / 100.0); // The checks below read the whole pattern.
        var isPlain = caller.SequenceEqual("plain"u8) || (caller.SequenceEqual("find"u8) && PatternMatcher.IsPlain(pattern));
        var isAnchored = !isPlain && !caller.SequenceEqual("gmatch"u8) && pattern is [(byte)'^', ..];
        if (!isPlain)
            pattern = PatternMatcher.UpToZero(isAnchored ? pattern[1..] : pattern);

        var start = Math.Clamp(position - 1, 0, text.Length);
        var matcher = new PatternMatcher(text, pattern, spend);
        try
        {
            if (matcher.Find(start, isAnchored ? start : text.Length, isPlain) is not { } match)
                return Reply.Nil;
            List<Reply> results = [match.Start.Value + 1, match.End.Value];
            foreach (var capture in matcher.Captures)
                results.AddRange(PositionsOf(capture));
            return new Reply.Several(results);
        }
        catch (PatternException malformed)
        {
            return malformed.Message;
        }
    }

    /// <summary>Lua copies the text itself, so that its memory limit applies.</summary>
    private static Reply[] PositionsOf(Capture capture) => capture.Kind switch
    {
        CaptureKind.Position => [capture.Start + 1, Reply.Nil],
        CaptureKind.Text => [capture.Start + 1, capture.End],
        _ => throw new PatternException("unfinished capture"),
    };
}
