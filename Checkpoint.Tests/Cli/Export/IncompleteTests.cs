using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;
using static Checkpoint.Tests.Cli.Export.SnapshotSamples;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>When a host cannot give everything that was asked for, the command does not end with 0 unless the user has allowed that.</summary>
public sealed class IncompleteTests : IDisposable
{
    private readonly TemporaryFile _file = new();

    private string[] Files => Directory.GetFiles(Path.GetDirectoryName(_file.Path)!);

    public void Dispose() => _file.Dispose();

    [Fact(DisplayName = "A host that does not serve has no current list: export waits for it, and gives up without a file")]
    public async Task Not_serving()
    {
        await using var host = Host(request => request.Command switch
        {
            SessionProtocol.GetNodeStatus => Ok(request, Samples.Status with { Serving = false }),
            SessionProtocol.ListCheckpoints => Ok(request, new SessionProtocol.CheckpointList([])),
            _ => null,
        });

        var run = await CliRun.OfAsync("export", _file.Path, "--timeout", "1s", "--socket", host.Path);

        Assert.NotEqual(ExitCode.Ok, run.ExitCode);
        Assert.Empty(Files);
    }

    [Theory(DisplayName = "Content that cannot be read fails the export; --skip-unreadable saves the rest and names what is left out")]
    [InlineData(true, null, "words is quarantined: no host has its content")]
    [InlineData(true, "0a", "words is quarantined at node1, but not at node2")]
    [InlineData(false, null, "words has 1 corrupted sections")]
    public async Task Unreadable(bool isQuarantined, string? otherDigest, string cause)
    {
        await using var host = Host(request => request.Command switch
        {
            SessionProtocol.ReadSnapshot => isQuarantined ? Incomplete(request) : Ok(request, Chunk(hasCorrupted: true)),
            SessionProtocol.ShowCheckpoint => Ok(request, Samples.Detail with { SetAside = true }),
            SessionProtocol.CompareReplicas =>
                Ok(request, new SessionProtocol.ReplicasCompared(1, [new("node1", 0, 0, null), new("node2", 0, 0, otherDigest)])),
            _ => null,
        });

        var run = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);
        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Contains(cause, run.Error, StringComparison.Ordinal);
        Assert.Contains("--skip-unreadable", run.Error, StringComparison.Ordinal);
        Assert.Empty(Files);

        run = await CliRun.OfAsync("export", _file.Path, "--skip-unreadable", "--json", "--socket", host.Path);
        var notes = JsonElement.Parse(run.Out).GetProperty("notes").EnumerateArray();
        Assert.Contains(notes, note => note.GetString()!.StartsWith(cause, StringComparison.Ordinal));
        Assert.Equal([_file.Path], Files);
    }

    [Fact(DisplayName = "A checkpoint that is deleted before its turn fails the export if it was named, and is a note otherwise")]
    public async Task Vanished()
    {
        await using var host = Host(request =>
            request.Command is SessionProtocol.ReadSnapshot or SessionProtocol.ShowCheckpoint ? new(request.Id, AisStatus.NotExist) : null);

        var named = await CliRun.OfAsync("export", _file.Path, "words", "--socket", host.Path);
        Assert.Equal(ExitCode.Refused, named.ExitCode);
        Assert.Empty(Files);

        var all = await CliRun.OfAsync("export", _file.Path, "--socket", host.Path);
        Assert.Equal(ExitCode.Ok, all.ExitCode);
        Assert.Contains("note: words was deleted during the export", all.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A signal leaves the old file and no partial one, also when the host hangs")]
    [InlineData(Signal.Term)]
    [InlineData(Signal.Hup)]
    [Trait("Category", "Long")]
    public async Task Signalled(Signal signal)
    {
        var reading = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var host = new FakeGateway(request =>
        {
            if (request.Command is SessionProtocol.ReadSnapshot)
                reading.TrySetResult();
            return reading.Task.IsCompleted ? [] : [Usual(request)];
        });
        File.WriteAllText(_file.Path, "before");
        await using var export = CliProcess.StartBuilt("export", _file.Path, "--replace", "--timeout", "1m", "--socket", host.Path);
        await reading.Task.WaitAsync(HostUnderTest.Patience);

        Signals.Send(export.Pid, signal);

        var exitCode = (await export.EndAsync()).ExitCode;
        Assert.Equal([_file.Path], Files);
        Assert.Equal((ExitCode.Interrupted, "before"), (exitCode, File.ReadAllText(_file.Path)));
    }

    [Fact(DisplayName = "dump names the corrupted sections that it cannot print, and ends with 1")]
    public async Task Dump_of_corrupted()
    {
        await using var host = Host(
            request => request.Command is SessionProtocol.Read { Elements.Count: 2 } ? new(request.Id, AisStatus.NotExist, "corrupted", 0) : null, Samples.Sections);

        var run = await CliRun.OfAsync("dump", "words", "--raw", "--socket", host.Path);

        Assert.Equal((ExitCode.Refused, "xyz"), (run.ExitCode, run.Out));
        Assert.Contains(@"corrupted sections, whose content is lost: a\x0a", run.Error, StringComparison.Ordinal);
    }

    /// <summary>A host with one checkpoint, which answers as usual where <paramref name="special"/> returns null.</summary>
    private static FakeGateway Host(Func<SessionProtocol.Request, SessionProtocol.Answer?> special, params SectionDescriptor[] sections)
    {
        var isListed = false;
        return new FakeGateway(request =>
        {
            if (request.Command is not SessionProtocol.IterationNext)
                return [special(request) ?? Usual(request)];
            isListed = !isListed;
            return [isListed ? Ok(request, new SessionProtocol.Sections(sections)) : new SessionProtocol.Answer(request.Id, AisStatus.NoSections)];
        });
    }
}
