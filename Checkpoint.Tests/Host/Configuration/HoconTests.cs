using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Host.Configuration;

public sealed class HoconTests : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Theory(DisplayName = "A duration is what the specification says")]
    [InlineData("250ms", 250)]
    [InlineData("2 s", 2_000)]
    [InlineData("1.5m", 90_000)]
    [InlineData("-1h", -3_600_000)]
    [InlineData("0", 0)]
    [InlineData("250", 250)]
    [InlineData("3 seconds", 3_000)]
    [InlineData("1e3 millis", 1_000)]
    [InlineData("1M", null)]
    [InlineData("ten s", null)]
    [InlineData("1 fortnight", null)]
    [InlineData("--1s", null)]
    [InlineData("9999999999999999d", null)]
    [InlineData("99999999999999999999999999999999s", null)]
    public void Durations(string text, int? milliseconds)
    {
        Assert.Equal(milliseconds is not null, HoconUnits.TryDuration(text, out var duration));
        Assert.Equal(milliseconds ?? 0, duration.TotalMilliseconds);
    }

    [Theory(DisplayName = "A size is what the specification says")]
    [InlineData("4096 B", 4096L)]
    [InlineData("64KiB", 65_536L)]
    [InlineData("1.5 MiB", 1_572_864L)]
    [InlineData("2 GiB", 2_147_483_648L)]
    [InlineData("64", 64L)]
    [InlineData("64k", 65_536L)]
    [InlineData("1G", 1_073_741_824L)]
    [InlineData("512MB", 512_000_000L)]
    [InlineData("2 kibibytes", 2048L)]
    [InlineData("512mb", null)]
    [InlineData("1 YiB", null)]
    [InlineData("9999999999999999 GiB", null)]
    public void Sizes(string text, long? bytes)
    {
        Assert.Equal(bytes is not null, HoconUnits.TryBytes(text, out var size));
        Assert.Equal(bytes ?? 0, size);
    }

    [Fact(DisplayName = "An include is relative to the file that has it, and what comes later wins")]
    public void Includes()
    {
        Directory.CreateDirectory(Path.Combine(_directory.FullName, "below"));
        var top = Write("top.conf", "include \"below/a.conf\"\nx = top");
        Write("below/a.conf", "include \"b.conf\"\nx = a\ny = a");
        Write("below/b.conf", "x = b\ny = b\nz = b");
        List<string> faults = [];

        var config = new HoconFiles(faults).Load(top);

        Assert.Empty(faults);
        Assert.Equal(("top", "a", "b"), (config.GetString("x"), config.GetString("y"), config.GetString("z")));
    }

    [Fact(DisplayName = "host.conf is built in: a node's file needs no copies beside it, and takes one that is there")]
    public void Built_in_includes()
    {
        List<string> faults = [];
        var builtIn = new HoconFiles(faults).Load(Write("alone.conf", "include \"host.conf\"\nakka.loglevel = DEBUG"));
        Write("cluster.conf", "x = beside");
        var beside = new HoconFiles(faults).Load(Write("node.conf", "include \"cluster.conf\""));

        Assert.Empty(faults);
        Assert.Equal(("DEBUG", "cluster"), (builtIn.GetString("akka.loglevel"), builtIn.GetString("akka.actor.provider")));
        Assert.Equal(("beside", null), (beside.GetString("x"), beside.GetString("akka.actor.provider")));
        Assert.All(CheckpointReference.HostFiles, file => Assert.Equal(Repository.Read($"hocon/{file}"), CheckpointReference.Text(file)));
    }

    [Fact(DisplayName = "A missing include, a circle and a broken file are each named with their path")]
    public void Bad_files()
    {
        var top = Write("top.conf", "include \"circle.conf\"");
        Write("circle.conf", "include \"top.conf\"");
        Write("broken.conf", "a {");
        List<string> faults = [];

        foreach (var file in new[] { top, Write("a.conf", "include \"gone.conf\""), Write("b.conf", "include \"broken.conf\"") })
            new HoconFiles(faults).Load(file);

        Assert.Equal(3, faults.Count);
        Assert.Contains(faults, fault => fault.Contains("gone.conf") && fault.Contains("included by"));
        Assert.Contains(faults, fault => fault.StartsWith($"{top}: included in a circle"));
        Assert.Contains(faults, fault => fault.EndsWith("broken.conf, line 1: '{' is not closed"));
    }

    [Fact(DisplayName = "Settings of the command line are taken as they stand, lists as HOCON, the last one wins")]
    public void Command_line_settings()
    {
        List<string> faults = [];
        var config = Settings.Parse(["a.b=1", "a.b=x = \"y\" \\ {", "l=[\"p\", \"q\"]", "no value", "=1", "open=["], faults);

        Assert.Equal("x = \"y\" \\ {", config.GetString("a.b"));
        Assert.Equal(["p", "q"], config.GetStringList("l"));
        Assert.Equal(["--set number 4: expected key=value", "--set number 5: expected key=value", "--set open, line 1: '[' is not closed"], faults);
    }

    private string Write(string name, string text)
    {
        var path = Path.Combine(_directory.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
