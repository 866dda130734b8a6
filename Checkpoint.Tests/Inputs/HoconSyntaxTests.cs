using System.Text;
using Akka.Configuration.Hocon;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Tests.Inputs;

public sealed class HoconSyntaxTests : IDisposable
{
    private readonly Scratch _files = new();

    public HoconSyntaxTests() => Environment.SetEnvironmentVariable("HOCON_TEST_VALUE", "from outside");

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "A text means what the HOCON specification says")]
    [InlineData("a { b = 1, c : two words }", "{b=1,c=two words}")]
    [InlineData("{ \"a\": { \"b\": [1, 2,], \"c\": \"\\u0041\\/\" } }", "{b=[1,2],c=A/}")]
    [InlineData("a.b = 1\na.c = 2\na { b = 3 }", "{b=3,c=2}")]
    [InlineData("a { b = 1 }\na = null\na { c = 2 }", "{c=2}")]
    [InlineData("a { \"x.y\" = 1 }", "{x.y=1}")]
    [InlineData("a = \"\"\"x \"y\"\"\"\"", "x \"y\"")]
    [InlineData("a = [1] [2]", "[1,2]")]
    [InlineData("a = [1\n2 // two\n# none\n]", "[1,2]")]
    [InlineData("a = {b = 1} {c = 2}", "{b=1,c=2}")]
    [InlineData("a.1 = y\na.0 = x", "[x,y]")]
    [InlineData("a += 1\na += 2", "[1,2]")]
    [InlineData("a = x\na = ${a}\":y\"", "x:y")]
    [InlineData("a = ${b} and ${c.d}\nb = 1\nc.d = 2\nb = 3", "3 and 2")]
    [InlineData("a = ${HOCON_TEST_VALUE}", "from outside")]
    [InlineData("a = default\na = ${?HOCON_TEST_VALUE}", "from outside")]
    [InlineData("a = default\na = ${?HOCON_TEST_NOTHING}", "default")]
    [InlineData("a { b = ${?HOCON_TEST_NOTHING}, c = [${?HOCON_TEST_NOTHING}], d = x${?HOCON_TEST_NOTHING} }", "{c=[],d=x}")]
    [InlineData("HOCON_TEST_VALUE = own\na = ${HOCON_TEST_VALUE}", "own")]
    [InlineData("a { x { c = 1 } }\na = ${a.x}\na { x = 2 }", "{c=1,x=2}")]
    [InlineData("base { l = [1] }\na = ${base} { l += 2, m = ${a.n}, n = 3 }", "{l=[1,2],m=3,n=3}")]
    [InlineData("a = ${b.c}\nb { c = ${d.e}, f = 1 }\nd { e = ${b.f} }", "1")]
    [InlineData("a = ${akka.cluster.roles} [edge]", "[checkpoint,edge]")]
    [InlineData("a { include \"part.conf\" }", "{x=1,y=1}")]
    [InlineData("a { include \"part\" }\na.x = 2", "{x=2,y=2}")]
    [InlineData("a { include required(file(\"part.conf\")) }", "{x=1,y=1}")]
    [InlineData("a { include = 1, included = 2 }", "{include=1,included=2}")]
    public void Meaning(string text, string value)
    {
        _files.Write("part.conf", "x = 1\ny = ${x}");
        List<string> faults = [];

        var config = new HoconFiles(faults).Load(_files.Write("a.conf", text));

        Assert.Empty(faults);
        Assert.Equal(value, Shown(config.GetValue("a")));
    }

    [Theory(DisplayName = "What cannot be read, or cannot have been meant, is refused with its file, its line and the cure")]
    [InlineData("\na {", "line 2: '{' is not closed")]
    [InlineData("a = [1}", "line 1: '}' closes nothing")]
    [InlineData("a = 1\n}\nb = 2", "line 2: '}' closes nothing")]
    [InlineData("a = \"x\nb = 1", "line 1: a quote is not closed")]
    [InlineData("\n\nx.a = 127.0.0.1:22513", "line 3: the value of x.a has ':', so it needs double quotes")]
    [InlineData("x {\n a = [akka.tcp://checkpoint@127.0.0.1:1]\n}", "line 2: the value of x.a has ':', so it needs double quotes")]
    [InlineData("a = '.run/data'", "line 1: the value of a begins with '")]
    [InlineData("a = “data”", "line 1: the value of a begins with “")]
    [InlineData("a = \".run/data\";", "line 1: the value of a has ';'")]
    [InlineData("a = hunter#two", "line 1: a comment would cut the value of a short")]
    [InlineData("a = /var//hunter", "line 1: a comment would cut the value of a short")]
    [InlineData("a = \"C:\\data\"", "line 1: a backslash in quotes")]
    [InlineData("a = $HOME/x", "line 1: the value of a has '$'")]
    [InlineData("a = ${X:-1}", "line 1: a substitution is written")]
    [InlineData("a =\nb = 1", "line 2: the value of a has '='")]
    [InlineData("a 1\nb = 1", "line 1: a key has no '='")]
    [InlineData("[checkpoint]\na = 1", "line 1: this begins with '['")]
    [InlineData("a = [1,,2]", "line 1: a lacks a value")]
    [InlineData("a = [1] x", "line 1: a value mixes")]
    [InlineData("\na = ${HOCON_TEST_NOTHING}", "line 2: ${HOCON_TEST_NOTHING} has no value")]
    [InlineData("a = ${b}\nb = ${a}", "line 2: ${a} has no value")]
    [InlineData("include b.conf", "line 1: an include must name a file in quotes")]
    [InlineData("x {\n include url(\"https://example.invalid/a\")\n}", "line 2: configuration is not read over the network")]
    public void Refusal(string text, string fault)
    {
        var said = FaultOf(Encoding.UTF8.GetBytes(text));

        Assert.StartsWith($"{_files.PathOf("a.conf")}, {fault}", said, StringComparison.Ordinal);
        Assert.DoesNotContain("hunter", said, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A text in another encoding is refused where a value would be misread, and not for a comment")]
    public void Latin1() => Assert.Contains("line 2: this is not UTF-8", FaultOf(Encoding.Latin1.GetBytes("# Größe\na = \"/srv/größe\"")), StringComparison.Ordinal);

    [Theory(DisplayName = "UTF-16 and UTF-32 without a byte order mark are refused, also in a comment")]
    [InlineData("utf-16LE")]
    [InlineData("utf-16BE")]
    [InlineData("utf-32LE")]
    [InlineData("utf-32BE")]
    public void No_mark(string encoding) => Assert.All(["a = 1\n", "# a = 1"], text => Assert.Equal(
        $"{_files.PathOf("a.conf")}: it is not UTF-8 text: save it as UTF-8", FaultOf(Encoding.GetEncoding(encoding).GetBytes(text))));

    [Fact(DisplayName = "Nesting, substitutions and the file itself have limits")]
    public void Limits()
    {
        var doubling = "a0 = xxxxxxxx\n" + string.Concat(Enumerable.Range(0, 40).Select(step => $"a{step + 1} = ${{a{step}}}${{a{step}}}\n"));

        Assert.Contains("more than 4 MiB", FaultOf(Encoding.UTF8.GetBytes(doubling)), StringComparison.Ordinal);
        Assert.Contains("more than 1 MiB", FaultOf(Encoding.UTF8.GetBytes(new string(' ', 2 << 20))), StringComparison.Ordinal);
        Assert.Contains("deeper than 128", FaultOf(Encoding.UTF8.GetBytes($"a = {new string('[', 200)}{new string(']', 200)}")), StringComparison.Ordinal);
        Assert.Contains("more than 128 values", FaultOf(Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat("a += 1\n", 200)))), StringComparison.Ordinal);
    }

    private static string Shown(HoconValue value) => value.IsObject()
        ? $"{{{string.Join(',', value.GetObject().Items.Select(field => $"{field.Key}={Shown(field.Value)}"))}}}"
        : value.Values.Any(part => part.IsArray()) ? $"[{string.Join(',', value.GetArray().Select(Shown))}]" : value.GetString() is { Length: > 0 } text ? text : "''";

    private string FaultOf(byte[] content)
    {
        List<string> faults = [];
        new HoconFiles(faults).Load(_files.Write("a.conf", content));
        return Assert.Single(faults);
    }
}
