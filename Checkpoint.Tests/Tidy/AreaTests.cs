using System.Text.RegularExpressions;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Tidy;

/// <summary>Which areas of the long suite CI leaves out.</summary>
public sealed partial class AreaTests : IDisposable
{
    private const string Commit = "git add -A && git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false commit -qm x";

    private static readonly string Script = Repository.PathOf("tools/testing/areas.sh");

    private readonly Scratch _clone = new();

    public void Dispose() => _clone.Dispose();

    [Theory(DisplayName = "An area is left out unless one of its files has been changed, added or deleted, with or without a commit")]
    [InlineData($"echo 2 >Checkpoint.Actors/a.cs && {Commit}", "Browser Packaging RedisLibraries Vendors")]
    [InlineData($"echo 2 >packaging/deb.sh && {Commit}", "Browser RedisLibraries Vendors")]
    [InlineData($"git mv packaging/deb.sh Checkpoint.Actors && {Commit}", "Browser RedisLibraries Vendors")]
    [InlineData("echo 2 >Checkpoint.Actors/Actors.csproj", "Browser RedisLibraries Vendors")]
    [InlineData("mkdir Checkpoint.Native && echo 2 >Checkpoint.Native/new.c", "Browser Packaging RedisLibraries")]
    public async Task Changed_folders(string change, string leftOut)
    {
        await RunAsync("git init -q && mkdir packaging Checkpoint.Actors && echo 1 >packaging/deb.sh");
        await RunAsync($"touch Checkpoint.Actors/a.cs Checkpoint.Actors/Actors.csproj && {Commit} && git branch base && {change}");

        Assert.Equal(leftOut.Split(' '), await RunAsync($"'{Script}' base"));
    }

    [Fact(DisplayName = "The script knows each area that a test names, and each area has a test that always runs")]
    public async Task Known_areas()
    {
        var files = Repository.Files.Where(file => file.StartsWith("Checkpoint.Tests/", StringComparison.Ordinal));
        var sources = files.Where(file => file.EndsWith(".cs", StringComparison.Ordinal)).Select(Repository.Read).ToList();

        var known = (await RunAsync($"'{Script}'")).ToHashSet();

        Assert.Equal(known, AreasIn(sources));
        Assert.Equal(known, AreasIn(sources.Where(source => source.Contains("[Trait(\"Smoke\", \"yes\")]", StringComparison.Ordinal))));
    }

    private static HashSet<string> AreasIn(IEnumerable<string> sources) =>
        [.. sources.SelectMany(source => AreaTrait().Matches(source)).Select(trait => trait.Groups[1].Value)];

    private async Task<string[]> RunAsync(string commands)
    {
        var run = await NativeRun.OfAsync("bash", ["-c", $"cd '{_clone.Folder}' && {commands}"], socket: "", TimeSpan.FromMinutes(1));
        Assert.True(run.ExitCode == 0, run.Error);
        return run.Out.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    [GeneratedRegex("""Trait\("Area", "(\w+)"\)""")]
    private static partial Regex AreaTrait();
}
