using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cli;

public sealed class VerifyTests
{
    private static readonly SessionProtocol.CheckpointRow Row = new(Samples.Words, new(Guid.NewGuid()), false, CreationFlags.WriteAllReplicas, 2, 5, "node1", false);

    [Theory(DisplayName = "verify names the checkpoints whose replicas differ or are quarantined, and exits with 8 for a difference")]
    [InlineData("aa", ExitCode.Ok, "1 checkpoint compared, 0 with replicas that differ\n")]
    [InlineData(null, ExitCode.Ok, "words at update 9: no difference\n  node1  aa  2 sections, 5 bytes\n  node2  quarantined\n1 checkpoint compared, 0 with replicas that differ\n")]
    [InlineData(
        "bb",
        ExitCode.ReplicasDiffer,
        "words at update 9: the replicas differ\n  node1  aa  2 sections, 5 bytes\n  node2  bb  2 sections, 5 bytes\n1 checkpoint compared, 1 with replicas that differ\n")]
    public async Task Text(string? second, int exitCode, string said)
    {
        await using var host = Host(second);

        var run = await CliRun.OfAsync("verify", "--socket", host.Path);

        Assert.Equal((exitCode, said), (run.ExitCode, run.Out));
    }

    [Fact(DisplayName = "verify NAME shows the digests of that checkpoint, and refuses a name that does not exist")]
    public async Task Named()
    {
        await using var host = Host("aa");

        using var json = JsonDocument.Parse((await CliRun.OfAsync("verify", "words", "--json", "--socket", host.Path)).Out);

        Assert.Equal("aa", json.RootElement.GetProperty("checkpoints")[0].GetProperty("replicas")[1].GetProperty("digest").GetString());
        Assert.Equal(ExitCode.Refused, (await CliRun.OfAsync("verify", "other", "--socket", host.Path)).ExitCode);
    }

    private static FakeGateway Host(string? second) => FakeGateway.Answering(command => command is SessionProtocol.ListCheckpoints
        ? new SessionProtocol.CheckpointList([Row])
        : new SessionProtocol.ReplicasCompared(9, [new("node1", 2, 5, "aa"), new("node2", 2, 5, second)]));
}
