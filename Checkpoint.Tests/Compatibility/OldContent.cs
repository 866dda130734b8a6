using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Tests.Cli;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// What the stores of an earlier release hold. <c>*-shown.jsonl</c> and <c>*-dumped.jsonl</c> are what <c>show</c> and <c>dump</c> said
/// before its hosts ended.
/// </summary>
/// <param name="Kind">The journal of those hosts.</param>
/// <param name="Socket">Of a host that has restored the stores.</param>
internal sealed record OldContent(string From, string Kind, string Socket)
{
    private const string Collocated = "safCkpt=collocated";

    private static readonly string[] Attributes =
        [.. OldExportTests.Attributes, "incarnation", "CreationTimestamp", "NumSections", "level"];

    /// <summary>The levels with which those hosts ran are part of each checkpoint, so this one only turns the stores on.</summary>
    public static string StoreSetting => "checkpoint.store.level=background";

    public async Task AssertWholeAsync()
    {
        var dumps = Release.Documents(From, $"{Kind}-dumped.jsonl").ToDictionary(NameOf);
        var saved = Release.Documents(From, $"{Kind}-shown.jsonl").Where(shown => shown.GetProperty("level").GetString() != "memory");

        // A restored collocated checkpoint has no active replica, and cannot be read without one.
        await using var client = await ConnectAsync();
        await using var collocated = dumps.ContainsKey(Collocated) ? await client.OpenAsync(Collocated) : null;
        if (collocated is not null)
            await collocated.SetActiveReplicaAsync();

        foreach (var shown in saved)
        {
            var name = NameOf(shown);
            Assert.Equal(OldExportTests.Sections(dumps[name]), OldExportTests.Sections(await JsonAsync("dump", name)));
            Assert.Equal(OldExportTests.Values(shown, Attributes), OldExportTests.Values(await JsonAsync("show", name), Attributes));
        }

        foreach (var gone in (string[])["cache", "safCkpt=unlinked", "safCkpt=ends"])
        {
            var run = await CliRun.OfAsync("dump", gone, "--socket", Socket);
            Assert.Contains("SA_AIS_ERR_NOT_EXIST", run.Error, StringComparison.Ordinal);
        }
    }

    public async Task<string[]> NamesAsync() =>
        [.. (await JsonAsync("list")).EnumerateArray().Select(row => row.GetProperty("name").GetString()!)];

    public async Task<int> ProtocolAsync() => (await JsonAsync("status")).GetProperty("protocol").GetInt32();

    public async Task<CheckpointClient> ConnectAsync() =>
        await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = Socket });

    /// <summary>Runs a command, which must succeed.</summary>
    public async Task<JsonElement> JsonAsync(params string[] arguments)
    {
        var run = await CliRun.OfAsync([.. arguments, "--json", "--timeout", "30s", "--socket", Socket]);
        Assert.True(run.ExitCode == 0, $"{string.Join(' ', arguments)}: {run.Error}");
        return JsonSerializer.Deserialize<JsonElement>(run.Out);
    }

    private static string NameOf(JsonElement checkpoint) => checkpoint.GetProperty("safCkpt").GetString()!;
}
