using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.InteropServices;
using Checkpoint.Cli.Connection;

namespace Checkpoint.Cli.Native;

/// <summary>
/// The C programs: built by <c>Checkpoint.Native/build.sh</c> (which builds only what has changed) when they are needed,
/// and run as processes of their own.
/// </summary>
public sealed class NativePrograms
{
    private const string CompilerVariable = "CC";

    private readonly Terminal _terminal;
    private readonly string _directory;

    private NativePrograms(Terminal terminal, string directory) => (_terminal, _directory) = (terminal, directory);

    /// <exception cref="CliFailure">This is no checkout of the sources, no compiler is there, or the build fails.</exception>
    public static async Task<NativePrograms> BuildAsync(Terminal terminal, CancellationToken cancel)
    {
        var script = Checkout.FileOf(terminal, Checkout.NativeBuild);
        Require(terminal, terminal.Variable(CompilerVariable) is { Length: > 0 } own ? own : "gcc");
        await MakeAsync(terminal, script, [], cancel);
        return new NativePrograms(terminal, Path.Combine(Path.GetDirectoryName(script)!, "build"));
    }

    /// <summary>The conformance kit: that of the checkout if there is one, else from <see cref="KitSources"/>.</summary>
    /// <exception cref="CliFailure">No compiler is there, or the build fails.</exception>
    public static async Task<NativePrograms> BuildKitAsync(Terminal terminal, bool withLibraries, CancellationToken cancel)
    {
        if (Checkout.IsPresent(terminal))
            return await BuildAsync(terminal, cancel);

        Require(terminal, "gcc");
        Require(terminal, "make");
        var sources = KitSources.Unpack(terminal);

        // The user's compiler may be newer than ours, so its warnings are not errors.
        await MakeAsync(terminal, Path.Combine(sources, "kit", "build.sh"), ["../build", "-Wno-error"], cancel);
        if (withLibraries)
            await MakeAsync(terminal, Path.Combine(sources, "build.sh"), ["library", "build"], cancel);
        return new NativePrograms(terminal, Path.Combine(sources, "build"));
    }

    /// <summary>A file of the build.</summary>
    public string PathOf(string name) => Path.Combine(_directory, name);

    /// <summary>Runs a program of the build; what it prints goes where this program's output goes.</summary>
    /// <param name="socket">Of the host that the C library shall use; null leaves it the choice.</param>
    /// <param name="line">Takes what it prints on standard output instead, line by line.</param>
    /// <returns>Its exit code, 128 and the signal when one ended it.</returns>
    /// <exception cref="CliFailure">It cannot be run.</exception>
    public Task<int> RunAsync(string name, IEnumerable<string> arguments, string? socket, Action<string>? line, CancellationToken cancel, TimeSpan endPatience = default)
    {
        var start = new ProcessStartInfo(PathOf(name), arguments) { RedirectStandardOutput = line is not null };
        if (socket is not null)
            start.Environment[SocketCandidates.Variable] = socket;
        _terminal.Flush();
        return RunAsync(start, line, null, cancel, endPatience);
    }

    /// <summary>Runs a program to its end, or ends it with all that it started.</summary>
    /// <param name="endPatience">For it to end by itself, with SIGTERM, before that.</param>
    /// <returns>As above.</returns>
    /// <exception cref="CliFailure">It cannot be run.</exception>
    public static async Task<int> RunAsync(
        ProcessStartInfo start, Action<string>? outLine, Action<string>? errorLine, CancellationToken cancel, TimeSpan endPatience = default)
    {
        using var process = new Process { StartInfo = start };
        var gate = new Lock();
        process.OutputDataReceived += (_, line) => Tell(outLine, line.Data);
        process.ErrorDataReceived += (_, line) => Tell(errorLine, line.Data);
        try
        {
            process.Start();
        }
        catch (Win32Exception fault)
        {
            throw new CliFailure(ExitCode.LocalFile, $"{start.FileName} cannot be run: {fault.Message}");
        }

        if (start.RedirectStandardOutput)
            process.BeginOutputReadLine();
        if (start.RedirectStandardError)
            process.BeginErrorReadLine();
        try
        {
            await process.WaitForExitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            await EndAsync(process, endPatience);
            throw;
        }

        return process.ExitCode;

        void Tell(Action<string>? to, string? line)
        {
            if (line is null)
                return;
            lock (gate)
                to?.Invoke(line);
        }
    }

    private static void Require(Terminal terminal, string program)
    {
        if (!IsOnPath(program, terminal.Variable("PATH") ?? ""))
            throw new CliFailure(ExitCode.LocalFile, $"{program} is not on the PATH: the C programs cannot be built", "apt-get install gcc make libc6-dev");
    }

    private static async Task MakeAsync(Terminal terminal, string script, string[] arguments, CancellationToken cancel)
    {
        var start = new ProcessStartInfo("bash", [script, .. arguments]) { RedirectStandardOutput = true, RedirectStandardError = true };
        var exitCode = await RunAsync(start, terminal.Error.WriteLine, terminal.Error.WriteLine, cancel);
        if (exitCode != 0)
            throw new CliFailure(ExitCode.LocalFile, $"{script} ended with {exitCode}: the C programs cannot be built", "its messages stand above");
    }

    private static async Task EndAsync(Process process, TimeSpan patience)
    {
        if (patience > TimeSpan.Zero && process.Signal(PosixSignal.SIGTERM))
        {
            using var over = new CancellationTokenSource(patience, TimeProvider.System);
            await process.WaitForExitAsync(over.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        process.Kill(entireProcessTree: true);
        await process.WaitForExitAsync(CancellationToken.None);
    }

    private static bool IsOnPath(string program, string path) =>
        program.Contains('/') ? File.Exists(program) : path.Split(':').Any(directory => File.Exists(Path.Combine(directory, program)));
}
