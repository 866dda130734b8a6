using System.Text.Json;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Serialization;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Journal;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// Journals that real hosts of earlier releases wrote open whole. Each has every kind of event, a compacted name, and checkpoints that are open, unlinked and
/// deleted. The <c>*-shown.jsonl</c> fixtures are what that release's <c>show --json</c> said at the time of the dump.
/// </summary>
[Collection(nameof(DeadHosts))]
[Trait("Category", "Long")]
public sealed class OldJournalSpecs(PostgreSqlServer server) : IClassFixture<PostgreSqlServer>, IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;

    public static TheoryData<string, string> Journals => new()
    {
        { Release.First, "sqlite" }, { Release.First, "postgresql" }, { Release.Second, "sqlite" }, { Release.Second, "postgresql" },
    };

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "Every row decodes to its last byte, to what its own release read, and the events give the checkpoints that this release showed")]
    [MemberData(nameof(Journals))]
    [InlineData(Release.Third, "sqlite")]
    [InlineData(Release.Third, "postgresql")]
    [InlineData(Release.Fourth, "sqlite")]
    [InlineData(Release.Fifth, "sqlite")]
    [InlineData(Release.Sixth, "sqlite")]
    [InlineData(Release.Seventh, "sqlite")]
    [InlineData(Release.Eighth, "sqlite")]
    [InlineData(Release.Ninth, "sqlite")]
    [InlineData(Release.Ninth, "postgresql")]
    [InlineData(Release.Tenth, "sqlite")]
    [InlineData(Release.Tenth, "postgresql")]
    public async Task Rows(string release, string kind)
    {
        using var journal = await OldJournal.LoadAsync(release, _directory, PostgreSql(kind), movesHosts: false);
        var rows = await journal.RowsAsync();

        OldJournal.AssertRead(release, kind, rows);
        var linked = rows.Where(row => row is { Serializer: CheckpointJournalSerializer.Id, IsDeleted: false })
            .GroupBy(row => row.Id, row => (CheckpointEvents.Event)row.Decode())
            .Select(events => events.Aggregate(CheckpointState.Absent, (state, happened) => state.Apply(happened)))
            .Where(state => state.Linked is not null);
        Assert.Equal(Release.Documents(release, $"{kind}-shown.jsonl").Select(Shown).Order(), linked.Select(Replayed).Order());
    }

    /// <summary>Its events also give a checkpoint that the restart had lost, and that nobody has opened since.</summary>
    [Fact(DisplayName = "Every row of a journal that two releases wrote decodes to what the later one read")]
    public async Task Rows_of_two_releases()
    {
        using var journal = await OldJournal.LoadAsync(Release.SixthRaisedByNinth, _directory, movesHosts: false);

        OldJournal.AssertRead(Release.SixthRaisedByNinth, "sqlite", await journal.RowsAsync());
    }

    [Theory(DisplayName = "A host starts on the journal, goes on at protocol 11, reports each checkpoint as lost, and creates each again")]
    [MemberData(nameof(Journals))]
    public async Task Start(string release, string kind)
    {
        using var journal = await OldJournal.LoadAsync(release, _directory, PostgreSql(kind));
        var names = Release.Documents(release, $"{kind}-shown.jsonl").Select(shown => shown.GetProperty("safCkpt").GetString()!).ToList();
        var views = await ViewRowsAsync(journal);
        string[] settings = PostgreSql(kind) is { } connection
            ? ["checkpoint.journal.kind=postgresql", "checkpoint.journal.file=", $"checkpoint.journal.connection-string={connection}"]
            : [];

        await using var host = new FileHost(FileHost.TodaysFiles, 1, _directory, HostCluster.FreePorts(1), settings);
        await host.ReadyAsync();

        await host.LogsAsync($"Lost {names.Count} checkpoints");
        var continued = await ViewRowsAsync(journal);
        Assert.Equal(views, continued.Take(views.Count));
        Assert.True(continued.Count > views.Count, "no view was added");
        Assert.All((await journal.ViewsAsync()).Skip(views.Count), view => Assert.Equal(11, view.Protocol));
        foreach (var name in names.Concat(["safCkpt=unlinked", "safCkpt=ends", "safCkpt=gone"]))
            Assert.Contains("checkpoint created", (await host.RunAsync("put", name, "s", "--text", "new")).Out, StringComparison.Ordinal);
        Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The upgrade from host protocol 2: a host on the old journal imports the old export, and has every byte")]
    public async Task Upgrade()
    {
        using var journal = await OldJournal.LoadAsync(Release.Second, _directory, null);
        var export = Path.Combine(_directory, "content.export");
        await File.WriteAllBytesAsync(export, Release.Bytes(Release.Second, "export.base64"));
        await using var host = new FileHost(FileHost.TodaysFiles, 1, _directory, HostCluster.FreePorts(1));
        await host.ReadyAsync();

        await host.RunAsync("import", export, "--retention", "1h");

        foreach (var recorded in Release.Documents(Release.Second, "export-shown.jsonl").Chunk(2))
        {
            var dump = await host.RunAsync("dump", recorded[0].GetProperty("safCkpt").GetString()!, "--json");
            Assert.Equal(OldExportTests.Sections(recorded[1]), OldExportTests.Sections(JsonSerializer.Deserialize<JsonElement>(dump.Out)));
        }

        Assert.DoesNotContain(" ERROR ", host.Log, StringComparison.Ordinal);
    }

    private static async Task<List<string>> ViewRowsAsync(OldJournal journal) =>
        [.. (await journal.RowsAsync()).Where(row => row.Serializer == HostSerializer.Id).Select(row => Convert.ToHexString(row.Message))];

    /// <summary>A journal has the limits of the creation, because raised ones are part of the content.</summary>
    private static string Shown(JsonElement shown)
    {
        var life = OldExportTests.Values(shown, ["safCkpt", "incarnation", "CreationTimestamp", "CreationFlags", "Size", "RetDuration"]);
        var first = OldRaisedLimits.AtCreation;
        return shown.GetProperty("safCkpt").GetString() == OldRaisedLimits.Name
            ? $"{life} {first.MaxSections} {first.MaxSectionSize} {first.MaxSectionIdSize}"
            : $"{life} {OldExportTests.Values(shown, ["MaxSections", "MaxSectionSize", "MaxSectionIdSize"])}";
    }

    private static string Replayed(CheckpointState state)
    {
        var (life, attributes) = (state.Linked!, state.Linked!.Attributes);
        return $"{state.Name} {life.Id} {life.CreationTime} {attributes.Flags:D} {attributes.CheckpointSize} {life.RetentionDuration} "
            + $"{attributes.MaxSections} {attributes.MaxSectionSize} {attributes.MaxSectionIdSize}";
    }

    private string? PostgreSql(string kind) => kind == "postgresql" ? server.ConnectionString : null;
}
