using System.Text.RegularExpressions;

namespace Checkpoint.Tests.Tidy;

/// <summary>What holds for every committed file.</summary>
public sealed partial class RepositoryRules
{
    [Fact(DisplayName = "No file names a path of one machine or a package registry's host")]
    public void No_machine_paths()
    {
        List<string> faults = [];
        foreach (var file in Repository.Files.Where(IsText))
        {
            foreach (Match match in MachinePath().Matches(Repository.Read(file)))
                faults.Add($"{file}: {match.Value}");
        }

        Assert.Empty(faults);
    }

    [Fact(DisplayName = "Every script can be executed and begins with its interpreter")]
    public void Scripts()
    {
        var scripts = Repository.Files.Where(file => file.EndsWith(".sh", StringComparison.Ordinal) || file is ".ci/run" or "checkpoint").ToList();

        Assert.Contains("test.sh", scripts);
        Assert.All(scripts, script =>
        {
            Assert.True(File.GetUnixFileMode(Repository.PathOf(script)).HasFlag(UnixFileMode.UserExecute), $"{script} is not executable");
            Assert.StartsWith("#!/", Repository.Read(script), StringComparison.Ordinal);
        });
    }

    [Fact(DisplayName = "Every script that calls the SDK tells it to do without libicu, which a fresh machine has not")]
    public void Scripts_without_libicu()
    {
        var callers = Repository.Files.Where(file => (file.EndsWith(".sh", StringComparison.Ordinal) || file == "checkpoint") && SdkCall().IsMatch(Repository.Read(file))).ToList();

        Assert.Superset(new HashSet<string> { "packaging/deb.sh" }, callers.ToHashSet());

        // The other scripts call the SDK through the function of this one.
        Assert.All(callers.Append("tools/build/sdk.bash"), file => Assert.True(
            Repository.Read(file).Contains(" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1", StringComparison.Ordinal), $"{file} does not set DOTNET_SYSTEM_GLOBALIZATION_INVARIANT"));
    }

    [Fact(DisplayName = "Every script that installs packages on this machine waits while another apt holds dpkg's lock")]
    public void Scripts_wait_for_dpkg()
    {
        var installs = Repository.Files.Where(file => Path.GetExtension(file) is ".sh" or ".bash")
            .SelectMany(file => Repository.Read(file).Split('\n'))
            .Where(line => line.Contains("noninteractive apt-get install -y -q", StringComparison.Ordinal))
            .ToList();

        Assert.NotEmpty(installs);
        Assert.All(installs, line => Assert.Contains("-o DPkg::Lock::Timeout=", line, StringComparison.Ordinal));
    }

    // Checkpoint.Client passes these on in a build, but not to a pack, which only the release suite runs.
    [Theory(DisplayName = "A library references the assemblies that it uses from inside the client's package")]
    [InlineData("Checkpoint.AkkaHosting")]
    [InlineData("Checkpoint.AspireHosting")]
    [InlineData("Checkpoint.Caching")]
    [InlineData("Checkpoint.MemoryPack")]
    [InlineData("Checkpoint.Testing")]
    [InlineData("Checkpoint.TestKit")]
    public void Libraries_can_be_packed(string library)
    {
        var project = Repository.Read($"src/{library}/{library}.csproj");
        var sources = Repository.Files.Where(file => file.StartsWith($"src/{library}/", StringComparison.Ordinal)).Select(Repository.Read);
        string[] inner = ["Checkpoint.Protocol", "Checkpoint.Transport"];

        var used = inner.Where(assembly => sources.Any(source => source.Contains($"using {assembly}", StringComparison.Ordinal)));

        Assert.All(used, assembly => Assert.Contains($"{assembly}.csproj", project, StringComparison.Ordinal));
    }

    private static bool IsText(string file) => Path.GetExtension(file) is not (".bin" or ".png" or ".db" or ".p12");

    // Written so that this file does not match itself.
    [GeneratedRegex(@"/wor[k]/(shared|main|\.)|/roo[t]/|/hom[e]/[a-z]|/tm[p]/(wt|land|brief|bash)|(api|www)\.nuge[t]\.org|registry\.npmj[s]|deb\.debia[n]\.org")]
    private static partial Regex MachinePath();

    [GeneratedRegex(@"^[^#\n]*dotnet""? (build|exec|publish|run|test) ", RegexOptions.Multiline)]
    private static partial Regex SdkCall();
}
