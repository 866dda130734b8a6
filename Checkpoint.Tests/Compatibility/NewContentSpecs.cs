using System.Text.Json.Nodes;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Redis;
using Checkpoint.Tests.Tidy;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Runs the command line and the libraries of the last release against every kind of content and file that today's hosts can make. The
/// command line stands for the .NET library, with which it was built. A new kind of content belongs in <see cref="FillAsync"/>.
/// </summary>
[Trait("Category", "Long")]
public sealed class NewContentSpecs : IAsyncLifetime
{
    private static readonly string Padding = new('x', 200);

    private readonly RedisCluster _cluster = new(1);
    private string _tool = "";

    private string Socket => _cluster.Hosts.SocketPath(0);

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [NeedsFact(History, DisplayName = "The programs of the last release read today's content, and exchange backups with today's")]
    public async Task Last_release()
    {
        var build = await LastBuild.GetAsync();
        _tool = build.Tool;
        await _cluster.StartAsync(0);

        await FillAsync();

        await CheckReadsAsync();
        await CheckBackupsAsync();
        await CheckLibraryAsync(build.Library);
    }

    private static Dictionary<string, string?> ElementsOf(string dump) =>
        JsonNode.Parse(
            dump)!["sections"]!.AsArray().ToDictionary(section => $"{section!["id"]}", section => section!["elements"]?.ToJsonString());

    /// <summary>The checkpoint "zero" has all kinds of keys, "one" only a trimmed list, and "raised" a raised limit.</summary>
    private async Task FillAsync()
    {
        using var client = await _cluster.ConnectAsync();
        var numbers = Enumerable.Range(1, 3000).ToList();
        string[] shapes = ["RPUSH list N#", "ZADD sorted N N#", "HSET hash N #", "SADD set N#", "XADD log N f #", "XADD jobs N f #"];
        foreach (var shape in shapes)
            await client.PipelineAsync([.. numbers.Select(number => shape.Replace("N", $"{number}").Replace("#", Padding).Split(' '))]);
        await client.CallAsync(["HDEL", "hash", .. numbers.Skip(1400).Select(number => $"{number}")]);
        await client.CallAsync(["SREM", "set", .. numbers.Skip(1400).Select(number => $"{number}{Padding}")]);
        await client.CallAsync(["RPUSH", "wide", .. Enumerable.Repeat(new string('w', 19_000), 6)]);
        var replies = await client.SayAsync(
            "LTRIM list 1500 -1; ZREMRANGEBYRANK sorted 0 299; XTRIM log MAXLEN 1500; XGROUP CREATE jobs g 0; XREADGROUP GROUP g c COUNT 9 "
            + "STREAMS jobs >; XADD flat 1 f v; XADD flat 2 f v; XDEL flat 1; XGROUP CREATE empty g $ MKSTREAM; PFADD visitors a b; "
            + "SET text t EX 5000; HSET small f v; SELECT 1");
        Assert.DoesNotContain("; -", replies);
        await client.PipelineAsync(
            [.. numbers.Select(number => new[] { "RPUSH", "list", $"{number}{Padding}" }), ["LTRIM", "list", "300", "-1"]]);
        await _cluster.RunAsync("put", "raised", "a", "1", "--max-sections", "2", "--retention", "forever");
        await _cluster.RunAsync("raise", "raised", "--max-sections", "10");
        foreach (var id in (string[])["b", "c"])
            await _cluster.RunAsync("put", "raised", id, "2");

        // A C program opens only names of this form.
        var file = Path.Combine(_cluster.Hosts.Directory, "all");
        await _cluster.RunAsync("export", file);
        foreach (var name in (string[])["zero", "raised"])
            await _cluster.RunAsync("import", file, name, "--as", $"safCkpt={name}");
    }

    private async Task CheckReadsAsync()
    {
        foreach (var line in (string[])["status", "list", "show zero --sections", "show raised", "verify zero", "dump raised", "dump zero"])
            await SucceedAsync(line.Split(' '));
        Assert.Equal(await _cluster.RunAsync("get", "zero", "flat"), await SucceedAsync("get", "zero", "flat"));

        var expected = ElementsOf(await _cluster.RunAsync("dump", "zero", "--json"));
        var found = ElementsOf(await SucceedAsync("dump", "zero", "--json"));
        Assert.Equal(["text", "visitors"], expected.Keys.Where(key => expected[key] is null));
        Assert.Equal(expected, found);
    }

    private async Task CheckBackupsAsync()
    {
        foreach (var name in (string[])["zero", "one", "one.gz", "raised"])
        {
            var file = Path.Combine(_cluster.Hosts.Directory, $"today-{name}");
            var checkpoint = name.Split('.')[0];
            await _cluster.RunAsync("export", file, checkpoint);
            await SucceedAsync("import", file, "--as", $"copy-{name}");
            Assert.Equal(await DumpAsync(checkpoint), await DumpAsync($"copy-{name}"));
        }

        var old = Path.Combine(_cluster.Hosts.Directory, "old");
        await SucceedAsync("export", old, "zero");
        await _cluster.RunAsync("import", old, "--as", "old");
        Assert.Equal(await DumpAsync("zero"), await DumpAsync("old"));
        var tooLong = await CliRun.OfAsync("import", old, "--as", new('n', 257), "--socket", Socket);
        Assert.Contains("a checkpoint's name has 1 to 256 bytes", tooLong.Error);
    }

    private async Task CheckLibraryAsync(string folder)
    {
        var program = Path.Combine(_cluster.Hosts.Directory, "read_all");
        var source = Repository.PathOf("Checkpoint.Tests/Compatibility/read_all.c");
        string[] compile = [source, "-o", program, $"-I{folder}/../include", $"-L{folder}", $"-Wl,-rpath,{folder}", "-lSaCkpt"];
        var build = await NativeRun.OfAsync("gcc", compile, socket: "", TimeSpan.FromMinutes(2));
        Assert.True(build.ExitCode == 0, build.Error);

        var run = await NativeRun.OfAsync(program, ["safCkpt=zero", "safCkpt=raised"], Socket, TimeSpan.FromMinutes(2));

        Assert.True(run.ExitCode == 0, run.Error);
        string[] keys = [.. (await DumpAsync("zero")).Keys, "a", "b", "c"];
        Assert.Equal(keys.Order(), run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' ')[0]).Order());
    }

    private async Task<Dictionary<string, string?>> DumpAsync(string name) => ElementsOf(await _cluster.RunAsync("dump", name, "--json"));

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        var run = await NativeRun.OfAsync(_tool, [.. arguments, "--timeout", "60s"], Socket, TimeSpan.FromMinutes(2));
        Assert.True(run.ExitCode == 0, $"{_tool} {string.Join(' ', arguments)}: {run.Error}");
        return run.Out;
    }
}
