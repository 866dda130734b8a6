namespace Checkpoint.Redis;

/// <summary>The items of a Lua 5.1 pattern that match one byte, such as <c>a</c>, <c>.</c>, <c>%d</c> and <c>[^a-z]</c>.</summary>
internal static class PatternClass
{
    /// <summary>The item with which the pattern begins.</summary>
    /// <exception cref="PatternException">It is incomplete.</exception>
    public static ReadOnlySpan<byte> At(ReadOnlySpan<byte> pattern) => pattern switch
    {
        [(byte)'%'] => throw new PatternException("malformed pattern (ends with '%')"),
        [(byte)'%', ..] => pattern[..2],
        [(byte)'[', ..] => SetAt(pattern),
        _ => pattern[..1],
    };

    /// <summary>The set that follows <c>%f</c>.</summary>
    public static ReadOnlySpan<byte> FrontierAt(ReadOnlySpan<byte> pattern) =>
        pattern is [(byte)'[', ..] ? SetAt(pattern) : throw new PatternException("missing '[' after '%f' in pattern");

    public static bool Contains(ReadOnlySpan<byte> item, byte value) => item switch
    {
        [(byte)'.'] => true,
        [var literal] => literal == value,
        [(byte)'%', var name] => IsInClass(name, value),
        [_, (byte)'^', ..] => !IsInSet(item[2..], value),
        _ => IsInSet(item[1..], value),
    };

    private static ReadOnlySpan<byte> SetAt(ReadOnlySpan<byte> pattern)
    {
        var end = pattern is [_, (byte)'^', ..] ? 2 : 1;

        // The first member is skipped unseen, because it may be a closing bracket.
        while (end < pattern.Length)
        {
            end += pattern[end] == '%' ? 2 : 1;
            if (end < pattern.Length && pattern[end] == ']')
                return pattern[..(end + 1)];
        }

        throw new PatternException("malformed pattern (missing ']')");
    }

    /// <param name="members">With the closing bracket.</param>
    private static bool IsInSet(ReadOnlySpan<byte> members, byte value)
    {
        while (members.Length > 1)
        {
            var (isMember, length) = members switch
            {
                [(byte)'%', var name, ..] => (IsInClass(name, value), 2),
                [var first, (byte)'-', var last, _, ..] => (first <= value && value <= last, 3),
                _ => (members[0] == value, 1),
            };
            if (isMember)
                return true;
            members = members[length..];
        }

        return false;
    }

    /// <summary>A capital letter names the complement of its class. Any other name stands for itself.</summary>
    private static bool IsInClass(byte name, byte value)
    {
        var character = (char)value;
        var isComplement = char.IsAsciiLetterUpper((char)name);
        bool? isMember = (isComplement ? char.ToLowerInvariant((char)name) : (char)name) switch
        {
            'a' => char.IsAsciiLetter(character),
            'c' => character is < ' ' or '\x7f',
            'd' => char.IsAsciiDigit(character),
            'l' => char.IsAsciiLetterLower(character),
            'p' => character is >= '!' and <= '~' && !char.IsAsciiLetterOrDigit(character),
            's' => character is ' ' or (>= '\t' and <= '\r'),
            'u' => char.IsAsciiLetterUpper(character),
            'w' => char.IsAsciiLetterOrDigit(character),
            'x' => char.IsAsciiHexDigit(character),
            'z' => character == '\0',
            _ => null,
        };
        return isMember is null ? name == value : isMember != isComplement;
    }
}
