using System.Text.Json;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Cli;

/// <summary>The members of <c>status --json</c> that a small, healthy cluster leaves empty. The expected texts are those of 0.10.</summary>
public sealed class StatusJsonTests
{
    [Theory(DisplayName = "status --json has the documented members for a store, a loss, relays, mirrors and Redis users")]
    [InlineData("store", """{"directory":"/store","checkpoints":1,"bytes":2,"lag":3,"failing":true}""")]
    [InlineData("lastLoss", """{"checkpoints":2,"foundAt":5,"names":["words"]}""")]
    [InlineData("relay", "\"edge\"")]
    [InlineData("relays", """[{"name":"edge","address":"127.0.0.2","clients":4}]""")]
    [InlineData("notMirrored", "6")]
    [InlineData("mirrors", """[{"name":"far","state":"following","detail":"fine","sender":"node2","hasCopy":true,"lagSeconds":1.235}]""")]
    [InlineData("redisUsers", """
        [{"user":"shop","connections":1,"bytesBuffered":2,"commands":3,"p50":4,"p99":5,
        "databases":[{"number":0,"checkpoint":"carts","keys":6,"bytesUsed":8,"bytesMax":9,"cache":true,"evicted":10}],
        "refusals":[{"command":"EVAL","count":11,"lastTime":12,"lastReason":"unknown"}]}]
        """)]
    public async Task Member(string name, string expected)
    {
        var status = await StatusAsync();

        Assert.Equal(expected.ReplaceLineEndings(""), JsonSerializer.Serialize(status.GetProperty(name)));
    }

    [Fact(DisplayName = "status --json shows the progress of a host only while it catches up")]
    public async Task Progress()
    {
        var nodes = (await StatusAsync()).GetProperty("nodes");

        Assert.Contains("\"readiness\":\"ready\",\"clockOffset\":", JsonSerializer.Serialize(nodes[0]), StringComparison.Ordinal);
        Assert.Contains(
            "\"release\":null,\"readiness\":\"catching-up\",\"checkpointsLeft\":7,\"bytesCopied\":8,\"clockOffset\":",
            JsonSerializer.Serialize(nodes[1]),
            StringComparison.Ordinal);
    }

    private static async Task<JsonElement> StatusAsync()
    {
        await using var host = FakeGateway.Answering(Answer);
        var run = await CliRun.OfAsync("status", "--json", "--socket", host.Path);
        return JsonElement.Parse(run.Out);
    }

    private static Result? Answer(Command command) => command switch
    {
        GetNodeStore => new NodeStore("/store", new(1, 2, 3, IsFailing: true, Missing: 0), SaveLevel.Memory),
        GetNodeLoss => new NodeLoss(new(FoundAt: 5, Count: 2, [Samples.Words])),
        GetNodeRelays => new NodeRelays("edge", [new("edge", "127.0.0.2", 4)]),
        GetNodeHosts => new NodeHosts(10,
        [
            new(FakeGateway.Host, new("0.10.0", 10, 10), HostReadiness.Ready),
            new(Samples.Other, null, HostReadiness.CatchingUp) { CheckpointsLeft = 7, BytesCopied = 8 },
        ]),
        GetNodeRedis => new NodeRedis([new("shop", 1, 2, 3, 4, 5)], [new("shop", 0, "carts", new(6, 7, 8), 9, IsCache: true, 10)]),
        GetRedisRefusals => new RedisRefusals([new("shop", "EVAL", 11, 12, "unknown")]),
        MirrorProtocol.GetMirrors => new MirrorProtocol.NodeMirrors(
            Guid.Empty, 0, 6, [new("far", MirrorState.Following, "fine", "node2", HasRound: true, Lag: 1_234_567_890, LagMax: 0)]),
        _ => Samples.Answer(command),
    };
}
