using System.Text;
using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Api;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>Values go through the command line exactly, as a C program sees them.</summary>
[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class RoundTripTests(ExportHost host) : IAsyncLifetime
{
    private const long Hour = 3600 * AisTime.NanosecondsPerSecond;
    private const long Year2100 = 4_102_444_800_000_000_001;

    private static readonly CreationAttributes Usual = new(CreationFlags.WriteAllReplicas, 4096, Hour, 16, 1024, 32);

    private static readonly Dictionary<string, (CheckpointName Name, CreationAttributes Attributes, long Retention)> Cases = new()
    {
        ["nanoseconds"] = ("safCkpt=a", Usual with { RetentionDuration = Hour + 1 }, Hour + 77),
        ["almost for ever"] = ("safCkpt=a", Usual with { RetentionDuration = AisTime.End - 1 }, AisTime.End - 2),
        ["for ever"] = ("safCkpt=a", Usual with { RetentionDuration = AisTime.End }, AisTime.End),
        ["large limits"] = ("safCkpt=a", new(CreationFlags.WriteActiveReplica, 1UL << 63, Hour, uint.MaxValue, long.MaxValue, ulong.MaxValue - 1), Hour),
        ["default section"] = ("safCkpt=a", Usual with { MaxSections = 1, CheckpointSize = 1024, Flags = CreationFlags.WriteActiveReplicaWeak }, AisTime.End),
        ["collocated"] = ("safCkpt=a", Usual with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated }, Hour),
        ["odd name"] = (new([0xff, .. "-\\ *?\n"u8]), Usual, Hour),
        ["extended name"] = ("safCkpt=" + new string('n', 2000), Usual, Hour),
    };

    private readonly TemporaryFile _file = new();

    public static TheoryData<string> CaseNames => [.. Cases.Keys];

    public Task InitializeAsync() => host.EmptyAsync();

    public Task DisposeAsync()
    {
        _file.Dispose();
        return Task.CompletedTask;
    }

    [Theory(DisplayName = "After export and import a C program opens its checkpoint as always, and finds every value")]
    [MemberData(nameof(CaseNames))]
    public async Task Exact(string caseName)
    {
        var (name, attributes, retention) = Cases[caseName];
        await using var program = await host.ConnectAsCProgramAsync();
        var handle = await OpenAsync(program, name, attributes);
        await FillAsync(program, handle, attributes);
        await program.Calls.CallAsync(new SessionProtocol.SetRetention(handle, retention), default);
        var before = await DescribeAsync(program, name);

        await host.OkAsync("export", _file.Path);
        await host.EmptyAsync();
        await host.OkAsync("import", _file.Path);

        await OpenAsync(program, name, attributes);
        Assert.Equal(before, await DescribeAsync(program, name));
    }

    [Fact(DisplayName = "put and retention take durations to the nanosecond")]
    public async Task Put_and_retention()
    {
        await using var program = await host.ConnectAsCProgramAsync();

        await host.OkAsync("put", "safCkpt=a", "s", "--text", "x", "--retention", $"{Hour + 1}ns");
        await host.OkAsync("retention", "safCkpt=a", $"{Hour + 2}ns");

        var shown = await program.ShowAsync("safCkpt=a");
        Assert.Equal((Hour + 1, Hour + 2), (shown.Attributes.RetentionDuration, shown.RetentionDuration));
    }

    [Fact(DisplayName = "The file of the first release imports whole; what has expired is reported, also in JSON")]
    public async Task First_release()
    {
        File.WriteAllBytes(_file.Path, Convert.FromHexString(ExportFileTests.Old));

        var report = JsonElement.Parse((await host.OkAsync("import", _file.Path, "--json")).Out);

        Assert.Equal("two", (await host.OkAsync("get", "words", "a")).Out);
        Assert.Equal(1, report.GetProperty("expiredLeftOut").GetInt32());
        Assert.StartsWith("1 sections have expired", Assert.Single(report.GetProperty("notes").EnumerateArray()).GetString());
        Assert.Contains("other", (await host.OkAsync("list")).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "import --retention keeps a checkpoint without retention until its program is back")]
    public async Task Retention_of_import()
    {
        var attributes = Usual with { RetentionDuration = 0 };
        await using var program = await host.ConnectAsCProgramAsync();
        await FillAsync(program, await OpenAsync(program, "safCkpt=a", attributes), attributes);
        await host.OkAsync("export", _file.Path);
        await host.EmptyAsync();

        Assert.Equal("", (await host.OkAsync("import", _file.Path, "--retention", "1h")).Error);

        await OpenAsync(program, "safCkpt=a", attributes);
        var shown = await program.ShowAsync("safCkpt=a");
        Assert.Equal((3, Hour), (shown.NumSections, shown.RetentionDuration));
    }

    [Fact(DisplayName = "import keeps a checkpoint with the retention 0 until a program opens it, and it goes at that program's close")]
    public async Task Kept_until_opened()
    {
        var attributes = Usual with { RetentionDuration = 0 };
        await using var program = await host.ConnectAsCProgramAsync();
        await FillAsync(program, await OpenAsync(program, "safCkpt=a", attributes), attributes);
        await host.OkAsync("export", _file.Path);
        await host.EmptyAsync();

        Assert.Equal("", (await host.OkAsync("import", _file.Path)).Error);

        await host.OkAsync("dump", "safCkpt=a");
        await host.OkAsync("show", "safCkpt=a", "--sections");
        await host.OkAsync("put", "safCkpt=a", "s", "x");
        await host.OkAsync("get", "safCkpt=a", "s");
        await host.OkAsync("delete", "safCkpt=a", "s");
        await host.OkAsync("raise", "safCkpt=a", "--max-section-id-size", $"{attributes.MaxSectionIdSize + 1}");
        var shown = await program.ShowAsync("safCkpt=a");
        Assert.Equal((3, 0, 0), (shown.NumSections, shown.RetentionDuration, shown.NumOpeners));
        await program.Calls.CallAsync(new SessionProtocol.Close(await OpenAsync(program, "safCkpt=a", attributes)), default);
        Assert.Null(await program.TryShowAsync("safCkpt=a"));
    }

    private static async Task<ulong> OpenAsync(CheckpointClient program, CheckpointName name, CreationAttributes attributes) =>
        (await program.Calls.CallAsync<SessionProtocol.Opened>(new SessionProtocol.Open(name, OpenFlags.Create | OpenFlags.Read | OpenFlags.Write, attributes), default)).Handle;

    private static async Task FillAsync(CheckpointClient program, ulong handle, CreationAttributes attributes)
    {
        if (attributes.Flags.IsCollocated())
            await program.Calls.CallAsync(new SessionProtocol.SetActiveReplica(handle), default);
        ContentOp[] changes = attributes.HasDefaultSection
            ? [new ContentOp.Overwrite(SectionId.Default, "default"u8.ToArray())]
            :
            [
                new ContentOp.CreateSection(SectionId.Default, Year2100, "generated id"u8.ToArray()),
                new ContentOp.CreateSection("empty", AisTime.End - 1, default),
                new ContentOp.CreateSection(new SectionId([0, 255]), AisTime.End, new byte[] { 0, 1, 0 }),
            ];
        foreach (var change in changes)
            await program.Calls.CallAsync(new SessionProtocol.Change(handle, change), default);
    }

    private static async Task<string> DescribeAsync(CheckpointClient program, CheckpointName name)
    {
        await using var checkpoint = await program.OpenAsync(name);
        var shown = await program.ShowAsync(name);
        var text = new StringBuilder($"{shown.Attributes} {shown.RetentionDuration}");
        foreach (var section in (await checkpoint.DescriptorsAsync().CollectAsync()).OrderBy(section => section.Id.ToString(), StringComparer.Ordinal))
            text.Append('\n').AppendJoin(' ', section.Id, section.ExpirationTime, Convert.ToHexString((await checkpoint.ReadAsync(section.Id)).Span));
        return text.ToString();
    }
}
