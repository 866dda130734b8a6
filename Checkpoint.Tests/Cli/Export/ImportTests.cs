using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>What <c>import</c> refuses, and what it leaves when it fails.</summary>
public sealed class ImportTests : IDisposable
{
    private readonly TemporaryFile _file = new();

    public ImportTests()
    {
        using var stream = File.Create(_file.Path);
        using var writer = new ExportWriter(stream);
        writer.Checkpoint(Samples.Words, Samples.Attributes, Samples.Attributes.RetentionDuration);
        foreach (var id in (string[])["a", "b", "c"])
            writer.Section(new SectionId(id), AisTime.End, "x"u8);
        writer.Finish();
    }

    public void Dispose() => _file.Dispose();

    [Fact(DisplayName = "A cut file is exit code 5, and nothing is sent")]
    public async Task Cut()
    {
        await using var host = FakeGateway.Answering(UsualAnswer);
        File.WriteAllBytes(_file.Path, File.ReadAllBytes(_file.Path)[..^1]);

        var run = await CliRun.OfAsync("import", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.StartsWith($"checkpoint: {_file.Path} is cut off: it ends at byte ", run.Error);
        Assert.EndsWith("; nothing was changed\n", run.Error);
        Assert.Empty(host.Received);
    }

    [Theory(DisplayName = "A checkpoint that exists is refused, and with --replace one that a program has open")]
    [InlineData("SA_AIS_ERR_EXIST: there already: words; nothing was changed")]
    [InlineData("SA_AIS_ERR_BUSY: programs have these open, and would keep using the old content: words;", "--replace")]
    public async Task Existing(string message, params string[] options)
    {
        // No host keeps a checkpoint without retention open by itself, so the command does not wait for that.
        await using var host = new FakeGateway(request => request.Command switch
        {
            SessionProtocol.ShowCheckpoint => [Ok(request, Samples.Detail with { RetentionDuration = 0 })],
            SessionProtocol.Open => [new SessionProtocol.Answer(request.Id, AisStatus.Busy, "a program has it open")],
            var command => [Ok(request, UsualAnswer(command))],
        });

        var run = await CliRun.OfAsync(["import", _file.Path, .. options, "--socket", host.Path]);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.StartsWith($"checkpoint: {message}", run.Error);
        Assert.All(host.Received, command => Assert.True(
            command is SessionProtocol.GetNodeStatus or SessionProtocol.GetNodeHosts or SessionProtocol.ListCheckpoints
                or SessionProtocol.ShowCheckpoint or MirrorProtocol.GetMirrors or SessionProtocol.Open { Attributes: null }));
    }

    [Theory(DisplayName = "A cluster below the oldest protocol is refused with the step to take, and is asked nothing else")]
    [InlineData("import")]
    [InlineData("migrate")]
    public async Task Older_protocol(string command)
    {
        await using var host = FakeGateway.Answering(_ => new SessionProtocol.NodeHosts(HostProtocol.Oldest - 1, []));
        string[] arguments = command == "import" ? [_file.Path, "--replace"] : ["redis://127.0.0.1:1", "words"];

        var run = await CliRun.OfAsync([command, .. arguments, "--socket", host.Path]);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Matches($"(?s)node1 runs a cluster of host protocol {HostProtocol.Oldest - 1},.*'checkpoint upgrade'", run.Error);
        Assert.IsType<SessionProtocol.GetNodeHosts>(Assert.Single(host.Received));
    }

    [Fact(DisplayName = "When a section is refused, the checkpoint that was begun is deleted again")]
    public async Task Undone()
    {
        await using var host = Empty(() => AisStatus.NoSpace);

        var run = await CliRun.OfAsync("import", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.StartsWith("checkpoint: SA_AIS_ERR_NO_SPACE: words: full", run.Error);
        Assert.Equal(new SessionProtocol.Unlink(Samples.Words), host.Received.SkipLast(1).Last());
        Assert.IsType<SessionProtocol.Close>(host.Received.Last());
    }

    [Fact(DisplayName = "Sections that are refused for now are sent again")]
    public async Task Repeated()
    {
        var refused = 0;
        await using var host = Empty(() => refused++ == 0 ? AisStatus.TryAgain : AisStatus.Ok);

        var run = await CliRun.OfAsync("import", _file.Path, "--socket", host.Path);

        Assert.Equal((ExitCode.Ok, $"{_file.Path}: 1 checkpoints with 3 sections, 3 B, are in the service\n"), (run.ExitCode, run.Out));
        var creates = host.Received.OfType<SessionProtocol.Change>().SelectMany(change => ((ContentOp.Transaction)change.Op).Changes);
        Assert.Equal(["a", "b", "c", "a", "b", "c"], creates.Select(create => ((ContentOp.CreateSection)create).Id.ToString()));
    }

    [Fact(DisplayName = "An asynchronous checkpoint is on all its replicas before the import ends")]
    public async Task Synchronized()
    {
        await using var host = Empty(() => AisStatus.Ok);

        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("import", _file.Path, "--socket", host.Path)).ExitCode);

        var calls = host.Received.Select(command => command.GetType().Name).Where(name => name is "Change" or "Synchronize" or "Close");
        Assert.Equal(["Change", "Synchronize", "Close"], calls.TakeLast(3));
    }

