using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;

namespace Checkpoint.Tests.Client;

public sealed class ProtocolQuestionTests
{
    [Fact(DisplayName = "A client asks for the cluster's protocol until the upgrade, and never after it")]
    public async Task Until_the_upgrade()
    {
        var answers = new Queue<int>([0, ProtocolFor.Standbys - 1, ProtocolFor.Standbys]);
        await using var host = FakeGateway.Answering(_ => new SessionProtocol.NodeHosts(answers.Dequeue(), []));
        var options = new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Path };
        await using var client = await CheckpointClient.ConnectAsync(options);

        var withoutView = await Assert.ThrowsAsync<CheckpointException>(RequireAsync);
        var beforeUpgrade = await Assert.ThrowsAsync<CheckpointException>(RequireAsync);
        await RequireAsync();
        await RequireAsync();

        Assert.Equal((AisStatus.TryAgain, AisStatus.NotSupported), (withoutView.Status, beforeUpgrade.Status));
        Assert.Contains("'checkpoint upgrade'", beforeUpgrade.Reason, StringComparison.Ordinal);
        Assert.Equal(3, host.Received.OfType<SessionProtocol.GetNodeHosts>().Count());

        Task RequireAsync() => client.RequireProtocolAsync(ProtocolFor.Standbys, "this", CancellationToken.None).AsTask();
    }
}
