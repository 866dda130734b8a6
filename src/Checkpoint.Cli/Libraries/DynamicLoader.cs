using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using Checkpoint.Cli.Native;

namespace Checkpoint.Cli.Libraries;

/// <summary>
/// Asks glibc's loader what it would load, as ldd does. No code of the program or its libraries runs.
/// ldd itself is a shell script, so it would run the initializers of a preloaded library.
/// </summary>
/// <param name="LibraryPath">The value of LD_LIBRARY_PATH.</param>
/// <param name="Preload">The value of LD_PRELOAD.</param>
internal sealed partial record DynamicLoader(string? LibraryPath = null, string? Preload = null)
{
    /// <summary>Stands for a program that has no search path of its own.</summary>
    private const string PlainProgram = "/bin/sh";

    private static readonly string Loader =
        RuntimeInformation.ProcessArchitecture == Architecture.Arm64 ? "/lib/ld-linux-aarch64.so.1" : "/lib64/ld-linux-x86-64.so.2";

    /// <returns>Those of the libraries that the loader finds, and all that they need.</returns>
    public async Task<IReadOnlyList<LoadedLibrary>> FindAsync(IEnumerable<string> names, CancellationToken cancel)
    {
        var preloading = this with { Preload = $"{Preload} {string.Join(' ', names)}" };
        return await preloading.TraceAsync(PlainProgram, cancel) ?? [];
    }

    /// <returns>Null if the file is not a dynamically linked program for this machine.</returns>
    /// <exception cref="CliFailure">The loader fails, for example at a damaged library.</exception>
    public async Task<IReadOnlyList<LoadedLibrary>?> TraceAsync(string program, CancellationToken cancel)
    {
        if (!File.Exists(Loader) || !File.Exists(program))
            return null;

        // $ORIGIN is the folder of the real file, not that of a link to it.
        var file = new FileInfo(program);
        var path = (file.ResolveLinkTarget(returnFinalTarget: true) ?? file).FullName;
        var verified = await NativePrograms.RunAsync(StartInfo("--verify", path), null, null, cancel);
        if (verified != 0)
            return null;

        var start = StartInfo(path);
        start.Environment["LD_TRACE_LOADED_OBJECTS"] = "1";
        start.Environment["LD_LIBRARY_PATH"] = LibraryPath;
        start.Environment["LD_PRELOAD"] = Preload;
        List<string> lines = [];
        List<string> errors = [];
        var exitCode = await NativePrograms.RunAsync(start, lines.Add, errors.Add, cancel);
        if (exitCode != 0)
            throw new CliFailure(ExitCode.LocalFile, $"the loader cannot list the C libraries: {errors.LastOrDefault() ?? $"it ended with {exitCode}"}");
        return [.. lines.Select(line => TraceLine().Match(line)).Where(match => match.Success).Select(Parse)];
    }

    private static ProcessStartInfo StartInfo(params string[] arguments) =>
        new(Loader, arguments) { RedirectStandardOutput = true, RedirectStandardError = true };

    /// <summary>A library that was preloaded by its path is listed without a name.</summary>
    private static LoadedLibrary Parse(Match line)
    {
        var (name, path) = (line.Groups["name"], line.Groups["path"]);
        return new(name.Success ? name.Value : Path.GetFileName(path.Value), path.Success ? path.Value : null);
    }

    [GeneratedRegex(@"^\t((?<name>\S+) => )?(not found|(?<path>.+) \(0x[0-9a-f]+\))$")]
    private static partial Regex TraceLine();
}
