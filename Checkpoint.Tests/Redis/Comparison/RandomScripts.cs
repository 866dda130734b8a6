namespace Checkpoint.Tests.Redis;

/// <summary>EVAL commands that exercise what Lua 5.1 and 5.4 do differently: patterns, escapes, numbers, JSON and replies.</summary>
/// <remarks>They leave out the differences that REDIS-COMMANDS.md lists.</remarks>
internal sealed class RandomScripts(int seed)
{
    private static readonly string[] Fixed =
    [
        "return {1, 2.9, -2.9, 'a', true, false, {ok = 'fine'}, {err = 'BAD thing'}, {{}}, nil, 3}",
        "return {10/2 .. '', 'k' .. 10/2 .. 1/3 .. 2^53, tostring(10/2), tostring(1e15), 1 .. 2, 'a' .. 1 + 2, 'a' .. 'b' == 'ab'}",
        "return {'..', \"\\\"..\", [==[..]]..]==] --[[ ' ]] .. 4/2, -- \"\n (function(...) return select('#', ...) end)(1, 2)}",
        "return {string.format('%d %5.2f %s %x %%', 7/2, 1, 4/2, 255), string.len(10/2), ('hello'):sub(5/2), string.rep('ab', 5/2)}",
        "return {string.match('12:34', '(%d+):(%d+)')}",
        "local t = {} for k, v in ('a=1, b=2'):gmatch('(%w+)=(%w+)') do table.insert(t, 1, k .. v) end return t",
        "return {(string.gsub('a1b2', '%d', function(d) return d / 1 end)), (('ab'):gsub('a', {a = 4/2}))}",
        "return {string.find('a.b', '.', 1, true)}",
        "local t = {3, 1, 4/2} table.sort(t) return {table.concat(t, ','), table.getn(t), table.remove(t, 1), table.remove(t), unpack(t)}",
        "return {math.floor(7/2) .. '', math.pow(2, 10), math.max(ARGV[1], 3), 7 % 3, tonumber('ff', 16), tonumber('x') == nil}",
        "return tostring(tonumber(ARGV[1]) * 1000000000000 * 1000000000000)",
        "redis.call('set', KEYS[1], 10/2, 'px', ARGV[1] * 1000 / 1) return {redis.call('get', KEYS[1]), redis.call('incr', KEYS[1]) .. ''}",
        "redis.call('set', KEYS[1], 'kept')\nredis.call('incr', KEYS[1])",
        "return {redis.call('get', KEYS[1]), pcall(redis.call, 'incr', KEYS[1])}",
        "return {redis.sha1hex(''), redis.status_reply('A'), redis.error_reply('no'), redis.error_reply('-MY error'), _VERSION}",
        "local class = {} class.__index = class local o = setmetatable({}, class) class.n = 1 return {o.n, getmetatable(o) == class}",
        "return {xpcall(function() error('x', 0) end, function(e) return e .. '!' end)}",
        "error('wrong')", "return missing", "missing = 1", "redis.call()", "redis.call('get', {})",
        "return {cjson.encode({1, 2.5, 'a/\\n\"', true, {}, {a = cjson.null}}), cjson.encode('x'), cjson.encode({[1] = 1, [3] = 3})}",
        "local t = cjson.decode('{\"a\": [1, 2e1, \"\\\\u00e9\\\\ud83d\\\\ude00\", null]}') return {#t.a, t.a[2], t.a[3], t.a[4] == cjson.null}",
        "return {(pcall(cjson.decode, '{')), (pcall(cjson.decode, '[1] x')), (pcall(cjson.encode, 1/0)), (pcall(cjson.encode, type))}",
        "return {bit.band(255, 15), bit.bor(1, 2, 4), bit.bxor(5, 1), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-256, 4)}",
        "return {bit.tobit(2^32 + 5), bit.tohex(255), bit.tohex(-1, -4), bit.rol(1, 33), bit.ror(1, 1), bit.bswap(1)}",
        "return {double = 1.5}", "return {{double = 1/0}, {double = 3}, {double = 'x'}}", "return {big_number = '12345678901234567890'}",
        "return {map = {a = 1}}", "return {set = {a = true}}", "return {verbatim_string = {format = 'txt', string = 'hello'}}",
        "return {{ok = 'a\\r\\nb'}, {err = 'X a\\nb'}, {ok = 1}, {map = 1}, {verbatim_string = {format = 'txt'}}}",
        "return {err = 'plain'}", "return redis.error_reply('-X')", "error({err = 'MY own'})", "return 1e30", "return redis.sha1hex(1.5)",
        "return #cjson.encode(cjson.decode(('['):rep(1000) .. '1' .. (']'):rep(1000)))",
        "local t = {} t[1] = t return cjson.encode(t)", "return cjson.decode(('['):rep(1001))", "return cjson.encode()",
        "return {cjson.encode({[1.5] = 1}), cjson.encode({[0] = 1}), cjson.encode({[10] = 1}), cjson.encode(nil), cjson.decode(12.5) * 2}",
        "return cjson.encode({[11] = 1})", "return cjson.encode({[true] = 1})", "return cjson.encode({type})", "return cjson.encode(0/0)",
        "return {redis.call('keys', 'ke?'), redis.call('scan', 0, 'match', 'ke?')}",
    ];

