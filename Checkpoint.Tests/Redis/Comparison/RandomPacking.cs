using System.Text;

namespace Checkpoint.Tests.Redis;

/// <summary>The part of <see cref="RandomScripts"/> that exercises cmsgpack and struct.</summary>
internal sealed class RandomPacking(Random random)
{
    /// <summary>A reply would cut numbers to integers, end at a nil and leave out maps, so the results are shown as text.</summary>
    /// <remarks>A table becomes a sum of hashes, which has no order. It is one line, because errors name the line of the call.</remarks>
    private static readonly string Show = """
        local function show(...)
          local text = ''
          for index = 1, select('#', ...) do
            local value = select(index, ...)
            text = text .. ' ' .. type(value) .. ' '
            if type(value) == 'table' then
              local sum = 0
              for key, member in pairs(value) do sum = sum + tonumber(redis.sha1hex(show(key, member)):sub(1, 7), 16) end
              value = sum
            end
            text = text .. (type(value) == 'number' and string.format('%.17g', value) or tostring(value))
          end
          return text
        end
        """.ReplaceLineEndings(" ");

    private static readonly string[] Fixed =
    [
        "return {cmsgpack.pack()}", "return {cmsgpack.unpack()}", "return {cmsgpack.unpack({})}", "return {cmsgpack.unpack(10/2)}",
        "local t = {} t[1] = t return cmsgpack.pack(t)", "local t = {} t.a = t return cmsgpack.pack(t)",
        "return cmsgpack.pack(setmetatable({1}, {__index = error}))", "return struct.pack('sss', 1/0, -1/0, 0/0)",
    ];

    private static readonly string[] Numbers =
    [
        "0", "1", "2", "127", "128", "255", "256", "65535", "65536", "2^32 - 1", "2^32", "2^53", "2^63", "-1", "-32", "-33", "-128", "-129",
        "-32768", "-32769", "-2^31", "-2^31 - 1", "-2^63", "1.5", "-1.7", "0.1", "#'abc'", "'12'",
    ];

    private static readonly string[] Reals = [.. Numbers, "2^64", "1e300", "1e-40", "2^-140", "1/0", "-1/0", "0/0"];
    private static readonly string[] Strings = ["''", "'a'", "'abc'", "'2'", @"'a\0\255'", "10/2", "1/3"];
    private static readonly string[] Others = ["nil", "true", "false", "type", "cjson.null", "{}"];
    private static readonly string[] Lengths = ["0", "15", "16", "31", "32", "255", "256", "65535", "65536"];
    private static readonly string[] Offsets = ["nil", "0", "0", "1", "1", "2", "2.7", "'3'", "5", "99", "'x'"];

    /// <summary>Pieces of MessagePack in hexadecimal, and of what Redis does not take for it.</summary>
    private static readonly string[] Pieces =
    [
        "00", "01", "7f", "e0", "ff", "80", "81", "82", "90", "91", "93", "a0", "a161", "a2", "c0", "c1", "c2", "c3", "c40161", "d40000",
        "ca3fc00000", "ca7fc00000", "cb3fb999999999999a", "cb", "ccff", "cdffff", "ceffffffff", "cf0020000000000001", "cfffffffffffffffff",
        "d080", "d18000", "d280000001", "d38000000000000000", "d90161", "da000161", "db0000000161", "dbffffffff", "dc0001", "dd00000002",
        "ddffffffff", "de0001", "df00000001", "dfffffffff",
    ];

    private static readonly string[] Integers =
        ["b", "B", "h", "H", "i", "I", "l", "L", "T", "i1", "i3", "I6", "i7", "i8", "I0", "I9", "I32"];

    private static readonly string[] Settings = ["<", ">", ">", "!", "!2", "!4", "!16", " ", "x"];
    private static readonly string[] Mistakes = ["!3", "!0", "i33", "c2147483648", "c99", "=", "z", "\0", "b"];

