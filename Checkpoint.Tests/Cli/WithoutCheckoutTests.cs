using Checkpoint.Cli;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Cli;

/// <summary>What the installed command line shows, and what it says when it cannot build a C program.</summary>
public sealed class WithoutCheckoutTests
{
    [Theory(DisplayName = "Help, man page, completion and suggestions name what needs a checkout only in a checkout")]
    [InlineData("  faults ", "--help")]
    [InlineData("--c ", "bench", "--help")]
    [InlineData("--peers", "bench", "--help")]
    [InlineData("--rounds", "bench", "--help")]
    [InlineData("--row", "bench", "--help")]
    [InlineData("checkpoint faults", "manual")]
    [InlineData("peers", "manual")]
    [InlineData("faults", "[suggest:13]", "checkpoint fa")]
    [InlineData("--peers", "[suggest:19]", "checkpoint bench --")]
    [InlineData("faults?", "faultss")]
    [InlineData("--peers", "bench", "--peerz")]
    public async Task Hidden(string text, params string[] arguments)
    {
        var installed = await CliRun.OfAsync(arguments);
        var inCheckout = await RunAsync(arguments, new() { ["CHECKPOINT_HOME"] = Repository.PathOf("") });

        Assert.DoesNotContain(text, installed.Out + installed.Error, StringComparison.Ordinal);
        Assert.Contains(text, inCheckout.Out + inCheckout.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A hidden command or option is accepted, and says that it needs a checkout")]
    [InlineData("faults", "--minutes", "1")]
    [InlineData("bench", "--c")]
    [InlineData("bench", "--peers", "--rounds", "1", "--row", "c")]
    public async Task Accepted(params string[] arguments)
    {
        var run = await CliRun.OfAsync(arguments);

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains("is for a checkout of the sources", run.Error, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "conformance without a compiler, or without a cache that it can write to, says what to do")]
    [InlineData(false, "/dev/null", "next: apt-get install gcc make libc6-dev")]
    [InlineData(true, "/dev/null", "next: set XDG_CACHE_HOME")]
    [InlineData(true, "", "HOME is not set")]
    public async Task Cannot_compile(bool hasCompiler, string home, string text)
    {
        if (hasCompiler)
            Native.NativeBuild.RequireCompiler();
        var path = hasCompiler ? Environment.GetEnvironmentVariable("PATH")! : "/nowhere";

        var run = await RunAsync(["conformance", "--list"], new() { ["PATH"] = path, ["HOME"] = home });

        Assert.Equal(ExitCode.LocalFile, run.ExitCode);
        Assert.Contains(text, run.Error, StringComparison.Ordinal);
    }

    private static Task<CliRun> RunAsync(string[] arguments, Dictionary<string, string> environment) =>
        CliRun.OfAsync(arguments, "", CancellationToken.None, environment);
}
