using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli;

[Trait("Category", "Long")]
public sealed class HostCommandTests
{
    private static readonly string[] Program = ["--host-program", HostUnderTest.Assembly()[..^".dll".Length]];

    [Fact(DisplayName = "'checkpoint host' serves from a file and its overrides, outlasts SIGHUP, and stops cleanly on SIGTERM")]
    public async Task Serves()
    {
        await using var cluster = HostCluster.Of(1);
        var file = Path.Combine(cluster.Directory, "my host.conf");
        await File.WriteAllLinesAsync(file, [.. cluster.LinesOf(0), "akka.remote.checkpoint-tcp.hostname = \"127.0.0.1\""]);
        string[] arguments = ["host", "--config", file, "--set", "checkpoint.node-name=mine", "--json", .. Program];
        await using var host = CliProcess.StartBuilt(arguments);
        var line = await host.Out.ReadLineAsync().WaitAsync(HostUnderTest.Patience);
        Assert.True(line is not null, host.ErrorSoFar);
        Assert.Equal(JsonValueKind.Object, JsonElement.Parse(line).ValueKind);
        await using var client = await CheckpointClient.ConnectAsync($"SocketPath={cluster.SocketPath(0)}");

        Signals.Send(host.Pid, Signal.Hup);
        await client.ListAsync();
        Assert.Equal("mine", client.HostName);
        Signals.Send(host.Pid, Signal.Term);

        Assert.Equal(0, (await host.EndAsync()).ExitCode);
    }

    [Theory(DisplayName = "'checkpoint host' exits with 2 and the cause if it has no usable file, or an option that it would ignore")]
    [InlineData("", "--config")]
    [InlineData("--config /nowhere/node.conf", "/nowhere/node.conf")]
    [InlineData("--config=", "--config")]
    [InlineData("--config /dev/null --socket mine", "checkpoint.gateway.socket")]
    public async Task Refused(string arguments, string cause)
    {
        await using var host = CliProcess.StartBuilt(["host", .. Program, .. arguments.Split(' ', StringSplitOptions.RemoveEmptyEntries)]);

        var (exitCode, _, error) = await host.EndAsync();

        Assert.Equal(2, exitCode);
        Assert.Contains(cause, error, StringComparison.Ordinal);
        Assert.DoesNotContain("Unrecognized", error, StringComparison.Ordinal);
    }
}