    public IEnumerable<string[]> All() =>
    [
        .. Fixed.Select(script => new[] { "EVAL", script, "0" }),
        LongTable("i"),
        LongTable("-i"),
        .. Enumerable.Range(0, 200).Select(_ => NextOfMessagePack()),
        .. Enumerable.Range(0, 200).Select(_ => NextOfStruct()),
    ];

    /// <summary>The call comes first, because the report of a difference shortens a long script.</summary>
    private static string[] Shown(string call, params string[] arguments) =>
        RandomScripts.Guarded($"local function results() return {call} end {Show} return show(results())", arguments);

    private string[] LongTable(string key) => RandomScripts.Guarded(
        $"local t, n = {{}}, {Pick(Lengths)} for i = 1, n do t[{key}] = i end local s, i = cmsgpack.pack(t), n "
        + $"return #s, s:byte(), cmsgpack.unpack(s)[{key}]");

    private string[] NextOfMessagePack() => random.Next(7) switch
    {
        0 or 1 => RandomScripts.Guarded($"return cmsgpack.pack({Value(depth: 3)}, {Value(depth: 0)})"),
        2 => Shown($"cmsgpack.unpack(cmsgpack.pack({{{Value(depth: 1)}, {Value(depth: 1)}, [{random.Next(3, 6)}] = {Value(depth: 2)}}}))"),
        3 => Shown($"cmsgpack.unpack_one(ARGV[1], {Pick([.. Offsets, "-1"])})", Bytes()),
        4 => Shown($"cmsgpack.unpack_limit(ARGV[1], {Pick([.. Offsets, "-1"])}, {Pick(Offsets)})", Bytes()),
        _ => ["EVAL", $"{Show} return show(cmsgpack.unpack(ARGV[1]))", "0", Bytes()],
    };

    /// <summary>No map has two keys, because their order differs.</summary>
    private string Value(int depth) => random.Next(depth == 0 ? 5 : 10) switch
    {
        0 or 1 => Pick(Reals),
        2 => Pick(Strings),
        3 => Pick(Others),
        4 => $"('x'):rep({Pick(Lengths)})",
        5 or 6 => $"{{[{Pick([.. Numbers, .. Strings, "true", "{}"])}] = {Value(depth - 1)}}}",
        _ => $"{{{Value(depth - 1)}, {Value(depth - 1)}}}",
    };

    private string[] NextOfStruct()
    {
        var fields = Enumerable.Range(0, random.Next(7)).Select(_ => Field()).ToList();
        var format = string.Concat(fields.Select(field => field.Format));
        var pack = $"struct.pack(ARGV[1]{string.Concat(fields.Select(field => field.Arguments))})";
        return random.Next(6) switch
        {
            0 => Shown("struct.size(ARGV[1])", format),
            1 => Shown($"struct.unpack(ARGV[1], ARGV[2], {Pick(Offsets)})", format, Bytes() + Bytes() + Bytes()),
            2 or 3 => Shown(pack, format),
            _ => Shown($"struct.unpack(ARGV[1], {pack})", format),
        };
    }

    /// <summary>Each field has its own arguments, so that no integer gets a number beyond 64 bits.</summary>
    private (string Format, string Arguments) Field() => random.Next(20) switch
    {
        < 7 => (Pick(Integers), $", {Pick(Numbers)}"),
        < 10 => (Pick(["f", "d"]), $", {Pick(Reals)}"),
        < 12 => (Pick(["s", "s", "c", "c3"]), $", {Pick(Strings)}"),
        < 14 => (Pick(["bc0", "I2xc0", "cc0"]), $", {random.Next(-1, 4)}, {Pick(Strings)}"),
        < 19 => (Pick(Settings), ""),
        _ => (Pick(Mistakes), $", {Pick(Others)}"),
    };

    private string Bytes()
    {
        var digits = string.Concat(Enumerable.Range(0, random.Next(7)).Select(_ => Pick(Pieces)));
        return Encoding.Latin1.GetString(Convert.FromHexString(digits));
    }

    private string Pick(string[] choices) => choices[random.Next(choices.Length)];
}
