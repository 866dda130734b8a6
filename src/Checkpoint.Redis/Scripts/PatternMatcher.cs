using System.Buffers;

namespace Checkpoint.Redis;

/// <summary>
/// Searches one text for one pattern of Lua 5.1, by backtracking. Lua's own matcher cannot be interrupted, and that of 5.4 has other
/// rules. This one reports its work, so that a limit can stop it.
/// </summary>
/// <param name="spend">Takes the work in instructions, and throws if the script has no more.</param>
internal ref struct PatternMatcher(ReadOnlySpan<byte> text, ReadOnlySpan<byte> pattern, Action<double> spend)
{
    private const int NoMatch = -1;
    private const int CapturesMax = 32;

    /// <summary>Each repetition and capture of the pattern takes one or two frames of the thread's stack.</summary>
    private const int DepthMax = 500;

    private const int StepsPerInstruction = 10;
    private const int StepsPerReport = 10_000;

    private static readonly SearchValues<byte> Specials = SearchValues.Create("^$*+?.([%-"u8);

    private readonly ReadOnlySpan<byte> _text = text;
    private readonly ReadOnlySpan<byte> _pattern = pattern;
    private readonly List<Capture> _captures = [];
    private long _steps;
    private int _depth;

    /// <summary>Of the last match.</summary>
    public readonly IReadOnlyList<Capture> Captures => _captures;

    /// <summary>Lua 5.1 ends a pattern at its first zero byte.</summary>
    public static ReadOnlySpan<byte> UpToZero(ReadOnlySpan<byte> pattern) =>
        pattern.IndexOf((byte)0) is >= 0 and var end ? pattern[..end] : pattern;

    public static bool IsPlain(ReadOnlySpan<byte> pattern) => !UpToZero(pattern).ContainsAny(Specials);

    /// <summary>The first match that begins between the two positions, both included.</summary>
    /// <exception cref="PatternException">The pattern is malformed.</exception>
    public Range? Find(int firstStart, int lastStart, bool isPlain)
    {
        Range? found = null;
        for (var start = firstStart; start <= lastStart && found is null; start++)
        {
            var end = isPlain ? MatchLiteral(start, _pattern) : Match(start, 0);
            if (end != NoMatch)
                found = start..end;
        }

        Report();
        return found;
    }

    /// <returns>Where the match of the rest of the pattern ends in the text.</returns>
    private int Match(int at, int item)
    {
        if (_depth == DepthMax)
            throw new PatternException("pattern too complex");
        _depth++;
        var end = MatchItems(at, item);
        _depth--;
        return end;
    }

    private int MatchItems(int at, int item)
    {
        while (at != NoMatch)
        {
            Count(1);
            switch (_pattern[item..])
            {
                case []:
                    return at;
                case [(byte)'$']:
                    return at == _text.Length ? at : NoMatch;
                case [(byte)'(', (byte)')', ..]:
                    return OpenCapture(new(at, at, CaptureKind.Position), item + 2);
                case [(byte)'(', ..]:
                    return OpenCapture(new(at, at, CaptureKind.Open), item + 1);
                case [(byte)')', ..]:
                    return CloseCapture(at, item + 1);
                case [(byte)'%', (byte)'b', var open, var close, ..]:
                    at = MatchBalanced(at, open, close);
                    item += 4;
                    break;
                case [(byte)'%', (byte)'b', ..]:
                    throw new PatternException("unbalanced pattern");
                case [(byte)'%', (byte)'f', ..]:
                    var set = PatternClass.FrontierAt(_pattern[(item + 2)..]);
                    at = IsFrontier(at, set) ? at : NoMatch;
                    item += 2 + set.Length;
                    break;
                case [(byte)'%', >= (byte)'0' and <= (byte)'9' and var digit, ..]:
                    at = MatchCaptured(at, digit - '1');
                    item += 2;
                    break;
                default:
                    var single = PatternClass.At(_pattern[item..]);
                    item += single.Length;
                    if (_pattern[item..] is [(byte)'*' or (byte)'+' or (byte)'?' or (byte)'-', ..])
                        return MatchRepeated(at, single, _pattern[item], item + 1);
                    at = Takes(at, single) ? at + 1 : NoMatch;
                    break;
            }
        }

        return NoMatch;
    }

    private int MatchRepeated(int at, ReadOnlySpan<byte> single, byte quantifier, int rest) => quantifier switch
    {
        (byte)'-' => MatchShortest(at, single, rest),
        (byte)'?' => MatchLongest(at, single, 0, 1, rest),
        (byte)'+' => MatchLongest(at, single, 1, int.MaxValue, rest),
        _ => MatchLongest(at, single, 0, int.MaxValue, rest),
    };

    private int MatchLongest(int at, ReadOnlySpan<byte> single, int fewest, int most, int rest)
    {
        var count = 0;
        while (count < most && Takes(at + count, single))
            count++;
        var end = NoMatch;
        for (; count >= fewest && end == NoMatch; count--)
            end = Match(at + count, rest);
        return end;
    }

    private int MatchShortest(int at, ReadOnlySpan<byte> single, int rest)
    {
        var end = Match(at, rest);
        while (end == NoMatch && Takes(at, single))
        {
            at++;
            end = Match(at, rest);
        }

        return end;
    }

    private int OpenCapture(Capture capture, int rest)
    {
        if (_captures.Count == CapturesMax)
            throw new PatternException("too many captures");
        _captures.Add(capture);
        var end = Match(capture.Start, rest);
        if (end == NoMatch)
            _captures.RemoveAt(_captures.Count - 1);
        return end;
    }

    private int CloseCapture(int at, int rest)
    {
        var index = _captures.FindLastIndex(static capture => capture.Kind == CaptureKind.Open);
        if (index < 0)
            throw new PatternException("invalid pattern capture");
        var open = _captures[index];
        _captures[index] = new(open.Start, at, CaptureKind.Text);
        var end = Match(at, rest);
        if (end == NoMatch)
            _captures[index] = open;
        return end;
    }

    private int MatchCaptured(int at, int index)
    {
        if (index < 0 || index >= _captures.Count || _captures[index].Kind == CaptureKind.Open)
            throw new PatternException("invalid capture index");
        var capture = _captures[index];
        return capture.Kind == CaptureKind.Text ? MatchLiteral(at, _text[capture.Start..capture.End]) : NoMatch;
    }

    private int MatchLiteral(int at, ReadOnlySpan<byte> literal)
    {
        var equal = _text[at..].CommonPrefixLength(literal);
        Count(1 + (equal / 16)); // The comparison takes many bytes at a time.
        return equal == literal.Length ? at + equal : NoMatch;
    }

    private int MatchBalanced(int at, byte open, byte close)
    {
        if (at == _text.Length || _text[at] != open)
            return NoMatch;
        var unclosed = 1;
        for (at++; at < _text.Length && unclosed > 0; at++)
        {
            Count(1);
            if (_text[at] == close)
                unclosed--;
            else if (_text[at] == open)
                unclosed++;
        }

        return unclosed == 0 ? at : NoMatch;
    }

    /// <summary>The text counts as having a zero byte at each end.</summary>
    private bool IsFrontier(int at, ReadOnlySpan<byte> set)
    {
        Count(set.Length);
        var before = at > 0 ? _text[at - 1] : (byte)0;
        var after = at < _text.Length ? _text[at] : (byte)0;
        return !PatternClass.Contains(set, before) && PatternClass.Contains(set, after);
    }

    private bool Takes(int at, ReadOnlySpan<byte> single)
    {
        Count(single.Length);
        return at < _text.Length && PatternClass.Contains(single, _text[at]);
    }

    private void Count(int steps)
    {
        _steps += steps;
        if (_steps >= StepsPerReport)
            Report();
    }

    private void Report()
    {
        spend((double)_steps / StepsPerInstruction);
        _steps = 0;
    }
}

internal enum CaptureKind
{
    /// <summary>Its closing parenthesis is not reached yet.</summary>
    Open,
    Text,

    /// <summary>An empty pair of parentheses, which captures its position.</summary>
    Position,
}

internal readonly record struct Capture(int Start, int End, CaptureKind Kind);

/// <summary>It becomes a Lua error, which a script can catch.</summary>
internal sealed class PatternException(string message) : Exception(message);
