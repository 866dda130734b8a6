namespace Checkpoint.Tests.Native;

public sealed class ConformanceListTests
{
    [Fact(DisplayName = "The kit lists each of its cases once")]
    public async Task List()
    {
        var printed = await NativeRun.OfAsync(NativeBuild.PathOf("conformance"), ["--list"], socket: "", TimeSpan.FromSeconds(60));

        Assert.Equal((0, ""), (printed.ExitCode, printed.Error));
        var ids = printed.Out.Split('\n').Where(line => line.StartsWith("| ", StringComparison.Ordinal)).Select(line => line.Split(' ')[1]).ToList();
        Assert.True(ids.Count > 365, $"{ids.Count} cases");
        Assert.Equal(ids.Count, ids.Distinct().Count());
    }
}
