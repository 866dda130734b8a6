using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli;

/// <summary><c>top</c>: what happened between two looks at a host.</summary>
public sealed class TopTests
{
    [Fact(DisplayName = "Piped, top shows one plain frame: rates between two looks, latencies by the buckets they fell in, the last takeovers, the busiest checkpoints")]
    public async Task Frame()
    {
        await using var host = Busy();

        var run = await CliRun.OfAsync("top", "--interval", "100ms", "--socket", host.Path);

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.DoesNotContain('\e', run.Out);
        Assert.StartsWith("view 3, serving, 1 of 3 hosts; answered by node1\ncheckpoints 1, memory 2 KiB of 1 GiB, clients 1\nmissing node3 since ", run.Out);
        Assert.Matches(@"\nHOST   REACHABILITY  IN VIEW  PRIMARIES  UPDATES/S  ROUND TRIP  LONGEST GAP\nnode1  reachable     yes +1 +[\d,.]+ +- +-\nnode2  unreachable   yes +0 +0 +0.42 ms +250 ms\n", run.Out);
        Assert.Matches(@"\nCALLS AT node1  CALLS/S  FAILED/S  P50 UP TO  P99 UP TO\noverwrite +[\d,.]+ +[\d,.]+ +0.005 ms +longer\n\n", run.Out);
        Assert.Matches(@"\n127.0.0.1:4712  2023-11-14T22:13:21.500Z     3       2080 ms\n", run.Out);
        Assert.Matches(@"\nCHECKPOINT  UPDATES/S  SECTIONS   SIZE  PRIMARY\nwords +[\d,.]+ +2  2 KiB  node1\n$", run.Out);
    }

    [Fact(DisplayName = "With --json each frame is one line, and rates are what was counted by the time between the looks")]
    public async Task Json()
    {
        await using var host = Busy();

        var run = await CliRun.OfAsync("top", "--json", "--count", "2", "--interval", "100ms", "--socket", host.Path);

        var frames = run.Out.TrimEnd('\n').Split('\n').Select(line => JsonDocument.Parse(line).RootElement).ToList();
        Assert.Equal(2, frames.Count);
        foreach (var frame in frames)
        {
            var call = Assert.Single(frame.GetProperty("calls").EnumerateArray());
            var updates = frame.GetProperty("checkpoints")[0].GetProperty("updatesPerSecond").GetDouble();
            Assert.InRange(updates, 0.1, 600); // 50 in a tenth of a second at least; a timer may end a little before that.
            Assert.Equal(2, call.GetProperty("perSecond").GetDouble() / updates, 0.1);
            Assert.Equal(0.1, call.GetProperty("failedPerSecond").GetDouble() / call.GetProperty("perSecond").GetDouble(), 0.05);
        }
    }

    [Fact(DisplayName = "top exits with 3 if the host ends the connection at a question")]
    public async Task Ended_connection()
    {
        await using var host = new FakeGateway(request => request.Command is SessionProtocol.GetActivity
            ? null
            : [new SessionProtocol.Answer(request.Id, AisStatus.Ok, Body: Samples.Answer(request.Command))]);

        Assert.Equal(ExitCode.Unreachable, (await CliRun.OfAsync("top", "--socket", host.Path)).ExitCode);
    }

    /// <summary>Between two questions 100 writes end, ten of them in TIMEOUT after more than it counts, and 50 updates are done.</summary>
    private static FakeGateway Busy()
    {
        var looks = 0;
        return FakeGateway.Answering(command => command is not SessionProtocol.GetActivity
            ? Samples.Answer(command)
            : new SessionProtocol.Activity(
                [5_000, 10_000],
                [
                    new("overwrite", AisStatus.Ok, [1000 + (90L * ++looks), 0, 0]),
                    new("overwrite", AisStatus.Timeout, [0, 0, 10L * looks]),
                    new("administration", AisStatus.Ok, [7L * looks, 0, 0]),
                ],
                [new(Samples.Row.Incarnation, 50L * looks)]));
    }
}
