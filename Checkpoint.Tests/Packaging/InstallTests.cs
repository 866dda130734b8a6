using System.IO.Compression;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>
/// pack.sh in a clone and a home directory of their own. NuGet is real, and has no remote source. A stand-in replaces the SDK's slow
/// commands: its publish fails, as a restore does, if a source's folder is missing, and its pack copies a prepared package.
/// </summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed class InstallTests : IDisposable
{
    private const string Cached = "home/.nuget/packages/checkpoint.client/1.2.3";
    private const string Configuration = "home/.nuget/NuGet/NuGet.Config";

    private const string StandIn = """
        #!/bin/bash
        PATH=${PATH#*:}
        case "$1 $2" in
          "publish "*) dotnet nuget list source | sed -n 's|^ */|/|p' | xargs -r -d '\n' ls -d ;;
          "pack "*) while [ "$1" != -o ]; do shift; done; mkdir -p "$2" && cp "$HOME"/../built/*.nupkg "$2" ;;
          "tool list") test -e "$HOME/tool" ;;
          "tool install") touch "$HOME/tool" ;;
          "tool uninstall") rm "$HOME/tool" ;;
          *) exec dotnet "$@" ;;
        esac
        """;

    private const string Project = """
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
          <ItemGroup><PackageReference Include="Checkpoint.Client" Version="1.2.3" /></ItemGroup>
        </Project>
        """;

    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-install-").FullName;

    public InstallTests()
    {
        Write("bin/dotnet", StandIn);
        File.SetUnixFileMode(PathOf("bin/dotnet"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Write("clone/pack.sh", Repository.Read("pack.sh"));
        Write("clone/tools/build/sdk.bash", Repository.Read("tools/build/sdk.bash"));
        Write("clone/Directory.Build.props", "<Project><PropertyGroup><Version>1.2.3</Version></PropertyGroup></Project>");
        Write("user/user.csproj", Project);
        WriteSources("");
        WritePackage("built", "1.2.3", "first build");
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "A project gets the installed packages after the clone and the output folder are deleted")]
    public async Task InstallOutlivesTheClone()
    {
        await SucceedAsync("bash clone/pack.sh --install --output out && rm out/Checkpoint.Client.1.2.3.nupkg && rm -r clone out");

        Assert.Equal("first build", await RestoreAsync());
    }

    [Fact(DisplayName = "An install keeps the other versions in its source, and replaces its own version in NuGet's cache")]
    [Trait("Category", "Release")]
    public async Task ReinstallReachesProjects()
    {
        WritePackage("data/checkpoint/packages", "1.0.0", "old release");
        WritePackage("data/checkpoint/packages", "1.2.3", "old build");
        WriteSources($"""<add key="checkpoint" value="{PathOf("data/checkpoint/packages")}" />""");
        Assert.Equal("old build", await RestoreAsync());

        await SucceedAsync("XDG_DATA_HOME=$PWD/data bash clone/pack.sh --install");

        Assert.Equal("first build", await RestoreAsync());
        Assert.True(File.Exists(PathOf("data/checkpoint/packages/Checkpoint.Client.1.0.0.nupkg")));
    }

    [Fact(DisplayName = "An install refuses a source of its name in another folder, and names the way out")]
    public async Task OtherFolderIsRefused()
    {
        WriteSources($"""<add key="checkpoint" value="{PathOf("elsewhere")}" />""");

        var install = await RunAsync("bash clone/pack.sh --install");

        Assert.Equal(2, install.ExitCode);
        Assert.Contains("dotnet nuget remove source checkpoint", install.Error, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "An uninstall removes the tool, the source and the packages, keeps the content, and can be repeated")]
    public async Task UninstallKeepsOnlyTheContent()
    {
        Write("home/.checkpoint/data/journal.db", "content");
        await SucceedAsync("bash clone/pack.sh --install");
        await RestoreAsync();

        await SucceedAsync("bash clone/pack.sh --uninstall && bash clone/pack.sh --uninstall");

        Assert.DoesNotContain("checkpoint", Read(Configuration), StringComparison.Ordinal);
        Assert.All(["home/tool", "home/.local/share/checkpoint", Cached], path => Assert.False(Path.Exists(PathOf(path)), path));
        Assert.Equal("content", Read("home/.checkpoint/data/journal.db"));
    }

    [Fact(DisplayName = "The user's own feed of the same name is neither replaced nor removed")]
    public async Task OwnFeedStays()
    {
        WriteSources("""<add key="checkpoint" value="https://127.0.0.1:1/index.json" />""");
        var before = Read(Configuration);

        var install = await RunAsync("bash clone/pack.sh --install");
        await SucceedAsync("bash clone/pack.sh --uninstall");

        Assert.Equal(2, install.ExitCode);
        Assert.Equal(before, Read(Configuration));
    }

    /// <returns>The text in the package that the user's project gets.</returns>
    private async Task<string> RestoreAsync()
    {
        await SucceedAsync("dotnet restore user --disable-build-servers");
        return Read($"{Cached}/build.txt");
    }

    private async Task SucceedAsync(string command)
    {
        var run = await RunAsync(command);
        Assert.True(run.ExitCode == 0, $"{command} ended with {run.ExitCode}: {run.Out}{run.Error}");
    }

    private Task<NativeRun> RunAsync(string command) => NativeRun.OfAsync(
        "bash",
        ["-c", $"cd \"$HOME/..\" && unset XDG_DATA_HOME NUGET_PACKAGES && {command}"],
        socket: "",
        TimeSpan.FromMinutes(5),
        ("HOME", PathOf("home")),
        ("DOTNET_CLI_HOME", PathOf("home")),
        ("DOTNET_GENERATE_ASPNET_CERTIFICATE", "false"),
        ("PATH", $"{PathOf("bin")}:{Environment.GetEnvironmentVariable("PATH")}"));

    private void WriteSources(string source) =>
        Write(Configuration, $"<configuration><packageSources><clear />{source}</packageSources></configuration>");

    private void WritePackage(string folder, string version, string text)
    {
        Write("package/build.txt", text);
        Write("package/Checkpoint.Client.nuspec", $"<package><metadata><id>Checkpoint.Client</id><version>{version}</version></metadata></package>");
        Directory.CreateDirectory(PathOf(folder));
        ZipFile.CreateFromDirectory(PathOf("package"), PathOf($"{folder}/Checkpoint.Client.{version}.nupkg"));
    }

    private void Write(string file, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(PathOf(file))!);
        File.WriteAllText(PathOf(file), text);
    }

    private string Read(string file) => File.ReadAllText(PathOf(file));

    private string PathOf(string file) => Path.Combine(_directory, file);
}
