using System.Globalization;
using System.Text;

namespace Checkpoint.Protocol;

/// <summary>A position in a HOCON text. It reads white space, comments and strings.</summary>
/// <param name="source">The text's name in error messages.</param>
internal sealed class HoconScanner(string text, string source)
{
    public const char End = '\0';

    private const string Reserved = "$\"{}[]:=,#`^?!@*&\\";
    private const char Undecodable = '\uFFFD';

    private readonly string _text = text.Replace("\r\n", "\n", StringComparison.Ordinal).Replace('\r', '\n');
    private int _at;
    private int _counted;
    private int _line = 1;

    public char Next => Peek(0);

    public bool IsAtEnd => _at >= _text.Length;

    public bool IsAtComment => Next == '#' || Has("//");

    public bool IsAtUnquoted => !IsAtEnd && !IsSpace(Next) && !Reserved.Contains(Next, StringComparison.Ordinal) && !Has("//") && !Has("+=");

    /// <summary>The file and the line.</summary>
    public string Origin
    {
        get
        {
            _line += _text.AsSpan(_counted, _at - _counted).Count('\n');
            _counted = _at;
            return $"{source}, line {_line}";
        }
    }

    public HoconException Fault(string what) => new($"{Origin}: {what}");

    public bool Has(string word) => _text.AsSpan(_at).StartsWith(word, StringComparison.Ordinal);

    public bool Take(string word)
    {
        var has = Has(word);
        _at += has ? word.Length : 0;
        return has;
    }

    /// <summary>Takes the word <c>include</c>, unless it is a key or the beginning of one.</summary>
    public bool TakeInclude()
    {
        var before = _at;
        if (Take("include") && !IsAtUnquoted)
        {
            Spaces();
            if (Next is not ('=' or ':' or '{' or '+'))
                return true;
        }

        _at = before;
        return false;
    }

    /// <summary>Within the line.</summary>
    public string Spaces() => While(() => Next != '\n' && IsSpace(Next));

    /// <summary>White space and comments, over any number of lines.</summary>
    /// <returns>Whether a line has ended.</returns>
    public bool SkipBlank()
    {
        var from = _at;
        do
            While(() => IsSpace(Next));
        while (IsAtComment && While(() => Next != '\n').Length > 0);
        return _text.AsSpan(from, _at - from).Contains('\n');
    }

    public string Unquoted() => Checked(While(() => IsAtUnquoted));

    /// <summary>A comment begins here, with no space before or after its sign.</summary>
    public bool IsAtGluedComment() => IsAtComment && Peek(Next == '#' ? 1 : 2) is var after && after != End && !IsSpace(after);

    public string Quoted()
    {
        if (Has("\"\"\""))
            return Checked(MultiLine());
        var value = new StringBuilder();
        for (_at++; Next != '"'; _at++)
        {
            if (IsAtEnd || Next == '\n')
                throw Fault("a quote is not closed");
            value.Append(Next == '\\' ? Escaped() : Next);
        }

        _at++;
        return Checked(value.ToString());
    }

    private static bool IsSpace(char sign) => char.IsWhiteSpace(sign) || sign is '\uFEFF' or (>= '\u001C' and <= '\u001F');

    private char Peek(int ahead) => _at + ahead < _text.Length ? _text[_at + ahead] : End;

    private string While(Func<bool> holds)
    {
        var from = _at;
        while (!IsAtEnd && holds())
            _at++;
        return _text[from.._at];
    }

    private string Checked(string value) => value.Contains(Undecodable, StringComparison.Ordinal) ? throw Fault("this is not UTF-8: save the file as UTF-8") : value;

    /// <summary>Of more than three closing quotes, the first belong to the text.</summary>
    private string MultiLine()
    {
        var (from, close) = (_at + 3, _text.IndexOf("\"\"\"", _at + 3, StringComparison.Ordinal));
        if (close < 0)
            throw Fault("a quote is not closed");
        _at = close;
        While(() => Next == '"');
        return _text[from..(_at - 3)];
    }

    private char Escaped()
    {
        const string Letters = "\"\\/bfnrt", Meanings = "\"\\/\b\f\n\r\t";
        const int Digits = 4;
        _at++;
        if (Letters.IndexOf(Next, StringComparison.Ordinal) is >= 0 and var known)
            return Meanings[known];
        if (Next != 'u' || _at + Digits >= _text.Length
            || !ushort.TryParse(_text.AsSpan(_at + 1, Digits), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var code))
            throw Fault(@"a backslash in quotes begins an escape: write \\ for the backslash itself");
        _at += Digits;
        return (char)code;
    }
}
