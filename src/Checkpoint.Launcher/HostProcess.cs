using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Checkpoint.Launcher;

/// <summary>One run of <c>checkpointd</c>. Disposing of it leaves the host running.</summary>
public sealed class HostProcess : IDisposable
{
    private const int TailLines = 15;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);

    private HostProcess(HostLaunch launch, IReadOnlyList<string> shell, bool hasPipes)
    {
        string[] command =
            [.. shell, .. launch.Command, "--config", launch.ConfigFile, .. launch.Overrides.SelectMany(setting => new[] { "--set", setting })];
        var start = new ProcessStartInfo(command[0], command[1..])
        {
            RedirectStandardInput = hasPipes,
            RedirectStandardOutput = hasPipes,
            RedirectStandardError = hasPipes,
            KillOnParentExit = !launch.OutlivesParent,
        };
        foreach (var (variable, value) in launch.Variables)
            start.Environment[variable] = value;
        Launch = launch;
        Process = Process.Start(start)!;
        Pid = Process.Id;
    }

    public HostLaunch Launch { get; }

    public Process Process { get; }

    /// <summary>The host's own: shells and wrappers exec it.</summary>
    public int Pid { get; }

    public string Name => Launch.Name;

    public bool HasExited => Process.HasExited;

    public bool IsReady => File.Exists(Launch.ReadyFile) && !HasExited;

    /// <summary>Starts a host that writes to <see cref="HostLaunch.LogFile"/>.</summary>
    public static HostProcess StartWithLogFile(HostLaunch launch)
    {
        Directory.CreateDirectory(launch.DataDirectory);
        File.Delete(launch.ReadyFile);

        // A handle of .NET would lack O_APPEND, so this run would write over the lines of the last.
        return new HostProcess(launch, ["/bin/sh", "-c", "exec \"$@\" </dev/null >>\"$0\" 2>&1", launch.LogFile], hasPipes: false);
    }

    /// <summary>Starts a host whose output the caller must read from <see cref="Process"/>. The data directory is left as it is.</summary>
    /// <param name="redirections">In shell syntax, such as <c>&gt;/dev/full</c>; empty for none.</param>
    public static HostProcess StartWithPipes(HostLaunch launch, string redirections)
    {
        var host = new HostProcess(launch, redirections.Length == 0 ? [] : ["/bin/sh", "-c", $"exec \"$@\" {redirections}", "sh"], hasPipes: true);
        host.Process.StandardInput.Close();
        return host;
    }

    /// <returns>False if the host exits or the time runs out before its ready file exists.</returns>
    public async Task<bool> WaitForReadyFileAsync(TimeSpan limit, CancellationToken cancel)
    {
        var waited = Stopwatch.StartNew();
        while (!File.Exists(Launch.ReadyFile))
        {
            if (HasExited || waited.Elapsed > limit)
                return false;
            await Task.Delay(PollInterval, TimeProvider.System, cancel);
        }

        return true;
    }

    /// <summary>Does nothing if the host has exited.</summary>
    public void Send(Signal signal) => Process.Signal((PosixSignal)signal);

    /// <returns>The exit code, or 128 plus the signal that killed the host.</returns>
    public async Task<int> ExitCodeAsync(CancellationToken cancel)
    {
        await Process.WaitForExitAsync(cancel);
        return Process.ExitCode;
    }

    /// <summary>The last lines of the log file under a heading, for an error message.</summary>
    public string LogTail() =>
        $"the end of {Launch.LogFile}:\n{(File.Exists(Launch.LogFile) ? string.Join('\n', File.ReadLines(Launch.LogFile).TakeLast(TailLines)) : "(nothing)")}";

    public void Dispose() => Process.Dispose();
}
