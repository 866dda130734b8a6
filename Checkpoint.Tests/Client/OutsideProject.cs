using System.Diagnostics;
using System.IO.Compression;
using System.Xml.Linq;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Client;

/// <summary>
/// Projects somewhere else that have our packages, as an application's do: nothing of this repository's props reaches them. A class fixture, since packing is slow.
/// </summary>
public sealed class OutsideProject : IDisposable
{
    public const string Version = "0.1.0-test";

    /// <summary>Packing compiles every project, beside other tests.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(15);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-outside-");
    private Task? _packed;

    /// <summary>CHECKPOINT_SOCKET of the programs.</summary>
    public string Socket { get; set; } = "";

    /// <summary>Writes a project with this Program.cs and these packages.</summary>
    public void Add(string name, string program, IEnumerable<string> packages, bool isWeb = false)
    {
        Directory.CreateDirectory(PathOf(name));
        File.WriteAllText(PathOf($"{name}/Program.cs"), program);
        // What `dotnet new` and `dotnet add package` write; below it what keeps our packages out of this machine's cache, and what lists the compiler's inputs.
        File.WriteAllText(PathOf($"{name}/{name}.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk{(isWeb ? ".Web" : "")}">
              <ItemGroup>
                {string.Concat(packages.Select(package => $"<PackageReference Include=\"{package}\" Version=\"{Version}\" />"))}
              </ItemGroup>
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
                <Nullable>enable</Nullable>
                <TreatWarningsAsErrors>true</TreatWarningsAsErrors>
              </PropertyGroup>
              <PropertyGroup>
                <RestoreAdditionalProjectSources>{Packages}</RestoreAdditionalProjectSources>
                <RestorePackagesPath>{PathOf("restored")}</RestorePackagesPath>
                <RestoreFallbackFolders>{Cache}</RestoreFallbackFolders>
                <RestoreIgnoreFailedSources>true</RestoreIgnoreFailedSources>
                <WarningsNotAsErrors>NU1801</WarningsNotAsErrors>
                <NuGetAudit>false</NuGetAudit>
              </PropertyGroup>
              <Target Name="ListInputs" AfterTargets="CoreCompile">
                <WriteLinesToFile File="Reference.txt" Lines="@(ReferencePath->WithMetadataValue('NuGetSourceType', 'Package'))" Overwrite="true" />
                <WriteLinesToFile File="Analyzer.txt" Lines="@(Analyzer->'%(NuGetPackageId)')" Overwrite="true" />
                <WriteLinesToFile File="Using.txt" Lines="@(Using)" Overwrite="true" />
              </Target>
            </Project>
            """);
    }

    private static XDocument SpecificationOf(string package)
    {
        using var archive = ZipFile.OpenRead(package);
        using var specification = archive.Entries.Single(entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return XDocument.Load(specification);
    }

    private string Packages => PathOf("packages");

    /// <summary>Other packages come from here: building this repository has filled it.</summary>
    private static string Cache => Environment.GetEnvironmentVariable("NUGET_PACKAGES") is { Length: > 0 } path
        ? path
        : Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");

    /// <summary>Makes the packages of this checkout, once.</summary>
    public Task PackAsync() => _packed ??= SucceedAsync(Repository.PathOf("pack.sh"), "--output", Packages, "--version", Version, "--host", Path.GetDirectoryName(HostUnderTest.Assembly())!);

    /// <summary>The versions that the packages ask of each other, as NuGet's ranges.</summary>
    public IEnumerable<string> OwnRanges() =>
        from file in Directory.GetFiles(Packages, "*.nupkg")
        from dependency in SpecificationOf(file).Descendants().Where(element => element.Name.LocalName == "dependency")
        where dependency.Attribute("id")!.Value.StartsWith("Checkpoint.", StringComparison.Ordinal)
        select dependency.Attribute("version")!.Value;

    /// <summary>The ids of the packages that were made.</summary>
    public IEnumerable<string> PackageIds() => Directory.GetFiles(Packages, "*.nupkg").Select(file => Path.GetFileName(file).Replace($".{Version}.nupkg", ""));

    /// <summary>Builds the projects together, which is much quicker than one by one.</summary>
    public Task BuildAsync(params IEnumerable<string> names)
    {
        File.WriteAllText(PathOf("outside.slnx"), $"<Solution>{string.Concat(names.Select(name => $"<Project Path=\"{name}/{name}.csproj\" />"))}</Solution>");
        return SucceedAsync("dotnet", "build", PathOf("outside.slnx"), "-c", "Release", "-nologo", "-v", "quiet", "-nodeReuse:false");
    }

    /// <summary>What the compiler was given for a project that was built.</summary>
    /// <param name="item"><c>Reference</c>: assemblies of packages; <c>Analyzer</c>: ids of packages; <c>Using</c>: namespaces.</param>
    public IEnumerable<string> InputsOf(string name, string item) => File.ReadAllLines(PathOf($"{name}/{item}.txt")).Distinct();

    public Task<string> StartAsync(string name, params string[] arguments) =>
        SucceedAsync("dotnet", ["exec", PathOf($"{name}/bin/Release/net11.0/{name}.dll"), .. arguments]);

    public Task InstallToolAsync() => SucceedAsync(
        "dotnet", "tool", "install", "Checkpoint.Tool", "--version", Version, "--tool-path", PathOf("tools"), "--add-source", Packages, "--ignore-failed-sources");

    public Task<string> CallToolAsync(params string[] arguments) => SucceedAsync(PathOf("tools/checkpoint"), arguments);

    public void Dispose() => _directory.Delete(recursive: true);

    private string PathOf(string file) => Path.Combine(_directory.FullName, file);

    /// <returns>What it printed.</returns>
    private async Task<string> SucceedAsync(string program, params string[] arguments)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            KillOnParentExit = true,
            Environment = { ["CHECKPOINT_SOCKET"] = Socket },
            WorkingDirectory = _directory.FullName,
        };
        using var late = new CancellationTokenSource(Patience);
        var run = await Process.RunAndCaptureTextAsync(start, late.Token);
        Assert.True(
            run.ExitStatus.ExitCode == 0,
            $"{program} {string.Join(' ', arguments)} ended with {run.ExitStatus.ExitCode}: {run.StandardOutput}{run.StandardError}");
        return run.StandardOutput;
    }
}
