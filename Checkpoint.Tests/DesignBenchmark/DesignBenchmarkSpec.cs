using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.DesignBenchmark;

/// <summary>The benchmark reads back what it wrote, so its exit code says that every path works.</summary>
[Trait("Category", "Release")]
public sealed class DesignBenchmarkSpec
{
    [Fact(DisplayName = "The design benchmark writes by every path, and prints the rows that the manual quotes")]
    public async Task Runs()
    {
        var output = Path.GetRelativePath(Repository.PathOf("Checkpoint.Tests"), AppContext.BaseDirectory);
        var program = Repository.PathOf($"tools/Checkpoint.DesignBenchmark/{output}/Checkpoint.DesignBenchmark.dll");

        var run = await NativeRun.OfAsync(
            "dotnet", [program, "--warm-ups", "0", "--rounds", "1", "--turn", "1"], socket: "", TimeSpan.FromMinutes(5));

        Assert.True(run.ExitCode == 0, run.Out + run.Error);
        Assert.NotEmpty(RowsOf(run.Out));
        Assert.Equal(RowsOf(Repository.Read("Checkpoint.Actors/README.md")), RowsOf(run.Out));
    }

    private static IEnumerable<string> RowsOf(string text) =>
        text.Split('\n').Where(line => line.StartsWith('|')).Select(line => line.Split('|')[1]);
}
