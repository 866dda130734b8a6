using Checkpoint.Cli;
using Checkpoint.Cli.Connection;

namespace Checkpoint.Tests.Cli;

/// <summary>What shells offer.</summary>
public sealed class CompletionTests
{
    [Theory(DisplayName = "bash completes commands, options, their values, and the names of checkpoints and nodes")]
    [InlineData("checkpoint unl", "unlink")]
    [InlineData("checkpoint put words s --ki", "--kind")]
    [InlineData("./checkpoint put words s --kind all", "all-replicas")]
    [InlineData("checkpoint certs ", "init")]
    [InlineData("checkpoint --timeout 30s show w", "words")]
    [InlineData("checkpoint --timeout 30s drain node", "node1 node2")]
    [InlineData("checkpoint --timeout 30s show nothing", "")]
    [Trait("Category", "Long")]
    public async Task Bash(string line, string offered)
    {
        await using var host = FakeGateway.Answering(Samples.Answer);
        var script = $$"""
            program=("$@"); export {{SocketCandidates.Variable}}='{{host.Path}}'
            checkpoint() { "${program[@]}" "$@"; }
            source <(checkpoint completion bash)
            COMP_LINE='{{line}}' COMP_POINT={{line.Length}}
            _checkpoint checkpoint
            echo "${COMPREPLY[*]}"
            """;

        await using var bash = CliProcess.StartIn(script);

        Assert.Equal((ExitCode.Ok, offered + "\n", ""), await bash.EndAsync());
    }

    [Theory(DisplayName = "Every shell has its script")]
    [InlineData("bash", "complete -o default -F _checkpoint checkpoint")]
    [InlineData("zsh", "compdef _checkpoint checkpoint")]
    [InlineData("fish", "complete -c checkpoint -a '(__checkpoint_complete)'")]
    public async Task Scripts(string shell, string last) => Assert.EndsWith($"\n{last}\n", (await CliRun.OfAsync("completion", shell)).Out);

    [Fact(DisplayName = "--help asks no host")]
    public async Task Help()
    {
        await using var host = FakeGateway.Answering(Samples.Answer);

        var run = await CliRun.OfAsync("--help", "--socket", host.Path);

        Assert.Contains("\n  show ", run.Out);
        Assert.Empty(host.Received);
    }

    [Fact(DisplayName = "Without a host there are no names, and no message")]
    public async Task No_host()
    {
        var run = await CliRun.OfAsync(["[suggest:16]", "checkpoint show "], "", CancellationToken.None, new() { [SocketCandidates.Variable] = "/nowhere/h.sock" });

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
        Assert.DoesNotContain("words", run.Out);
    }
}
