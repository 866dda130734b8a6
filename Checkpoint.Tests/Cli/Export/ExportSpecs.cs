using System.Buffers.Binary;
using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Cli.Export;

/// <summary><c>export</c> and <c>import</c> with real hosts.</summary>
public sealed class ExportSpecs(ITestOutputHelper output) : IAsyncLifetime
{
    private const string Name = "safCkpt=exported";
    private const int Still = 40_000;
    private const int Moving = 40;

    private readonly HostCluster _cluster = HostCluster.Of(2);
    private readonly TemporaryFile _file = new();

    public async Task InitializeAsync() => await _cluster.StartAllAsync();

    public async Task DisposeAsync()
    {
        _file.Dispose();
        await _cluster.DisposeAsync();
    }

    [Trait("Category", "Long")]
    [Fact(DisplayName = "40,000 sections are exported as they were after one of a writer's updates, and imported again")]
    public async Task One_moment()
    {
        await using (var client = await ConnectAsync(1))
        {
            await using var checkpoint = await client.OpenOrCreateAsync(Name);
            foreach (var some in Enumerable.Range(0, Still).Chunk(500))
                await Task.WhenAll(some.Select(number => checkpoint.SetAsync($"still-{number}", Content(number)).AsTask()));
            await checkpoint.CreateEphemeralSectionAsync("ephemeral", Content(0));
            await using var collocated = await client.OpenOrCreateAsync("safCkpt=collocated", new CheckpointAttributes { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated });

            using var stop = new CancellationTokenSource();
            var writing = WriteAsync(checkpoint, stop.Token);
            var exporting = TimeProvider.System.GetTimestamp();
            var exported = JsonDocument.Parse(await OkAsync("export", _file.Path, "safCkpt=*", "--json")).RootElement;
            await stop.CancelAsync();
            output.WriteLine($"{await writing} updates meanwhile, in {TimeProvider.System.GetElapsedTime(exporting)}");

            var row = exported.GetProperty("checkpoints").EnumerateArray().Single(row => row.GetProperty("safCkpt").GetString() == Name);
            Assert.True(row.GetProperty("oneMoment").GetBoolean());
            Assert.Equal((1, false), (exported.GetProperty("ephemeralLeftOut").GetInt32(), Sections().ContainsKey("ephemeral")));
            AssertOneMoment(Sections(), await writing);
            Assert.Contains("SA_AIS_ERR_BUSY", (await CliRun.OfAsync("import", _file.Path, "--replace", "--socket", _cluster.SocketPath(0))).Error);
        }

        while (JsonDocument.Parse(await OkAsync("show", Name, "--json")).RootElement.GetProperty("NumOpeners").GetInt32() > 0)
            await Task.Yield(); // The client has gone; here that is known as soon as its host has said so.
        var began = TimeProvider.System.GetTimestamp();
        await OkAsync("import", _file.Path, "--replace");
        output.WriteLine($"imported in {TimeProvider.System.GetElapsedTime(began)}");

        Assert.Equal(Still, Sections(_file.Path + ".replaced").Keys.Count(id => id.StartsWith("still-", StringComparison.Ordinal)));

        var again = _file.Path + ".again";
        await OkAsync("export", again, Name);
        Assert.Equal(Sections().OrderBy(pair => pair.Key), Sections(again).OrderBy(pair => pair.Key));
        Assert.Contains("SA_AIS_ERR_EXIST", (await CliRun.OfAsync("import", again, "--socket", _cluster.SocketPath(1))).Error);
        HostLogs.AssertGood(_cluster);
    }

    /// <summary>Update n sets section n modulo <see cref="Moving"/>, each seventh deletes it instead.</summary>
    private static async Task<int> WriteAsync(ICheckpoint checkpoint, CancellationToken stop)
    {
        for (var number = 0; ; number++)
        {
            if (stop.IsCancellationRequested)
                return number;
            if (IsDeletion(number))
                await checkpoint.TryDeleteSectionAsync(Id(number));
            else
                await checkpoint.SetAsync(Id(number), Content(number));
        }
    }

    /// <summary>Some number of updates, done one after the other, gives what is in the file.</summary>
    private static void AssertOneMoment(Dictionary<string, int> exported, int updates)
    {
        Assert.Equal(Enumerable.Range(0, Still), exported.Where(pair => pair.Key.StartsWith("still-")).Select(pair => pair.Value).Order());
        var moving = exported.Where(pair => pair.Key.StartsWith("moving-")).ToDictionary();
        Dictionary<string, int> state = [];
        for (var number = 0; number <= updates; number++)
        {
            if (state.Count == moving.Count && state.All(pair => moving.TryGetValue(pair.Key, out var value) && value == pair.Value))
                return;
            if (IsDeletion(number))
                state.Remove(Id(number));
            else
                state[Id(number)] = number;
        }

        Assert.Fail($"no prefix of {updates} updates gives {string.Join(' ', moving.Select(pair => $"{pair.Key}={pair.Value}"))}");
    }

    private Dictionary<string, int> Sections(string? path = null)
    {
        using var file = File.OpenRead(path ?? _file.Path);
        using var reader = new ExportReader(file);
        Dictionary<string, int> sections = [];
        foreach (var record in reader.Records())
        {
            if (record is ExportRecord.Section section)
            {
                var number = BinaryPrimitives.ReadInt32LittleEndian(section.Data.Span);
                Assert.True(section.Data.Span.SequenceEqual(Content(number)), $"section {section.Id} has not the bytes of update {number}");
                sections[section.Id.ToString()] = number;
            }
            else if (record is ExportRecord.Changed changed)
                foreach (var id in changed.Ids)
                    sections.Remove(id.ToString());
        }

        return sections;
    }

    private static bool IsDeletion(int number) => number % 7 == 6;

    private static string Id(int number) => $"moving-{number % Moving}";

    private static byte[] Content(int number)
    {
        var content = new byte[100];
        new Random(number).NextBytes(content);
        BinaryPrimitives.WriteInt32LittleEndian(content, number);
        return content;
    }

    private ValueTask<CheckpointClient> ConnectAsync(int host) =>
        CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = _cluster.SocketPath(host) });

    private async Task<string> OkAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--timeout", "30s", "--socket", _cluster.SocketPath(0)]);
        Assert.True(run.ExitCode == ExitCode.Ok, $"{string.Join(' ', arguments)}: {run.ExitCode} {run.Error}");
        output.WriteLine(run.Out);
        return run.Out;
    }
}
