using System.Buffers;
using System.Globalization;
using System.Text;
using KeraLua;

namespace Checkpoint.Redis;

/// <summary>
/// One call of cjson.decode. System.Text.Json cannot stand in for it, because cjson takes any bytes in a string and any number that
/// strtod reads.
/// </summary>
/// <inheritdoc cref="JsonEncoder" path="/param"/>
internal ref struct JsonDecoder(Lua lua, LuaValues values, Action<double> spend)
{
    private const string End = "T_END";

    private readonly ArrayBufferWriter<byte> _string = new();
    private ReadOnlySpan<byte> _text;
    private int _at;

    /// <summary>The position and the name of the last token, as errors give them.</summary>
    private (int At, string Name) _token;

    /// <summary>What follows a backslash.</summary>
    public static ReadOnlySpan<byte> EscapeLetters => "\"\\/bfnrt"u8;

    /// <summary>What each of the <see cref="EscapeLetters"/> stands for.</summary>
    public static ReadOnlySpan<byte> Unescaped => "\"\\/\b\f\n\r\t"u8;

    private readonly ReadOnlySpan<byte> Rest => _text[_at..];

    /// <summary>Pushes the value of the only argument of the current callback.</summary>
    public void Decode()
    {
        if (lua.GetTop() != 1)
            throw new LibraryException("bad argument #1 to 'decode' (expected 1 argument)");
        if (lua.Type(1) is not (LuaType.String or LuaType.Number))
            throw new LibraryException($"bad argument #1 to 'decode' (string expected, got {lua.TypeName(1)})");
        _text = values.StringAt(1);
        if (_text is [0, _, ..] or [_, 0, ..])
            throw new LibraryException("JSON parser does not support UTF-16 or UTF-32");
        spend(_text.Length / JsonEncoder.BytesPerInstruction);
        if (_text.IndexOf((byte)0) is >= 0 and var end)
            _text = _text[..end];

        NextToken();
        FinishValue(depth: 1);
        NextToken();
        Expect(End, "the end");
    }

    /// <summary>The value of a token that is no table has been pushed already.</summary>
    private void FinishValue(int depth)
    {
        if (_token.Name is "T_OBJ_BEGIN" or "T_ARR_BEGIN")
            PushTable(depth, isObject: _token.Name == "T_OBJ_BEGIN");
        else if (_token.Name is not ("T_STRING" or "T_NUMBER" or "T_BOOLEAN" or "T_NULL"))
            throw Unexpected("value");
        values.CheckMemory();
        spend(0); // That may have collected garbage, which takes time.
    }

    private void PushTable(int depth, bool isObject)
    {
        if (depth > JsonEncoder.DepthMax || !lua.CheckStack(4))
            throw new LibraryException($"Found too many nested data structures ({depth}) at character {_at}");
        spend(1);
        lua.NewTable();
        var closing = isObject ? "T_OBJ_END" : "T_ARR_END";
        NextToken();
        if (_token.Name == closing)
            return;
        for (var index = 1; ; index++)
        {
            if (isObject)
                AddMember(depth);
            else
                AddElement(depth, index);
            NextToken();
            if (_token.Name == closing)
                return;
            Expect("T_COMMA", isObject ? "comma or object end" : "comma or array end");
            NextToken();
        }
    }

    private void AddMember(int depth)
    {
        Expect("T_STRING", "object key string");
        NextToken();
        Expect("T_COLON", "colon");
        NextToken();
        FinishValue(depth + 1);
        lua.RawSet(-3);
    }

    private void AddElement(int depth, int index)
    {
        FinishValue(depth + 1);
        lua.RawSetInteger(-2, index);
    }

    /// <summary>Reads a token, and pushes its value if it has one.</summary>
    private void NextToken()
    {
        _at = _text.Length - Rest.TrimStart(" \t\r\n"u8).Length;
        _token.At = _at;
        _token.Name = Rest switch
        {
            [] => End,
            [(byte)'{', ..] => Take(1, "T_OBJ_BEGIN"),
            [(byte)'}', ..] => Take(1, "T_OBJ_END"),
            [(byte)'[', ..] => Take(1, "T_ARR_BEGIN"),
            [(byte)']', ..] => Take(1, "T_ARR_END"),
            [(byte)',', ..] => Take(1, "T_COMMA"),
            [(byte)':', ..] => Take(1, "T_COLON"),
            [(byte)'"', ..] => PushString(),
            _ => PushWordOrNumber(),
        };
    }

    private string Take(int length, string name)
    {
        _at += length;
        return name;
    }

    private string PushWordOrNumber()
    {
        if (Rest.StartsWith("null"u8))
        {
            lua.PushLightUserData(0);
            return Take(4, "T_NULL");
        }

        var isTrue = Rest.StartsWith("true"u8);
        if (isTrue || Rest.StartsWith("false"u8))
        {
            lua.PushBoolean(isTrue);
            return Take(isTrue ? 4 : 5, "T_BOOLEAN");
        }

        var (number, length, _) = NumberText.Read(Rest);
        if (length == 0 || Rest[0] == '.')
            return Rest[0] is (byte)'-' or (byte)'+' ? "invalid number" : "invalid token";
        lua.PushNumber(number);
        return Take(length, "T_NUMBER");
    }

    private string PushString()
    {
        _string.ResetWrittenCount();
        _at++;
        while (Rest.IndexOfAny("\"\\"u8) is >= 0 and var length)
        {
            _string.Write(Rest[..length]);
            _at += length;
            if (Rest[0] == '"')
            {
                values.Push(_string.WrittenSpan);
                return Take(1, "T_STRING");
            }

            var escapeLength = WriteEscape();
            if (escapeLength == 0)
            {
                _token.At = _at;
                return Rest.StartsWith("\\u"u8) ? "invalid unicode escape code" : "invalid escape code";
            }

            _at += escapeLength;
        }

        _token.At = _text.Length;
        return "unexpected end of string";
    }

    /// <returns>The length of the escape with which the rest begins; 0 if it is invalid.</returns>
    private readonly int WriteEscape()
    {
        const int UnitLength = 6;
        if (Rest.Length > 1 && EscapeLetters.IndexOf(Rest[1]) is >= 0 and var letter)
        {
            _string.Write(Unescaped.Slice(letter, 1));
            return 2;
        }

        if (UnitOf(Rest) is not { } first)
            return 0;
        ReadOnlySpan<char> units = [first, UnitOf(Rest[UnitLength..]) ?? ' '];
        var status = Rune.DecodeFromUtf16(units, out var rune, out var count);
        if (status != OperationStatus.Done)
            return 0;
        _string.Advance(rune.EncodeToUtf8(_string.GetSpan(rune.Utf8SequenceLength)));
        return count * UnitLength;

        static char? UnitOf(ReadOnlySpan<byte> text) => text.Length >= UnitLength && text.StartsWith("\\u"u8)
            && ushort.TryParse(text[2..UnitLength], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var unit) ? (char)unit : null;
    }

    private readonly void Expect(string name, string description)
    {
        if (_token.Name != name)
            throw Unexpected(description);
    }

    private readonly LibraryException Unexpected(string expected) =>
        new($"Expected {expected} but found {_token.Name} at character {_token.At + 1}");
}
