using static Checkpoint.Protocol.HoconNode;

namespace Checkpoint.Protocol;

/// <summary>What an <c>include</c> asks for.</summary>
/// <param name="Form">Empty, <c>file</c>, <c>url</c> or <c>classpath</c>.</param>
/// <param name="Scope">The block that it stands in.</param>
/// <param name="Origin">The file and the line.</param>
internal sealed record HoconInclude(string Form, string Name, string[] Scope, string Origin);

/// <summary>
/// The syntax of HOCON. It also refuses what the specification allows and a writer cannot have meant, such as single quotes.
/// </summary>
/// <param name="scope">The block that this text is included in.</param>
internal sealed class HoconParser(HoconScanner text, string[] scope, Func<HoconInclude, Block> include)
{
    private const string OtherQuotes = "'‘’“”„";

    private static readonly string[] IncludeForms = ["file", "url", "classpath"];

    /// <summary>Words after which a comment needs no space.</summary>
    private static readonly string[] Switches = ["on", "off", "true", "false", "yes", "no"];

    private int _depth;

    /// <exception cref="HoconException">The first syntax error.</exception>
    public Block Parse()
    {
        text.SkipBlank();
        if (text.Next == '[')
            throw text.Fault("this begins with '[', and must have keys. HOCON writes a section as name { key = value }");
        var root = text.Next == '{' ? Braces([]) : Fields([], opened: null);
        text.SkipBlank();
        return text.IsAtEnd ? root : throw text.Fault(text.Next is '}' or ']' ? $"'{text.Next}' closes nothing" : "something follows the last '}': put it inside the braces");
    }

    private static string Shown(IEnumerable<string> path) => string.Join('.', path);

    private string OwnerOf(string[] path) => scope.Length > 0 ? scope[0] : path[0];

    private Block Braces(string[] path)
    {
        var opened = text.Origin;
        text.Take("{");
        return Fields(path, opened);
    }

    /// <param name="opened">Where its brace stands; null: it has none.</param>
    private Block Fields(string[] path, string? opened)
    {
        var block = Block.Empty;
        while (!Closes('{', '}', opened))
        {
            var (next, key) = text.TakeInclude() ? (Include(path), "an include") : Field(path);
            block = (Block)Merge(block, next);
            Separator(key);
        }

        return block;
    }

    private List Items(string[] path)
    {
        var opened = text.Origin;
        text.Take("[");
        List<HoconNode> items = [];
        while (!Closes('[', ']', opened))
        {
            items.Add(Value(path));
            Separator(Shown(path));
        }

        return new List(items);
    }

    private bool Closes(char opening, char closing, string? opened)
    {
        text.SkipBlank();
        if (text.IsAtEnd)
            return opened is null ? true : throw new HoconException($"{opened}: '{opening}' is not closed");
        if (opened is not null && text.Take($"{closing}"))
            return true;
        return text.Next is '}' or ']' ? throw text.Fault($"'{text.Next}' closes nothing") : false;
    }

    private void Separator(string after)
    {
        var hasLineEnded = text.SkipBlank();
        if (!text.Take(",") && !hasLineEnded && !text.IsAtEnd && text.Next is not ('}' or ']'))
            throw text.Fault($"a line end or a comma must follow {after}");
    }

    private (Block Field, string Key) Field(string[] parent)
    {
        var (origin, key) = (text.Origin, Path());
        string[] path = [.. parent, .. key];
        if (path.Length + scope.Length > DepthMax)
            throw text.Fault($"keys nest deeper than {DepthMax}");
        text.SkipBlank();
        var appends = text.Take("+=");
        if (!appends && !text.Take("=") && !text.Take(":") && text.Next != '{')
            throw new HoconException($"{origin}: a key has no '=' and no block. Write key = value, and begin a comment with #");
        text.SkipBlank();
        var value = Value(path);
        if (appends)
            value = new Concatenation([new Substitution(OwnerOf(path), [], [.. scope, .. path], isOptional: true, origin), new List([value])], origin);
        return ((Block)Enumerable.Reverse(key).Aggregate(value, (inner, name) => new Block(Block.Empty.Fields.Add(name, inner))), Shown(path));
    }

