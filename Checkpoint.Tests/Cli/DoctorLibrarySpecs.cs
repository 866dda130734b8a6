using System.Text.Json;
using Checkpoint.Cli;
using Checkpoint.Tests.Native;

namespace Checkpoint.Tests.Cli;

/// <summary><c>doctor</c> with the machine's real loader, our real libraries, and a stand-in for OpenSAF that has its layout and its dependencies.</summary>
[Trait("Category", "Long")]
public sealed class DoctorLibrarySpecs : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt doctor-").FullName;

    private static string Ours => Path.GetDirectoryName(NativeBuild.OpenSaf)!;

    private string Theirs => PathOf("lib");

    private string Daemon => PathOf("lib/opensaf/osafamfnd");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact(DisplayName = "doctor names each library and its vendor by the loader's order, and runs no code of theirs")]
    public async Task Vendors()
    {
        await InstallOpenSafAsync();
        var alone = Directory.CreateDirectory(PathOf("alone")).FullName;
        File.Copy(NativeBuild.OpenSaf, $"{alone}/libSaCkpt.so.1");

        var beside = await DoctorAsync($"{alone}:{Theirs}");
        var behind = await DoctorAsync($"{Theirs}:{alone}", "--json");

        Assert.Equal(ExitCode.Unreachable, beside.ExitCode);
        Assert.Contains(
            $"\na C program will load {alone}/libSaCkpt.so.1 (vendor: Checkpoint)\na C program will load {Theirs}/libSaClm.so.0 (vendor: OpenSAF)\n",
            beside.Out,
            StringComparison.Ordinal);
        using var json = JsonDocument.Parse(behind.Out);
        Assert.Equal(
            [("name", "libSaCkpt.so.1"), ("path", $"{Theirs}/libSaCkpt.so.1"), ("vendor", "OpenSAF")],
            json.RootElement.GetProperty("libraries")[0].EnumerateObject().Select(field => (field.Name, field.Value.ToString())));
        Assert.False(File.Exists(PathOf("ran")));
    }

    [Fact(DisplayName = "doctor warns if OpenSAF's daemons would load our libSaClm, through the environment or as it is installed")]
    public async Task Daemons()
    {
        await InstallOpenSafAsync();

        var inherited = await DoctorAsync($"{Ours}:{Theirs}");
        File.Copy($"{Ours}/libSaClm.so.0", $"{Theirs}/libSaClm.so.0", overwrite: true);
        var installed = await DoctorAsync(Theirs);

        Assert.Equal((ExitCode.Refused, ExitCode.Refused), (inherited.ExitCode, installed.ExitCode));
        Assert.Contains(
            $"OpenSAF cannot start from this environment: {Daemon} would load Checkpoint's {Ours}/libSaClm.so.0\n  next: take that library out",
            inherited.Out,
            StringComparison.Ordinal);
        Assert.Contains($"OpenSAF cannot start: {Daemon} would load Checkpoint's {Theirs}/libSaClm.so.0\n", installed.Out, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "doctor follows a named program's own search path and LD_PRELOAD, reports a missing library, and does not run the program")]
    public async Task NamedProgram()
    {
        await InstallOpenSafAsync();
        await ShellAsync("""
            gcc -shared code.o -Wl,-soname,libSaClm.so.9 -o gone.so
            gcc code.o -Wl,--no-as-needed,--disable-new-dtags,-rpath,'$ORIGIN' lib/libSaCkpt.so.1 gone.so -o lib/program
            ln -s lib/program link
            """);
        var link = PathOf("link");

        var own = await DoctorAsync(Ours, "--program", link);
        var preloaded = await RunAsync(new() { ["LD_PRELOAD"] = $"{Ours}/libSaCkpt.so.1" }, "--program", link);

        Assert.Equal(ExitCode.Refused, own.ExitCode);
        Assert.Contains($"{link} needs libSaClm.so.9, which the loader does not find\n", own.Out, StringComparison.Ordinal);
        Assert.EndsWith($"\n{link} will load {Theirs}/libSaCkpt.so.1 (vendor: OpenSAF)\n", own.Out, StringComparison.Ordinal);
        Assert.EndsWith($"\n{link} will load {Ours}/libSaCkpt.so.1 (vendor: Checkpoint)\n", preloaded.Out, StringComparison.Ordinal);
        Assert.False(File.Exists(PathOf("ran")));
    }

    [Fact(DisplayName = "doctor reports a damaged library, and still diagnoses the host")]
    public async Task Damaged()
    {
        await InstallOpenSafAsync();
        await File.WriteAllTextAsync($"{Theirs}/libopensaf_core.so.0", "");

        var run = await DoctorAsync(Theirs);

        Assert.Equal(ExitCode.Refused, run.ExitCode);
        Assert.Matches("^no host answers here.*\n.*\nthe loader cannot list the C libraries: .*libopensaf_core.so.0: file too short\n", run.Out);
    }

    [Fact(DisplayName = "doctor says so if the named file is missing, is a script, or links neither library")]
    public async Task OtherFiles()
    {
        await File.WriteAllTextAsync(PathOf("script"), "#!/bin/sh\n");

        var missing = await RunAsync([], "--program", PathOf("missing"));
        var script = await RunAsync([], "--program", PathOf("script"));
        var shell = await RunAsync([], "--program", "/bin/sh");

        Assert.Equal((ExitCode.LocalFile, ExitCode.LocalFile), (missing.ExitCode, script.ExitCode));
        Assert.Contains("missing is not a file", missing.Error, StringComparison.Ordinal);
        Assert.Contains("script is not a readable, dynamically linked program", script.Error, StringComparison.Ordinal);
        Assert.EndsWith("\n/bin/sh links neither libSaCkpt nor libSaClm\n", shell.Out, StringComparison.Ordinal);
    }

    private static Task<CliRun> DoctorAsync(string libraryPath, params string[] arguments) => RunAsync(new() { ["LD_LIBRARY_PATH"] = libraryPath }, arguments);

    /// <summary>The program "true" stands for a checkpointd that finds nothing.</summary>
    private static Task<CliRun> RunAsync(Dictionary<string, string> environment, params string[] arguments) => CliRun.OfAsync(
        ["doctor", "node.conf", "--host-program", "/bin/true", "--socket", "/nowhere/h.sock", .. arguments], "", CancellationToken.None, environment);

    /// <summary>Each file leaves the mark "ran" if it is ever initialized.</summary>
    private Task InstallOpenSafAsync() => ShellAsync("""
        mkdir -p lib/opensaf
        gcc -c -fPIC -x c - -o code.o <<END
        #include <fcntl.h>
        __attribute__((constructor)) static void mark(void) { creat("$PWD/ran", 0600); }
        int main(void) { return 0; }
        END
        gcc -shared code.o -Wl,-soname,libopensaf_core.so.0 -o lib/libopensaf_core.so.0
        for name in libSaCkpt.so.1 libSaClm.so.0 libSaAmf.so.0; do
          gcc -shared code.o -Wl,--no-as-needed,-soname,$name,-rpath,"$PWD/lib" lib/libopensaf_core.so.0 -o lib/$name
        done
        gcc code.o -Wl,--no-as-needed,--enable-new-dtags,-rpath,"$PWD/lib" lib/libSaClm.so.0 -o lib/opensaf/osafamfnd
        """);

    private async Task ShellAsync(string script)
    {
        var run = await NativeRun.OfAsync("env", ["--chdir", _directory, "sh", "-ec", script], socket: "", TimeSpan.FromMinutes(2));
        Assert.Equal((0, ""), (run.ExitCode, run.Error));
    }

    private string PathOf(string file) => Path.Combine(_directory, file);
}
