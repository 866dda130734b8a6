namespace Checkpoint.Tests.Redis;

/// <summary>EVAL commands that exercise what Lua 5.1 and 5.4 do differently: patterns, escapes, numbers and their conversions.</summary>
/// <remarks>They leave out the differences that REDIS.md lists.</remarks>
internal sealed class RandomScripts(int seed)
{
    /// <summary>They work on a random text <c>s</c>, pattern <c>p</c> and replacement <c>r</c>.</summary>
    private static readonly string[] Searches =
    [
        "return s:find(p)", "return s:find(p, N)", "return s:find(p, N, true)", "return s:match(p)", "return s:match(p, N)",
        "return s:gsub(p, r)", "return s:gsub(p, r, N)", "return s:gsub(p, {a = 1, b = false, [','] = r})",
        "return s:gsub(p, function(...) return select('#', ...) .. '<' .. table.concat({...}, '|') .. '>' end)",
        "local t = {} for a, b in s:gmatch(p) do t[#t + 1] = a t[#t + 1] = b end return t",
    ];

    private static readonly string[] Items =
    [
        "a", "b", ",", " ", ".", "%a", "%d", "%s", "%w", "%p", "%S", "%W", "%u", "%l", "%x", "%c", "%z", "%Z", "%g", "%.", "%-", "%%",
        "[ab]", "[^,]", "[a-c1]", "[]]", "[^]a]", "[%d%-]", "[a-]", "[%]-a]", "(a(.))", ")", "(a*)", "(.-)", "(%w+)", "()", "%1", "%2", "%0",
        "%b()", "%baa", "%f[%w]", "%f[^%w]", "%f[%z]", "%f", "%b", "^", "$", "[", "%", "\0", "\u00e9",
    ];

    private static readonly string[] Quantifiers = ["", "", "", "*", "+", "-", "?"];
    private static readonly string[] Characters = ["a", "a", "b", ",", " ", "1", "A", "(", ")", "-", ".", "]", "^", "g", "\0", "\n", "\u00e9"];
    private static readonly string[] Replacements = ["", "x", "%0", "%1", "<%2%1>", "%%", "%-", "x%", "1"];
    private static readonly string[] Positions = ["0", "1", "2", "3.7", "-1", "-3", "-99", "99", "'2'"];

    private static readonly string[] Escapes =
        ["a", "\\n", "\\\\", "\\-", "\\.", "\\x41", "\\z ", "\\u{41}", "\\065", "\\000", "\\\"", "'", "..", "--", "[[", "10", "\\\n"];

    private static readonly string[] Numbers =
    [
        "0", "1", "2", "7", "10", "255", "0.5", ".25", "3.", "1e3", "2E-2", "0xff", "0X10", "4294967296", "9007199254740993",
        "9223372036854775807", "'3'", "'0x10'", "' 4 '", "'4294967296'", "#'abc'", "--[[ 1 ]] 3",
    ];

    /// <summary>Each E stands for an expression, and each N for a small number.</summary>
    private static readonly string[] Expressions =
    [
        "E + E", "E - E", "E * E", "(E) / 4", "N % 7", "N % -2", "- (E)", "(E) ^ 2", "math.floor(E)", "math.ceil(E)", "math.abs(E)",
        "math.max(E, E)", "math.min(E, E)", "math.fmod(E, 3)", "tonumber(E)", "(E)", "tonumber((E) .. '')", "#tostring(E)",
    ];

    private static readonly string[] Results =
    [
        "tostring(E)", "'k' .. (E)", "(E) .. (E)", "string.format('%.3f %s %g', E, E, E)", "table.concat({E, E}, ' ')", "(E) == (E)",
        "('abcdef'):sub(N, N)", "('ab'):rep(N)", "{('abc'):byte(N, N)}", "string.format('%d %5s', N, N)", "tonumber('inf') > N + 0",
    ];

    private readonly Random _random = new(seed);

    public string[] Next() => _random.Next(10) switch
    {
        0 => Guarded($"return \"{Several(Escapes, 5)}\""),
        < 4 => Guarded($"return {Fill(Pick(Results), depth: 2)}"),
        _ => Guarded($"local s, p, r = unpack(ARGV) {Fill(Pick(Searches), depth: 0)}", Several(Characters, 9), Pattern(), Pick(Replacements)),
    };

    /// <summary>Lua's own errors are worded differently, so only the fact of an error is compared.</summary>
    private static string[] Guarded(string body, params string[] arguments) =>
        ["EVAL", $"local r = {{pcall(function() {body} end)}} return r[1] and r or 'error'", "0", .. arguments];

    private string Pattern()
    {
        var items = Enumerable.Range(0, _random.Next(5)).Select(_ => Pick(Items) + Pick(Quantifiers));
        return Pick(["", "", "^"]) + string.Concat(items) + Pick(["", "", "$"]);
    }

    private string Fill(string shape, int depth) => string.Concat(shape.Select(character => character switch
    {
        'N' => Pick(Positions),
        'E' when depth == 0 || _random.Next(3) == 0 => Pick(Numbers),
        'E' => Fill(Pick(Expressions), depth - 1),
        _ => $"{character}",
    }));

    private string Several(string[] choices, int most) => string.Concat(Enumerable.Range(0, _random.Next(most)).Select(_ => Pick(choices)));

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];
}
