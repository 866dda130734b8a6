using Checkpoint.Cli;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Cli;

public sealed class FirstUseTests
{
    [Theory(DisplayName = "A new user is told what a line does not do, and what would")]
    [InlineData("set a b c", "did you mean put?")]
    [InlineData("stop", "Ctrl-C")]
    [InlineData("put a b c --ttl 1h", "did you mean --expires?")]
    [InlineData("put a b --ttl 1h", "did you mean --expires?")]
    [InlineData("delete orders", "did you mean unlink")]
    [InlineData("put a b", "--file -")]
    [InlineData("--help", "Read and change content:")]
    [InlineData("export - --force", "--force has no effect without --replace")]
    [InlineData("import none --backup b", "--backup has no effect without --replace")]
    [InlineData("manual --timeout 1s", "--timeout has no effect")]
    [InlineData("manual", "--socket has no effect")]
    [InlineData("manual --json", "{\"warning\":\"--json has no effect")]
    public async Task Told(string line, string text)
    {
        var run = await CliRun.OfAsync([.. line.Split(' '), "--socket", "/nonexistent"]);

        Assert.Contains(text, run.Error + run.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "An option is refused if the command would otherwise succeed at something else than the user has asked for")]
    [InlineData("status --takeovers --expect 3 --socket /nonexistent", "--expect has no effect with --takeovers")]
    [InlineData("mirror status --host 127.0.0.1:1 --data /nonexistent", "--host has no effect")]
    [InlineData("relay 127.0.0.1:1 --socket /nonexistent --host-program /nonexistent", "--socket has no effect")]
    [InlineData("mirror run 127.0.0.1:1 --data /nonexistent/a --host 127.0.0.1:2 --host-program /nonexistent", "--host has no effect")]
    [InlineData("serve --certificate /nonexistent --data /proc/none --host-program /nonexistent", "--certificate has no effect")]
    public async Task Misleading_option(string line, string text)
    {
        var run = await CliRun.OfAsync(line.Split(' '));

        Assert.Equal(ExitCode.Usage, run.ExitCode);
        Assert.Contains($"checkpoint: {text}", run.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A command that is given its hosts uses the credentials, and does not warn of them")]
    [InlineData("relay a.example")]
    [InlineData("mirror run a.example --data /nonexistent/copy")]
    public async Task Credentials_in_use(string line)
    {
        var run = await CliRun.OfAsync([.. line.Split(' '), "--secret-file", "/nonexistent/secret", "--host-program", "/nonexistent/host"]);

        Assert.Contains("/nonexistent/", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("has no effect", run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A get that times out does not say that it may have been done")]
    public async Task Read_times_out()
    {
        await using var host = FakeGateway.Refusing(AisStatus.Timeout, "no answer; it may have been done");

        var run = await CliRun.OfAsync("get", "a", "b", "--socket", host.Path, "--timeout", "2s");

        Assert.Contains("nothing was changed", run.Error, StringComparison.Ordinal);
        Assert.DoesNotContain("been done", run.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "put warns of options that differ from what exists, and not of those that a script repeats")]
    [Trait("Category", "Long")]
    public async Task Put_again()
    {
        await using var cluster = HostCluster.Of(1);
        await cluster.RunAsync(0);
        string[] put = ["put", "my orders", "7", "x"];
        await cluster.CommandAsync(0, put);

        var other = await cluster.CommandAsync(0, [.. put, "--retention", "5m", "--max-sections", "9"]);
        var same = await cluster.CommandAsync(0, [.. put, "--retention", "forever", "--kind", "all-replicas"]);

        Assert.Equal((ExitCode.Ok, ""), (other.ExitCode, same.Error));
        Assert.Matches("--retention has no effect.*checkpoint retention 'my orders' 5m", other.Error);
        Assert.Contains("--max-sections has no effect", other.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "--host takes a connection string, and uses the first of its hosts that answers")]
    [Trait("Category", "Long")]
    public async Task Connection_string()
    {
        await using var cluster = HostCluster.Of(2);
        await cluster.RunAsync(0);

        var run = await CliRun.OfAsync("list", "--host", $"{cluster.AddressOf(1)},{cluster.AddressOf(0)};SecretFile={TestSecret.File}");

        Assert.Equal((ExitCode.Ok, ""), (run.ExitCode, run.Error));
    }
}