    private string[] Path()
    {
        List<string?> names = [null];
        for (var space = ""; text.Next == '"' || text.IsAtUnquoted; space = text.Spaces())
        {
            if (text.Next == '"')
            {
                names[^1] += space + text.Quoted();
                continue;
            }

            var parts = (space + text.Unquoted()).Split('.').Select(part => part.Length == 0 ? null : part).ToArray();
            names[^1] = parts[0] is null ? names[^1] : names[^1] + parts[0];
            names.AddRange(parts[1..]);
        }

        if (names is [null])
            throw text.Fault($"a key was expected, and cannot begin with '{text.Next}'");
        return names.Contains(null) ? throw text.Fault("a key begins or ends with a dot, or has two in a row") : [.. names.OfType<string>()];
    }

    private HoconNode Value(string[] path)
    {
        if (++_depth > DepthMax)
            throw text.Fault($"values nest deeper than {DepthMax}");
        var origin = text.Origin;
        List<HoconNode> parts = [];
        for (var space = ""; !text.IsAtEnd && !text.IsAtComment && text.Next is not ('\n' or ',' or '}' or ']'); space = text.Spaces())
        {
            if (space.Length > 0)
                parts.Add(new Scalar(space, isSpace: true));
            parts.Add(Part(path, isFirst: parts.Count == 0));
        }

        _depth--;
        return parts switch
        {
            [] => throw text.Fault($"{Shown(path)} lacks a value. An empty text is \"\""),
            [var one] => one,
            _ when parts.TrueForAll(part => part is Scalar) => new Scalar(string.Concat(parts.Cast<Scalar>().Select(part => part.Text))),
            _ => new Concatenation(parts, origin),
        };
    }

    private HoconNode Part(string[] path, bool isFirst) => text.Next switch
    {
        '{' => Braces(path),
        '[' => Items(path),
        '"' => new Scalar(text.Quoted()),
        '$' when text.Has("${") => Reference(OwnerOf(path)),
        _ when text.IsAtUnquoted => Word(Shown(path), isFirst),
        '$' => throw text.Fault($"the value of {Shown(path)} has '$'. Write ${{NAME}} for a variable; else the value needs double quotes"),
        '=' => throw text.Fault($"the value of {Shown(path)} has '=', so it needs double quotes. Or it is missing, or a line end or comma after it is"),
        var sign => throw text.Fault($"the value of {Shown(path)} has '{sign}', so it needs double quotes"),
    };

    private Scalar Word(string key, bool isFirst)
    {
        var word = text.Unquoted();
        if (isFirst && OtherQuotes.Contains(word[0], StringComparison.Ordinal))
            throw text.Fault($"the value of {key} begins with {word[0]}, which is not a quote in HOCON: use plain double quotes");
        if (word[^1] == ';' || word[0] == ';')
            throw text.Fault($"the value of {key} has ';' outside quotes, which would be a part of it. Remove it: a value ends with its line, and a comment begins with #");
        if (text.IsAtGluedComment() && !char.IsAsciiDigit(word[0]) && !Switches.Contains(word))
            throw text.Fault($"a comment would cut the value of {key} short: put the value in double quotes, or a space before the comment");
        return new Scalar(word);
    }

    private Substitution Reference(string owner)
    {
        var origin = text.Origin;
        text.Take("${");
        var isOptional = text.Take("?");
        text.Spaces();
        var path = Path();
        return text.Take("}")
            ? new Substitution(owner, scope, path, isOptional, origin)
            : throw text.Fault("a substitution is written ${NAME}, or ${?NAME} if it may be missing. For a default, set the key twice: key = default, then key = ${?NAME}");
    }

    private Block Include(string[] path)
    {
        var origin = text.Origin;
        text.SkipBlank();
        var parentheses = text.Take("required(") ? 1 : 0;
        text.SkipBlank();
        var form = Array.Find(IncludeForms, form => text.Take($"{form}(")) ?? "";
        text.SkipBlank();
        var name = text.Next == '"' ? text.Quoted() : "";
        for (parentheses += form.Length > 0 ? 1 : 0; parentheses > 0; parentheses--)
        {
            text.SkipBlank();
            name = text.Take(")") ? name : "";
        }

        return name.Length > 0 && !name.Contains('\0', StringComparison.Ordinal)
            ? include(new HoconInclude(form, name, [.. scope, .. path], origin))
            : throw new HoconException($"{origin}: an include must name a file in quotes, as include \"host.conf\"");
    }
}
