using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Client;

/// <summary>A client at a host of 0.10, whose cluster may be below the oldest protocol.</summary>
public sealed class ProtocolQuestionTests
{
    private const int TooOld = HostProtocol.Oldest - 1;

    private static readonly string Refusal =
        $"node1 runs a cluster of host protocol {TooOld}, and this release needs {HostProtocol.Oldest}: "
        + "once all its hosts run 0.10, run 'checkpoint upgrade' there";

    [Fact(DisplayName = "An open waits for a view, is refused until the upgrade, and asks nothing after it")]
    public async Task Until_the_upgrade()
    {
        await using var host = HostWith(0, TooOld, HostProtocol.Oldest);
        await using var client = await ConnectAsync(host);

        var refusal = await Assert.ThrowsAsync<CheckpointException>(async () => await client.OpenAsync("early"));
        await client.OpenAsync("a");
        await client.OpenAsync("b");

        Assert.Equal((AisStatus.NotSupported, Refusal), (refusal.Status, refusal.Reason));
        Assert.Equal(
            [typeof(GetNodeHosts), typeof(GetNodeHosts), typeof(GetNodeHosts), typeof(Open), typeof(Open)],
            host.Received.Select(command => command.GetType()));
    }

    [Theory(DisplayName = "Below the oldest protocol, no leader or copy begins")]
    [InlineData("leader")]
    [InlineData("job")]
    [InlineData("copy")]
    public async Task No_weaker_result(string role)
    {
        await using var host = HostWith(TooOld);
        await using var client = await ConnectAsync(host);

        var refusal = await Assert.ThrowsAsync<CheckpointException>(() => role switch
        {
            "leader" => client.RunAsActiveAsync("n", (_, _) => Task.CompletedTask),
            "job" => new JobRole(client, "n", attributes: null, (_, _, _) => Task.CompletedTask).RunAsync(CancellationToken.None),
            _ => new SectionCopy(client, "n").CatchUpAsync(CancellationToken.None),
        });

        Assert.Equal((AisStatus.NotSupported, Refusal), (refusal.Status, refusal.Reason));
        Assert.All(host.Received, command => Assert.IsType<GetNodeHosts>(command));
    }

    [Theory(DisplayName = "Below the oldest protocol, a command that opens a checkpoint names the step")]
    [InlineData("get", "words", "a")]
    [InlineData("dump", "words")]
    public async Task Command_line(params string[] arguments)
    {
        await using var host = HostWith(TooOld);

        var run = await CliRun.OfAsync([.. arguments, "--socket", host.Path]);

        Assert.Equal(Checkpoint.Cli.ExitCode.Refused, run.ExitCode);
        Assert.Contains(Refusal, run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Below the oldest protocol, status still works")]
    public async Task Status_works()
    {
        await using var host = HostWith(TooOld);

        var run = await CliRun.OfAsync("status", "--socket", host.Path);

        Assert.Equal(Checkpoint.Cli.ExitCode.Ok, run.ExitCode);
        Assert.Contains($"protocol {TooOld}", run.Out, StringComparison.Ordinal);
    }

    /// <param name="protocols">The answers in turn. The last one stays.</param>
    private static FakeGateway HostWith(params int[] protocols)
    {
        var asked = 0;
        var handles = 0UL;
        return new(request => [new Answer(request.Id, AisStatus.Ok, Body: BodyOf(request.Command))])
        {
            Greeting = () => FakeGateway.LastWelcome,
        };

        Result? BodyOf(Command command) => command switch
        {
            GetNodeHosts => (NodeHosts)Cli.Samples.Answer(command)! with { Protocol = protocols[Math.Min(asked++, protocols.Length - 1)] },
            Open => new Opened(Interlocked.Increment(ref handles), Cli.Samples.Incarnation, Cli.Samples.Attributes),
            _ => Cli.Samples.Answer(command),
        };
    }

    private static ValueTask<CheckpointClient> ConnectAsync(FakeGateway host) =>
        CheckpointClient.ConnectAsync(new CheckpointClientOptions { Transport = ClientTransport.Socket, SocketPath = host.Path });
}
