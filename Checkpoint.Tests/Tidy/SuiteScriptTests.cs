using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Tidy;

/// <summary>How test.sh runs and counts tests. A script stands in for <c>dotnet test</c>.</summary>
[Trait("Category", "Long")]
public sealed class SuiteScriptTests : IDisposable
{
    private readonly Scratch _folder = new();
    private string? _message;

    public SuiteScriptTests()
    {
        // It prints noise, and delivers the results that the test has prepared.
        _folder.Write("dotnet", """
            #!/bin/sh
            cd "$(dirname "$0")" || exit
            echo "a line of Akka's log"
            while [ "$1" != --results-directory ]; do shift; done
            [ ! -e next.trx ] || mv next.trx "$2/tests.trx"
            exit "$(cat exit-code)"
            """);
        File.SetUnixFileMode(_folder.PathOf("dotnet"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "The runs are added up, and the output of the tests goes to a file")]
    public async Task Passes()
    {
        var first = await RunAsync("first", 0, ("A", "Passed"), ("B", "NotExecuted"));
        await RunAsync("second", 0, ("C", "Passed"));

        Assert.Equal((0, "2 passed, 0 failed, 1 skipped"), await ClosingLineAsync());
        Assert.DoesNotContain("Akka", first.Out, StringComparison.Ordinal);
        Assert.Contains("Akka", File.ReadAllText(_folder.PathOf("results/first/output.log")), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The report adds up the time of a class over its tests and runs")]
    public async Task Slowest_classes()
    {
        await RunAsync("first", 0, ("A", "Passed"), ("B", "Passed"));
        await RunAsync("second", 0, ("C", "Passed"));

        Assert.Contains(" 4.5 s  Specs\n", (await ScriptAsync("report")).Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "The report has the time of each phase, and adds up its tests by folder")]
    public async Task Phases_and_folders()
    {
        await RunAsync("first", 0, ("A", "Passed"), ("B", "Passed"));
        await RunAsync("second", 0, ("C", "Passed"));

        Assert.Matches(@"first took \d+ s.*\n +3\.0 s  Cli\n.*second took \d+ s.*\n +1\.5 s  Cli\n", (await ScriptAsync("report")).Out);
    }

    [Fact(DisplayName = "A failed test is shown with its message, and fails the suite")]
    public async Task Fails()
    {
        await RunAsync("first", 1, ("A", "Passed"), ("B", "Failed"));

        Assert.Contains("Specs.B: shown B\nwhy B <failed>", (await ScriptAsync("report")).Out, StringComparison.Ordinal);
        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), await ClosingLineAsync());
    }

    [Fact(DisplayName = "A test that has failed once fails the suite, even if it passes in a later run")]
    public async Task Passes_later()
    {
        await RunAsync("first", 1, ("A", "Failed"));

        await RunAsync("again", 0, ("A", "Passed"));

        Assert.Contains("output of A", File.ReadAllText(_folder.PathOf("results/first/failures.txt")), StringComparison.Ordinal);
        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), await ClosingLineAsync());
    }

    [Fact(DisplayName = "A test that is skipped for lack of a package fails the suite")]
    public async Task Lacks_package()
    {
        _message = Needs.Unmet("no-such-program");

        await RunAsync("first", 0, ("A", "Passed"), ("B", "NotExecuted"));

        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), await ClosingLineAsync());
    }

    [Fact(DisplayName = "A run that crashes fails the suite")]
    public async Task Crashes()
    {
        Prepare(1, isAborted: true, ("A", "Passed"));

        await ScriptAsync("run", "first", "Category=Long");

        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), await ClosingLineAsync());
    }

    [Fact(DisplayName = "A run that leaves no results fails the suite")]
    public async Task No_results()
    {
        await RunAsync("first", 0, ("A", "Passed"));

        await ScriptAsync("run", "second", "Category=Long");

        Assert.Equal((1, "1 passed, 1 failed, 0 skipped"), await ClosingLineAsync());
    }

    [Fact(DisplayName = "A suite in which no test ran does not pass")]
    public async Task Empty()
    {
        await RunAsync("first", 0);

        Assert.Equal((1, "0 passed, 0 failed, 0 skipped"), await ClosingLineAsync());
    }

    private Task<NativeRun> RunAsync(string name, int exitCode, params (string Test, string Outcome)[] results)
    {
        Prepare(exitCode, isAborted: false, results);
        return ScriptAsync("run", name, "Category=Long");
    }

    private async Task<(int ExitCode, string Line)> ClosingLineAsync()
    {
        var report = await ScriptAsync("report");
        return (report.ExitCode, report.Out.TrimEnd().Split('\n')[^1]);
    }

    private void Prepare(int exitCode, bool isAborted, params (string Test, string Outcome)[] results)
    {
        var rows = results.Select(result => $"""
            <UnitTestResult testId="{result.Test}" testName="shown {result.Test}" outcome="{result.Outcome}" duration="00:00:01.5">
              <Output>
                <StdOut>output of {result.Test}</StdOut>
                <ErrorInfo><Message>{_message ?? $"why {result.Test} &lt;failed&gt;"}</Message></ErrorInfo>
              </Output>
            </UnitTestResult>
            """);
        var methods = results.Select(result => $"""
            <UnitTest id="{result.Test}"><TestMethod className="Checkpoint.Tests.Cli.Specs" name="{result.Test}" /></UnitTest>
            """);
        var abort = isAborted ? "<RunInfo><Text>The active test run was aborted. Reason: Test host process crashed</Text></RunInfo>" : "";
        _folder.Write("exit-code", $"{exitCode}");
        _folder.Write("next.trx", $"""
            <TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">
              <Results>{string.Concat(rows)}</Results>
              <TestDefinitions>{string.Concat(methods)}</TestDefinitions>
              <ResultSummary><RunInfos>{abort}</RunInfos></ResultSummary>
            </TestRun>
            """);
    }

    private Task<NativeRun> ScriptAsync(params string[] arguments) => NativeRun.OfAsync(
        "python3",
        [Repository.PathOf("tools/testing/suite.py"), _folder.PathOf("results"), .. arguments],
        socket: "",
        TimeSpan.FromMinutes(1),
        ("PATH", $"{_folder.Folder}:{Environment.GetEnvironmentVariable("PATH")}"));
}
