using System.Text.Json.Nodes;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Redis;
using Checkpoint.Tests.Tidy;
using static Checkpoint.Tests.NeedsFactAttribute;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Runs the command line and the libraries of each release against every kind of content and file that today's hosts can make. The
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

    [NeedsFact(History, DisplayName = "The programs of 0.7 and 0.8 read today's content rightly or refuse it, and destroy no backup")]
    public Task Recent() => CheckAsync(7, 8);

    [NeedsFact(History, DisplayName = "The programs of 0.3 to 0.6 do the same")]
    [Trait("Category", "Release")]
    public Task Older() => CheckAsync(3, 4, 5, 6);

    private static async Task<string> BuildAsync(int release)
    {
        var build = await NativeRun.OfAsync(
            Repository.PathOf("tools/Checkpoint.Trials/run.sh"),
            ["upgrade", "--only-build", "--from", $"0.{release}"],
            socket: "",
            TimeSpan.FromMinutes(8),
            ("CHECKPOINT_TRIAL_PROGRAMS", AppContext.BaseDirectory));
        Assert.True(build.ExitCode == 0, build.Error);
        return Path.GetFullPath("../../..", build.Out.Trim());
    }

    private static Dictionary<string, string?> ElementsOf(string dump) =>
        JsonNode.Parse(
            dump)!["sections"]!.AsArray().ToDictionary(section => $"{section!["id"]}", section => section!["elements"]?.ToJsonString());

    private async Task CheckAsync(params int[] releases)
    {
        List<string> builds = [];
        foreach (var release in releases)
            builds.Add(await BuildAsync(release));
        await _cluster.StartAsync(0);
        await FillAsync();
        foreach (var (release, build) in releases.Zip(builds))
        {
            _tool = $"{build}/Checkpoint.Cli/release/checkpoint";
            await CheckReadsAsync(release);
            await CheckBackupsAsync(release);
            await CheckLibraryAsync(Path.GetFullPath("../../../Checkpoint.Native/build", build));
        }
    }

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

    private async Task CheckReadsAsync(int release)
    {
        foreach (var line in (string[])["status", "list", "show zero --sections", "show raised", "verify zero", "dump raised", "dump zero"])
            await SucceedAsync(line.Split(' '));
        Assert.Equal(await _cluster.RunAsync("get", "zero", "flat"), await SucceedAsync("get", "zero", "flat"));

        // Collections came with 0.5, and streams with 0.6.
        var expected = ElementsOf(await _cluster.RunAsync("dump", "zero", "--json"));
        var found = ElementsOf(await SucceedAsync("dump", "zero", "--json"));
        string[] streams = ["log", "jobs", "flat", "empty"];
        Assert.Equal(["text", "visitors"], expected.Keys.Where(key => expected[key] is null));
        Assert.Equal(expected.Keys, found.Keys);
        foreach (var key in expected.Keys.Where(key => release >= (streams.Contains(key) ? 6 : 5)))
            Assert.True(expected[key] == found[key], $"0.{release} prints other elements of {key}");
    }

    private async Task CheckBackupsAsync(int release)
    {
        foreach (var name in (string[])["zero", "one", "one.gz", "raised"])
        {
            var file = Path.Combine(_cluster.Hosts.Directory, $"{release}-{name}");
            var checkpoint = name.Split('.')[0];
            await _cluster.RunAsync("export", file, checkpoint);
            var written = await File.ReadAllBytesAsync(file);
            if (release == 8)
            {
                await SucceedAsync("import", file, "--as", $"copy-{name}");
                continue;
            }

            Assert.Contains("has format 4", (await RunAsync("import", file)).Error);
            Assert.Contains("written by a later release", (await RunAsync("export", file, checkpoint, "--replace")).Error);
            Assert.Equal(written, await File.ReadAllBytesAsync(file));
        }

        // Release 0.3 exports no types.
        var old = Path.Combine(_cluster.Hosts.Directory, $"{release}-old");
        await SucceedAsync("export", old, "zero");
        await _cluster.RunAsync("import", old, "--as", $"old-{release}");
        if (release > 3)
            Assert.Equal(await DumpAsync("zero"), await DumpAsync($"old-{release}"));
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

    private Task<NativeRun> RunAsync(params string[] arguments) =>
        NativeRun.OfAsync(_tool, [.. arguments, "--timeout", "60s"], Socket, TimeSpan.FromMinutes(2));

    private async Task<string> SucceedAsync(params string[] arguments)
    {
        var run = await RunAsync(arguments);
        Assert.True(run.ExitCode == 0, $"{_tool} {string.Join(' ', arguments)}: {run.Error}");
        return run.Out;
    }
}
