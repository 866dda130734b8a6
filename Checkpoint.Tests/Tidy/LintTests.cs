using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Tidy;

/// <summary>Which files the linters look at. <c>tools/lint/self-test.sh</c> without arguments tries every language.</summary>
public sealed class LintTests
{
    [Fact(DisplayName = "A fault fails the linter in a new file and passes in an old one, and a listed old file that is gone is an error")]
    public async Task New_files_only()
    {
        var run = await NativeRun.OfAsync("bash", [Repository.PathOf("tools/lint/self-test.sh"), "sh"], socket: "", TimeSpan.FromMinutes(2));

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.Contains("ok: sh, fault in a new file", run.Out, StringComparison.Ordinal);
    }
}
