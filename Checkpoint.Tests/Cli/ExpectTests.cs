using Checkpoint.Cli;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Cli;

/// <summary><c>status --expect</c> as the signal to stop the next host.</summary>
public sealed class ExpectTests
{
    private static readonly NodeStatus Reachable =
        Samples.Status with { Nodes = [.. Samples.Status.Nodes.Select(node => node with { Reachability = "reachable" })] };

    [Theory(DisplayName = "A host counts only if it is known to hold everything")]
    [InlineData(HostReadiness.CatchingUp, "catching up: 80 MiB copied, 2 checkpoints to go")]
    [InlineData(HostReadiness.Saving, "writing its store")]
    [InlineData(HostReadiness.StoreFailing, "its store is failing")]
    [InlineData(HostReadiness.Unknown, "unknown")]
    [InlineData((HostReadiness)99, "unknown")]
    public async Task Not_ready(HostReadiness readiness, string text)
    {
        var other = new HostReport(Samples.Other, null, readiness) { CheckpointsLeft = 2, BytesCopied = 80 << 20 };
        await using var host = FakeGateway.Answering(command =>
            command is GetNodeHosts ? new NodeHosts(5, [new(FakeGateway.Host, null, HostReadiness.Ready), other]) : Whole(command));

        var run = await CliRun.OfAsync("status", "--expect", "2", "--socket", host.Path);

        Assert.Equal(ExitCode.HostsMissing, run.ExitCode);
        Assert.Contains($"not ready node2 ({text})", run.Out.Split('\n'));
    }

    [Fact(DisplayName = "There is no signal while the journal is unavailable")]
    public async Task Without_journal()
    {
        await using var host = FakeGateway.Answering(command =>
            command is GetNodeStatus ? Reachable with { JournalAway = true } : Whole(command));

        var run = await CliRun.OfAsync("status", "--expect", "2", "--socket", host.Path);

        Assert.Equal(ExitCode.HostsMissing, run.ExitCode);
        Assert.Contains("the journal cannot record a view", run.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "There is no signal during a danger, unless that very one is ignored")]
    [InlineData(Alarm.CertificateExpired)]
    [InlineData(Alarm.ClocksDiffer)]
    [InlineData(Alarm.UsersDiffer)]
    [InlineData(Alarm.JournalDegraded)]
    public async Task Danger(string kind)
    {
        await using var host = FakeGateway.Answering(command =>
            command is GetNodeAlarms ? new NodeAlarms([new(kind, "the danger", "the advice", [])]) : Whole(command));
        string[] status = ["status", "--expect", "2", "--socket", host.Path];

        var refused = await CliRun.OfAsync([.. status, "--ignore", "missing"]);
        var ignored = await CliRun.OfAsync([.. status, "--ignore", kind]);

        Assert.Equal((ExitCode.HostsMissing, ExitCode.Ok), (refused.ExitCode, ignored.ExitCode));
        Assert.Contains($"({kind}): the danger", refused.Error, StringComparison.Ordinal);
    }

    private static Result? Whole(Command command) => command switch
    {
        GetNodeStatus => Reachable,
        GetNodeMissing => new NodeMissing([]),
        _ => Samples.Answer(command),
    };
}
