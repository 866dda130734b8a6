using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;
using WordCount;

namespace Checkpoint.Tests.Samples;

/// <summary>The demonstration of <c>run.sh</c> while its processes get no processor time, or end as they do on a starved machine.</summary>
[Trait("Category", "Release")]
public sealed class StarvedDemonstrationSpecs : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private readonly string _directory = Directory.CreateTempSubdirectory("starved-").FullName;

    public StarvedDemonstrationSpecs()
    {
        File.WriteAllLines(PathOf("text"), Enumerable.Range(0, 400).Select(line => $"line {line % 7} of a small text"));
        Directory.CreateDirectory(PathOf("journal"));
    }

    [Fact(DisplayName = "The counts match when a pause evicts a host and costs the leader its lease before the planned kill")]
    [Trait("Runs", "Alone")] // It waits for the end of the demonstration's own lease.
    public async Task Leader_and_host_are_paused()
    {
        var run = DemonstrateAsync(Path.ChangeExtension(HostUnderTest.Assembly(), null));
        var demonstration = await PauseBeforeTheKillAsync();

        await UntilCountingStopsAsync();
        var (fences, view) = (await FencesAsync(), await ViewAsync());
        Signals.Send(PidOf("worker1"), Signal.Stop);
        Signals.Send(PidOf("node2"), Signal.Stop);
        await Eventually.TrueAsync("the eviction", async () => await ViewAsync() > view, Patience);
        Signals.Send(PidOf("node2"), Signal.Cont);
        Signals.Send(PidOf("worker1"), Signal.Cont);
        await Eventually.TrueAsync("the next leader", async () => await FencesAsync() != fences, Patience);
        await UntilCountingStopsAsync();
        Signals.Send(demonstration, Signal.Cont);

        await AssertCountsAsync(await run);
    }

    [Fact(DisplayName = "The counts of workers in C match when the standby's host and the leader end before the planned kill")]
    public async Task Host_and_worker_end()
    {
        var library = Path.GetDirectoryName(NativeBuild.OpenSaf)!;
        var built = await NativeRun.OfAsync(Repository.PathOf("samples/c/build.sh"), [PathOf("c"), library], socket: "", Patience);
        Assert.Equal((0, ""), (built.ExitCode, built.Error));
        var run = DemonstrateAsync(HostUnderTest.ProgramWithLongTimes(PathOf("checkpointd")), library, "--native-worker", PathOf("c/wordcount"), "--command-line", Path.Combine(AppContext.BaseDirectory, "checkpoint"));
        var demonstration = await PauseBeforeTheKillAsync();

        Signals.Send(PidOf("node2"), Signal.Kill);
        Signals.Send(PidOf("worker1"), Signal.Kill);
        Signals.Send(demonstration, Signal.Cont);

        await AssertCountsAsync(await run);
    }

    public void Dispose()
    {
        foreach (var process in Recorded().Where(process => Stat(process[0]) is { } stat && stat[19] == process[1] && stat[0] != "Z"))
            Signals.Send(Number(process[0]), Signal.Kill);
        Directory.Delete(_directory, recursive: true);
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    /// <returns>The fields from the state on; null when there is no such process.</returns>
    private static string[]? Stat(string pid)
    {
        try
        {
            var stat = File.ReadAllText($"/proc/{pid}/stat");
            return stat[(stat.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return null;
        }
    }

    private Task<NativeRun> DemonstrateAsync(string host, string library = "", params string[] more) => NativeRun.OfAsync(
        Path.Combine(AppContext.BaseDirectory, "Checkpoint.Demonstration"),
        [
            "--file", PathOf("text"), "--piece", "line", "--kills", "1", "--seed", "7", "--directory", _directory,
            "--host-program", host, .. more,
        ],
        socket: "",
        Patience,
        ("LD_LIBRARY_PATH", library));

    /// <summary>The standby has just been started, and nobody is killed before it has connected.</summary>
    /// <returns>The demonstration's process.</returns>
    private async Task<int> PauseBeforeTheKillAsync()
    {
        await Eventually.TrueAsync("the standby's start", () => Task.FromResult(Recorded().Any(process => process[2] == "worker2")), Patience);
        var demonstration = Number(Stat(PidOf("worker2").ToString(CultureInfo.InvariantCulture))![1]);
        Signals.Send(demonstration, Signal.Stop);
        return demonstration;
    }

    /// <summary>The demonstration is paused, so only the cursor shows it.</summary>
    private Task UntilCountingStopsAsync()
    {
        var (cursor, unchanged) = ("", 0);
        return Eventually.TrueAsync("the leader to stop counting", async () =>
        {
            var now = await OutAsync("get", "safCkpt=wordcount", "cursor", "--json");
            (cursor, unchanged) = (now, now == cursor ? unchanged + 1 : 0);
            return unchanged == 8;
        });
    }

    private async Task<int> ViewAsync() => Regex.Match(await OutAsync("status"), @"^view (\d+)") is { Success: true } view ? Number(view.Groups[1].Value) : 0;

    /// <summary>Each leader creates its own.</summary>
    private async Task<string> FencesAsync() => string.Join(' ', Regex.Matches(await OutAsync("dump", "safCkpt=wordcount"), "fence/[0-9/]+"));

    private async Task<string> OutAsync(params string[] arguments) => (await CliRun.OfAsync([.. arguments, "--socket", PathOf("node3/checkpoint.sock")])).Out;

    private async Task AssertCountsAsync(NativeRun run)
    {
        Assert.True(run.ExitCode == 0, $"{run.Error}{run.Out}");
        Assert.Contains("kill -9 ", run.Out, StringComparison.Ordinal);
        var slots = await CliRun.OfAsync(
            ["get", "safCkpt=wordcount", .. Enumerable.Range(0, SlotTable.Sections).Select(index => $"words/{index:x2}"), "--socket", File.ReadAllText(PathOf("socket")).Trim(), "--timeout", "1m"]);
        using var printed = new MemoryStream();
        CountPrinter.Print(new MemoryStream(slots.Bytes), printed);
        var recount = await NativeRun.OfAsync(Repository.PathOf("samples/WordCount/recount.sh"), [PathOf("text")], socket: "", Patience);
        Assert.Equal(recount.Out.Split('\n').Order(StringComparer.Ordinal), Encoding.UTF8.GetString(printed.ToArray()).Split('\n').Order(StringComparer.Ordinal));
    }

    private int PidOf(string name) => Number(Recorded().Last(process => process[2] == name)[0]);

    /// <returns>Process id, start time and name of each process that the demonstration has started.</returns>
    private IEnumerable<string[]> Recorded() =>
        (File.Exists(PathOf("pids")) ? File.ReadAllLines(PathOf("pids")) : []).Select(line => line.Split(' ')).Where(fields => fields.Length == 3);

    private string PathOf(string file) => Path.Combine(_directory, file);
}