    [Fact(DisplayName = "An import fails if another command has replaced its checkpoint meanwhile, and leaves the other's alone")]
    public async Task Replaced_meanwhile()
    {
        var other = Samples.Detail with { NumOpeners = 1, UsedSize = 0, Incarnation = new(Guid.NewGuid()) };
        await using var host = new FakeGateway(
            request => [request.Command is SessionProtocol.ShowCheckpoint ? Ok(request, other) : AnswerOfEmpty(request)]);

        var run = await CliRun.OfAsync("import", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Contains("has deleted words during the import", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain(host.Received, command => command is SessionProtocol.Unlink);
    }

    [Fact(DisplayName = "Checkpoints are created side by side, and those with a short retention stay open until all are there")]
    public async Task Side_by_side()
    {
        const int AtOnce = 8;
        WriteMany(5 * AtOnce, AisTime.NanosecondsPerSecond);
        List<SessionProtocol.Request> opens = [];
        await using var host = new FakeGateway(request =>
        {
            if (request.Command is not SessionProtocol.Open || opens.Count == AtOnce)
                return [AnswerOfEmpty(request)];
            opens.Add(request);
            return opens.Count == AtOnce ? [.. opens.Select(open => AnswerOfEmpty(open))] : [];
        });

        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("import", _file.Path, "--socket", host.Path)).ExitCode);

        Assert.Equal(5 * AtOnce, host.Received.OfType<SessionProtocol.Close>().Count());
        Assert.All(host.Received.TakeLast(5 * AtOnce), command => Assert.IsType<SessionProtocol.Close>(command));
    }

    [Fact(DisplayName = "When one checkpoint is refused, all others are deleted again, also those that are closed or were being created")]
    public async Task All_undone()
    {
        WriteMany(100, AisTime.End);
        CheckpointName refused = "name50";
        await using var host = new FakeGateway(request => request.Command is SessionProtocol.Open open && open.Name.Equals(refused)
            ? [new SessionProtocol.Answer(request.Id, AisStatus.NoResources, "full")]
            : [AnswerOfEmpty(request)]);

        var run = await CliRun.OfAsync("import", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.NotEmpty(host.Received.OfType<SessionProtocol.Close>());
        var made = host.Received.OfType<SessionProtocol.Open>().Select(open => open.Name).Where(name => !name.Equals(refused)).ToHashSet();
        Assert.InRange(made.Count, 51, 80);
        Assert.Equal(made, host.Received.OfType<SessionProtocol.Unlink>().Select(unlink => unlink.Name).ToHashSet());
    }

    private void WriteMany(int count, long retention)
    {
        using var stream = File.Create(_file.Path);
        using var writer = new ExportWriter(stream);
        for (var number = 0; number < count; number++)
        {
            writer.Checkpoint($"name{number}", Samples.Attributes, retention);
            writer.Section(new SectionId("a"), AisTime.End, "x"u8);
        }

        writer.Finish();
    }

    /// <summary>A host without checkpoints.</summary>
    private static FakeGateway Empty(Func<AisStatus> create) => new(request => [AnswerOfEmpty(request, create)]);

    private static SessionProtocol.Answer AnswerOfEmpty(
        SessionProtocol.Request request, Func<AisStatus>? create = null) => request.Command switch
    {
        SessionProtocol.ListCheckpoints => Ok(request, new SessionProtocol.CheckpointList([])),
        SessionProtocol.ShowCheckpoint => Ok(request, Samples.Detail with { NumOpeners = 1, UsedSize = 0 }),
        SessionProtocol.Change when create?.Invoke() is { } status and not AisStatus.Ok =>
            new SessionProtocol.Answer(request.Id, status, "full"),
        var other => Ok(request, UsualAnswer(other)),
    };

    private static SessionProtocol.Result? UsualAnswer(SessionProtocol.Command command) =>
        command is SessionProtocol.GetNodeHosts ? new SessionProtocol.NodeHosts(HostProtocol.Version, []) : Samples.Answer(command);

    private static SessionProtocol.Answer Ok(SessionProtocol.Request request, SessionProtocol.Result? body) => new(request.Id, AisStatus.Ok, Body: body);
}
