namespace Checkpoint.Redis;

/// <summary>A request as people and health checks type it: words on one line, which may be quoted.</summary>
internal static class InlineRequest
{
    /// <exception cref="WireFormatException">A quote is not closed at the end of a word.</exception>
    public static List<byte[]> Split(ReadOnlySpan<byte> line)
    {
        List<byte[]> words = [];
        while (!(line = line.TrimStart(" \t"u8)).IsEmpty)
        {
            var end = line.IndexOfAny(" \t\"'"u8) is >= 0 and var found ? found : line.Length;
            List<byte> word = [.. line[..end]];
            line = line[end..] is [(byte)'"' or (byte)'\'', .. var quoted] ? Unquote(quoted, line[end], word) : line[end..];
            words.Add([.. word]);
        }

        return words;
    }

    /// <returns>What follows the closing quote.</returns>
    private static ReadOnlySpan<byte> Unquote(ReadOnlySpan<byte> text, byte quote, List<byte> word)
    {
        while (!text.IsEmpty && text[0] != quote)
        {
            var (value, length) = text switch
            {
                [(byte)'\\', (byte)'x', var high, var low, ..] when quote == '"' && IsHex(high) && IsHex(low) =>
                    (Convert.FromHexString(text[2..4])[0], 4),
                [(byte)'\\', var next, ..] when quote == '"' || next == quote =>
                    ("nrtba"u8.IndexOf(next) is >= 0 and var known ? "\n\r\t\b\a"u8[known] : next, 2),
                _ => (text[0], 1),
            };
            word.Add(value);
            text = text[length..];
        }

        return text is [_] or [_, (byte)' ' or (byte)'\t', ..] ? text[1..] : throw new WireFormatException("unbalanced quotes in request");
    }

    private static bool IsHex(byte digit) => char.IsAsciiHexDigit((char)digit);
}
