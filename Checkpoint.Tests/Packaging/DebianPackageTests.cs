using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Packaging;

/// <summary>
/// What packaging/deb.sh makes of programs that are built already. Installing it on a machine with systemd is <c>tools/Checkpoint.Trials/packages.sh</c>.
/// </summary>
[Trait("Category", "Long")]
[Trait("Area", "Packaging")]
public sealed partial class DebianPackageTests : IDisposable
{
    /// <summary>It takes seconds; the machine may be busy with other tests.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static readonly string DotnetRoot = Path.GetFullPath("../../..", RuntimeEnvironment.GetRuntimeDirectory());

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt-");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact(DisplayName = "One command makes five Debian packages of one version, each with what its scripts, its unit and its default configuration name")]
    public async Task Packages()
    {
        var output = Path.GetDirectoryName(HostUnderTest.Assembly())!;
        var programs = _directory.CreateSubdirectory("programs").FullName;
        File.CreateSymbolicLink(Path.Combine(programs, "host"), output);
        File.CreateSymbolicLink(Path.Combine(programs, "tools"), output.Replace("Checkpoint.Host", "src/Checkpoint.Cli", StringComparison.Ordinal));
        var packages = Path.Combine(_directory.FullName, "packages");
        var version = Version().Match(Repository.Read("Directory.Build.props")).Groups[1].Value;
        const string Earlier = "checkpointd_0.9.0_amd64.deb"; // As text, it sorts after 0.10.0.
        Directory.CreateDirectory(packages);
        await File.WriteAllTextAsync(Path.Combine(packages, Earlier), "the way back");

        await RunAsync(Repository.PathOf("packaging/deb.sh"), packages, "--programs", programs);
        Assert.Equal("the way back", await File.ReadAllTextAsync(Path.Combine(packages, "other-versions", Earlier)));
        string[] names = ["checkpoint-opensaf", "checkpoint-tools", "checkpointd", "libsackpt", "libsackpt-dev"];
        var files = Directory.GetFiles(packages).ToDictionary(file => Path.GetFileName(file).Split('_')[0]);
        Assert.Equal(names, files.Keys.Order(StringComparer.Ordinal));
        foreach (var file in files.Values)
        {
            Assert.Equal(version, Path.GetFileName(file).Split('_')[1]);
            await RunAsync("dpkg-deb", "--extract", file, PathOf(""));
        }

        foreach (var file in files.Values)
            Assert.DoesNotMatch(@"libc6 \(>= 2\.(3[7-9]|[4-9]\d)", await RunAsync("dpkg-deb", "--field", file, "Depends")); // Debian 12 has 2.36.
        await AssertNoConffileChangesAsync();
        await RunAsync(Repository.PathOf("packaging/release/check_notices.py"), [.. files.Values]);
        var started = ExecStart().Match(File.ReadAllText(PathOf("usr/lib/systemd/system/checkpointd.service")));
        Assert.True(File.GetUnixFileMode(PathOf(started.Groups[1].Value)).HasFlag(UnixFileMode.OtherExecute));
        Assert.Equal("/etc/checkpoint/node.conf", started.Groups[2].Value);
        var host = HostConfiguration.Load(PathOf("usr/share/checkpointd/node.conf"), [], process: null);
        Assert.Equal("/run/checkpoint/checkpoint.sock", host.Options.Gateway.SocketPath);
        var page = await RunAsync("gzip", "-dc", PathOf("usr/share/man/man1/checkpoint.1.gz"));
        Assert.StartsWith(".TH CHECKPOINT 1", page, StringComparison.Ordinal);
        Assert.DoesNotContain("peers", page, StringComparison.Ordinal);
        foreach (var file in (string[])["usr/bin/checkpoint", "usr/share/bash-completion/completions/checkpoint", "usr/include/saCkpt.h"])
            Assert.True(File.Exists(PathOf(file)), file);
        Assert.Empty(DeadLinks(PathOf("usr/share/doc/checkpointd")));
        await AssertFitsBesideOpenSafAsync(files["checkpoint-opensaf"]);

        // The launcher tells the command line its caller's limit of open files, which the runtime would raise unseen.
        Assert.StartsWith(version, await RunAsync(PathOf("usr/bin/checkpoint"), "--version"), StringComparison.Ordinal);
        File.Copy("/usr/bin/printenv", PathOf("usr/lib/checkpoint-tools/checkpoint"), overwrite: true);
        Assert.Equal("777\n", await RunAsync("prlimit", "--nofile=777:", PathOf("usr/bin/checkpoint"), "CHECKPOINT_CALLER_OPEN_FILES"));
    }

