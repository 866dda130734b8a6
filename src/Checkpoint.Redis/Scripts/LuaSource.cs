using System.Buffers;

namespace Checkpoint.Redis;

/// <summary>
/// Translates Lua 5.1 into Lua 5.4 with the same meaning, token by token. Line numbers stay, and so does whatever is malformed, which
/// the compiler then reports.
/// </summary>
internal ref struct LuaSource(ReadOnlySpan<byte> source)
{
    private static readonly SearchValues<byte> WordBytes =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_"u8);

    private static readonly SearchValues<byte> Escapes = SearchValues.Create("abfnrtv\\\"'\r\n0123456789"u8);
    private static readonly SearchValues<byte> DigitsAndDot = SearchValues.Create("0123456789."u8);

    private readonly List<byte> _result = new(source.Length);
    private ReadOnlySpan<byte> _rest = source;

    public static byte[] Translate(ReadOnlySpan<byte> source)
    {
        var translation = new LuaSource(source);
        while (!translation._rest.IsEmpty)
            translation.TakeToken();
        return [.. translation._result];
    }

    /// <returns>The length of the long string with which the text begins, or 0.</returns>
    private static int LongStringLength(ReadOnlySpan<byte> text)
    {
        var level = text is [(byte)'[', .. var inside] ? inside.IndexOfAnyExcept((byte)'=') : -1;
        if (level < 0 || text[level + 1] != '[')
            return 0;
        byte[] closing = [(byte)']', .. text.Slice(1, level), (byte)']'];
        var end = text.IndexOf(closing);
        return end < 0 ? text.Length : end + closing.Length;
    }

    private void TakeToken()
    {
        switch (_rest)
        {
            case [(byte)'-', (byte)'-', ..]:
                Copy(2);
                var longComment = LongStringLength(_rest);
                Copy(longComment > 0 ? longComment : _rest.IndexOfAny("\r\n"u8));
                break;
            case [(byte)'[', ..]:
                Copy(Math.Max(1, LongStringLength(_rest)));
                break;
            case [(byte)'"' or (byte)'\'', ..]:
                TakeString();
                break;
            case [(byte)'.', (byte)'.', (byte)'.', ..]:
                Copy(3);
                break;
            case [(byte)'.', (byte)'.', ..]:
                // Lua 5.4 would turn 'k' .. 10/2 into "k5.0". The operand __join of library.lua converts as 5.1 does.
                Copy(2);
                _result.AddRange(" __join .. "u8);
                break;
            case [(byte)'%', ..]:
                // Lua 5.4 has another remainder for fractions and large numbers. The operand __join computes that of 5.1.
                Copy(1);
                _result.AddRange(" __join ^ "u8);
                break;
            case [>= (byte)'0' and <= (byte)'9', ..] or [(byte)'.', >= (byte)'0' and <= (byte)'9', ..]:
                TakeNumber();
                break;
            default:
                Copy(WordBytes.Contains(_rest[0]) ? _rest.IndexOfAnyExcept(WordBytes) : 1);
                break;
        }
    }

    /// <summary>Lua 5.1 drops the backslash of an escape that it does not know, which includes \x, \z and \u.</summary>
    private void TakeString()
    {
        var quote = _rest[0];
        Copy(1);
        while (!_rest.IsEmpty && _rest[0] != quote)
        {
            if (_rest is not [(byte)'\\', var escaped, ..])
                Copy(1);
            else if (Escapes.Contains(escaped))
                Copy(2);
            else
                _rest = _rest[1..];
        }

        Copy(Math.Min(1, _rest.Length));
    }

    /// <summary>All numbers of Lua 5.1 are floats. Integers of 5.4 would wrap around, and could not be divided by zero.</summary>
    private void TakeNumber()
    {
        var start = _rest;
        Copy(_rest.IndexOfAnyExcept(DigitsAndDot));
        if (_rest is [(byte)'e' or (byte)'E', (byte)'+' or (byte)'-', ..])
            Copy(2);
        Copy(_rest.IndexOfAnyExcept(WordBytes));

        var number = start[..^_rest.Length];
        if (!number.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
            _result.AddRange(".0"u8);
        else if (number is [(byte)'0', (byte)'x' or (byte)'X', _, ..] && !number.ContainsAny("pP"u8))
            _result.AddRange("p0 "u8); // The space keeps a following .. apart from the number.
    }

    /// <param name="length">A negative one, from a search that found nothing, means all the rest.</param>
    private void Copy(int length)
    {
        var part = length < 0 ? _rest : _rest[..length];
        _result.AddRange(part);
        _rest = _rest[part.Length..];
    }
}