    /// <summary>Pieces of JSON, and of what is nearly JSON.</summary>
    private static readonly string[] Tokens =
    [
        "[", "]", "{", "}", ",", ":", " ", "\n", "\"a\"", "\"", "\"\\u00e9\\n\\/\"", "\"\\ud83d\\ude00\"", "\"\\ud83d\"", "\"\\u0000\"", "\"\\x\"",
        "\"\u007f\u00ff\t\"", "1", "-0.5", "1e3", "1E+400", "01", "+1", "0x1F", "1.", "-", ".5", "123456789012345678", "1e-7", "true", "false",
        "null", "nul", "NaN", "inf", "-Infinity", "\0", "x",
    ];

    private static readonly string[] Documents = ["T", "T", "[D]", "[D,D,D]", "{\"k\":D}", " { \"k\" : D } ", "[]", "{}"];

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

    /// <summary>In Redis the literal 0 is negative if its function has a -0 before it, but the string is always positive.</summary>
    private static readonly string[] Divisors = ["'0'", .. Positions[1..]];

    private static readonly string[] Escapes =
        ["a", "\\n", "\\\\", "\\-", "\\.", "\\x41", "\\z ", "\\u{41}", "\\065", "\\000", "\\\"", "'", "..", "--", "[[", "10", "\\\n"];

    private static readonly string[] Numbers =
    [
        "0", "1", "2", "7", "10", "255", "0.5", ".25", "3.", "1e3", "2E-2", "0xff", "0X10", "4294967296", "9007199254740993",
        "9223372036854775807", "'3'", "'0x10'", "' 4 '", "'4294967296'", "#'abc'", "--[[ 1 ]] 3",
    ];

    /// <summary>Each E stands for an expression, and each N for a small number.</summary>
    /// <remarks>Adding '0' removes the sign of a zero, which would change the length of its text.</remarks>
    private static readonly string[] Expressions =
    [
        "E + E", "E - E", "E * E", "(E) / 4", "(N % 7)", "(N % -2)", "- (E)", "(E) ^ 2", "math.floor(E)", "math.ceil(E)", "math.abs(E)",
        "math.max(E, E)", "math.min(E, E)", "math.fmod(E, 3)", "tonumber(E)", "(E)", "tonumber((E) .. '')", "#tostring(E + '0')",
    ];

    private static readonly string[] Results =
    [
        "tostring(E)", "'k' .. (E)", "(E) .. (E)", "string.format('%.3f %s %g', E, E, E)", "table.concat({E, E}, ' ')", "(E) == (E)",
        "('abcdef'):sub(N, N)", "('ab'):rep(N)", "{('abc'):byte(N, N)}", "string.format('%d %5s', N, N)", "tonumber('inf') > N + 0",
    ];

    private readonly Random _random = new(seed);

    /// <summary>Lua's own errors are worded differently, so only the fact of an error is compared.</summary>
    public static string[] Guarded(string body, params string[] arguments) =>
        ["EVAL", $"local r = {{pcall(function() {body} end)}} return r[1] and r or 'error'", "0", .. arguments];

    public IEnumerable<string[]> All() =>
    [
        .. Fixed.Select(script => new[] { "EVAL", script, "1", "key", "500" }),
        .. Enumerable.Range(0, 500).Select(_ => Next()),
        .. new RandomPacking(_random).All(),
    ];

    private string[] Next() => _random.Next(14) switch
    {
        10 => ["EVAL", "return cjson.encode(cjson.decode(ARGV[1]))", "0", Several(Tokens, 6)],
        11 => ["EVAL", "return cjson.encode(cjson.decode(ARGV[1]))", "0", Document()],
        12 => Guarded($"return cjson.encode({{{Fill("(E) / V", depth: 2)}}})"),
        13 => Guarded($"return redis.call('echo', {Fill("(E) / V * 10 ^ (N * 3)", depth: 2)})"),
        0 => Guarded($"return \"{Several(Escapes, 5)}\""),
        < 4 => Guarded($"return {Fill(Pick(Results), depth: 2)}"),
        _ => Guarded($"local s, p, r = unpack(ARGV) {Fill(Pick(Searches), depth: 0)}", Several(Characters, 9), Pattern(), Pick(Replacements)),
    };

    private string Document() => string.Concat(Pick(Documents).Select(character => character switch
    {
        'D' => Document(),
        'T' => Pick(Tokens[8..]),
        _ => $"{character}",
    }));

    private string Pattern()
    {
        var items = Enumerable.Range(0, _random.Next(5)).Select(_ => Pick(Items) + Pick(Quantifiers));
        return Pick(["", "", "^"]) + string.Concat(items) + Pick(["", "", "$"]);
    }

    private string Fill(string shape, int depth) => string.Concat(shape.Select(character => character switch
    {
        'N' => Pick(Positions),
        'V' => Pick(Divisors),
        'E' when depth == 0 || _random.Next(3) == 0 => Pick(Numbers),
        'E' => Fill(Pick(Expressions), depth - 1),
        _ => $"{character}",
    }));

    private string Several(string[] choices, int most) => string.Concat(Enumerable.Range(0, _random.Next(most)).Select(_ => Pick(choices)));

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];
}