    [Fact(DisplayName = "The C library is built by the flags that its user gives, and neither the kit nor a test is installed")]
    public async Task Flags()
    {
        await RunAsync(Repository.PathOf("Checkpoint.Native/install.sh"), $"DESTDIR={PathOf("")}", "PREFIX=/usr", "CFLAGS=-fstack-protector-all", "LDFLAGS=-Wl,-rpath,/opt/mine");

        var library = PathOf("usr/lib/libSaCkpt.so.1");
        Assert.Contains("__stack_chk_fail", await RunAsync("readelf", "--dyn-syms", "--wide", library), StringComparison.Ordinal);
        Assert.Contains("[/opt/mine]", await RunAsync("readelf", "--dynamic", library), StringComparison.Ordinal);
        var programs = Directory.GetFiles(PathOf(""), "*", SearchOption.AllDirectories).Where(file => File.GetUnixFileMode(file).HasFlag(UnixFileMode.UserExecute));
        Assert.All(programs, file => Assert.Contains(".so", file, StringComparison.Ordinal));
    }

    /// <summary>dpkg stops an upgrade at an edited conffile only if the package has changed it too.</summary>
    private async Task AssertNoConffileChangesAsync()
    {
        var conffile = Assert.Single(Directory.GetFiles(PathOf("etc"), "*", SearchOption.AllDirectories));
        var triplet = (await RunAsync("dpkg-architecture", "-qDEB_HOST_MULTIARCH")).TrimEnd();
        Assert.Equal($"/usr/lib/{triplet}/checkpoint-opensaf\n", File.ReadAllText(conffile));
    }

    /// <summary>Every file has the package's name in its path, so none can clash with one of OpenSAF or of libsackpt.</summary>
    private async Task AssertFitsBesideOpenSafAsync(string package)
    {
        var entries = (await RunAsync("dpkg-deb", "--contents", package)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.All(entries.Where(entry => entry[0] != 'd'), entry => Assert.Contains("checkpoint-opensaf", entry, StringComparison.Ordinal));
        var searchPath = (await RunAsync("dpkg-deb", "--info", package, "conffiles")).TrimEnd();
        Assert.StartsWith("/etc/ld.so.conf.d/00-", searchPath, StringComparison.Ordinal);
        var folder = PathOf(File.ReadAllText(PathOf(searchPath)).TrimEnd());
        Assert.Equal(["libSaCkpt.so.1", "libSaCkpt.so.1.0.2"], Directory.GetFiles(folder).Select(Path.GetFileName).Order(StringComparer.Ordinal));
        Assert.Contains("ldconfig", await RunAsync("dpkg-deb", "--info", package, "triggers"), StringComparison.Ordinal);
    }

    private string PathOf(string file) => Path.Combine(_directory.FullName, "root", file.TrimStart('/'));

    private static IEnumerable<string> DeadLinks(string manual) =>
        from page in Directory.GetFiles(manual, "*.md")
        from link in LinkToFile().Matches(File.ReadAllText(page))
        where !File.Exists(Path.Combine(manual, link.Groups[1].Value))
        select $"{Path.GetFileName(page)}: {link.Groups[1].Value}";

    private static async Task<string> RunAsync(string program, params string[] arguments)
    {
        var run = await NativeRun.OfAsync(program, arguments, socket: "", Patience, ("DOTNET_ROOT", DotnetRoot), ("DPKG_DEB_COMPRESSOR_TYPE", "none"));
        Assert.True(run.ExitCode == 0, $"{program} ended with {run.ExitCode}: {run.Error}{run.Out}");
        return run.Out;
    }

    [GeneratedRegex(@"\]\(([\w./-]+)[#)]")]
    private static partial Regex LinkToFile();

    [GeneratedRegex("<Version>(.*)</Version>")]
    private static partial Regex Version();

    [GeneratedRegex(@"^ExecStart=(\S+) --config (\S+)$", RegexOptions.Multiline)]
    private static partial Regex ExecStart();
}
