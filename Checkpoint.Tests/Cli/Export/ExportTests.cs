using Checkpoint.Cli;
using Checkpoint.Cli.Export;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Tests.Cli.Export.SnapshotSamples;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>How <c>export</c> gets its snapshots, also from a host that cannot give one at once.</summary>
public sealed class ExportTests : IDisposable
{
    private readonly TemporaryFile _file = new();

    public void Dispose() => _file.Dispose();

    [Fact(DisplayName = "A host that is catching up gives the whole export once it has the replica, and the checkpoint is not opened")]
    public async Task Catching_up()
    {
        var refusals = 3;
        await using var host = HostWith(request => request.Command is ReadSnapshot && refusals-- > 0 ? Incomplete(request) : null);

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal("checkpoint: note: node1 is catching up; waiting until it has copied words\n", run.Error);
        Assert.Equal(ExitCode.Ok, run.ExitCode);
        AssertWhole();
        Assert.DoesNotContain(host.Received, command => command is Open);
    }

    [Fact(DisplayName = "The wait for a host that never catches up ends with the timeout and names the cause, even with --skip-unreadable")]
    public async Task Never_caught_up()
    {
        await using var host = HostWith(request => request.Command is ReadSnapshot ? Incomplete(request) : null);

        var run = await CliRun.OfAsync("export", _file.Path, "--skip-unreadable", "--timeout", "2s", "--socket", host.Path);

        Assert.Contains("node1 is catching up, and has not copied words within 2", run.Error, StringComparison.Ordinal);
        Assert.Equal(ExitCode.Of(AisStatus.TryAgain), run.ExitCode);
        Assert.Empty(Directory.GetFiles(Path.GetDirectoryName(_file.Path)!));
    }

    [Fact(DisplayName = "An export at a starting host waits for its count of lost checkpoints")]
    public async Task Loss_not_counted_yet()
    {
        Queue<HostReadiness> start = new([HostReadiness.Saving, HostReadiness.Unknown, HostReadiness.CatchingUp, HostReadiness.Ready]);
        await using var host = HostWith(request => request.Command switch
        {
            GetNodeHosts => Ok(request, new NodeHosts(HostProtocol.Version, [new(FakeGateway.Host, null, start.Dequeue())])),
            GetNodeLoss when start.Count == 0 => Ok(request, new NodeLoss(new(FoundAt: 5, Count: 1, [Samples.Words]))),
            _ => null,
        });

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Contains("the hosts have lost 1 checkpoint", run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A checkpoint that was deleted and created again since the listing is exported as it is now")]
    public async Task Created_again()
    {
        await using var host = HostWith(request => request.Command switch
        {
            ReadSnapshot read when read.Incarnation == Samples.Incarnation => new(request.Id, AisStatus.NotExist),
            ShowCheckpoint => Ok(request, Samples.Detail with { Incarnation = new(Guid.NewGuid()) }),
            _ => null,
        });

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        AssertWhole();
    }

    [Fact(DisplayName = "The first snapshot comes after the question without which a host of 0.9 refuses large keys")]
    public async Task Declares_its_formats()
    {
        await using var host = HostWith(_ => null);

        await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);

        Assert.Equal(
            [typeof(ListVersion3Checkpoints), typeof(ReadSnapshot)],
            host.Received.Where(command => command is ListVersion3Checkpoints or ReadSnapshot).Select(command => command.GetType()));
    }

    [Fact(DisplayName = "On a terminal a line says how far it is, and is gone at the end")]
    public async Task Progress()
    {
        await using var host = HostWith(_ => null);
        var error = new StringWriter();
        var terminal = new Terminal(Stream.Null, error, Stream.Null, false, errorIsTerminal: true, _ => null, TimeProvider.System);

        Assert.Equal(ExitCode.Ok, await new CommandTree(terminal).RunAsync(["export", _file.Path, "--socket", host.Path], CancellationToken.None));

        Assert.StartsWith("\r\e[K[1/1] 0 sections, 0 B ...", error.ToString(), StringComparison.Ordinal);
        Assert.EndsWith("...\r\e[K", error.ToString(), StringComparison.Ordinal);
    }

    private void AssertWhole()
    {
        using var stream = File.OpenRead(_file.Path);
        using var reader = new ExportReader(stream);
        Assert.Collection(
            reader.Records(),
            record => Assert.Equal(new ExportRecord.Checkpoint(Samples.Words, Samples.Attributes, Retention), record),
            record => Assert.Equal(Tag, Assert.IsType<ExportRecord.Section>(record).Tag));
    }
}
