using System.Runtime;
using System.Runtime.InteropServices;
using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// The room for young objects, in which a large write's buffers live and die. The runtime reads its size from the environment and nowhere else, so a
/// host that was started without these limits replaces itself once: the same process, with the same arguments. A synchronous write of 256 KiB then takes a third of the time.
/// </summary>
internal static class CollectorSettings
{
    /// <summary>Whoever starts the host may set it, and has the last word.</summary>
    private const string YoungBytes = "DOTNET_GCgen0size";

    /// <summary>16 MiB, in hexadecimal digits as the runtime wants them. By itself it takes 2 to 6. With 8 a host at rest is 2 MiB smaller, and small writes take some 8 % longer.</summary>
    private const string Default = "1000000";

    /// <summary>
    /// The most that generations 0 and 1 may grow before they are collected. The server collector would take ten times as much, and pause for half a second.
    /// </summary>
    private const string YoungBytesMax = "DOTNET_GCGen0MaxBudget", MiddleBytesMax = "DOTNET_GCGen1MaxBudget";

    /// <summary>2 MiB. A collection of generation 1 takes about 10 ms for each MiB that survives, while all cores are busy.</summary>
    private const string MiddleDefault = "200000";

    /// <summary>In /proc/PID/stat, counted from 0 behind the program's name.</summary>
    private const int StartTimeField = 19;

    private static readonly TimeSpan YoungAgeMax = TimeSpan.FromMinutes(1);

    /// <summary>Does not return where the host has to be replaced, unless the system refuses: then it goes on, only slower.</summary>
    public static void Apply()
    {
        // Otherwise the runtime compacts a fragmented heap while all threads stand still: 2 s with 100,000 checkpoints, which is more than the detection time.
        GCSettings.LatencyMode = GCLatencyMode.SustainedLowLatency;
        if (Environment.GetEnvironmentVariable(YoungBytesMax) is not null)
            return;
        var young = Environment.GetEnvironmentVariable(YoungBytes) ?? Default;
        if (setenv(YoungBytes, young, 0) != 0 || setenv(MiddleBytesMax, MiddleDefault, 0) != 0 || setenv(YoungBytesMax, young, 1) != 0)
            return;
        var arguments = Encoding.UTF8.GetString(File.ReadAllBytes("/proc/self/cmdline")).Split('\0')[..^1];
        RemoveDiagnosticPorts();
        // By its path, since ps, top and pkill know a process by the last part of that. It returns where an upgrade has just taken the file away.
        _ = Libc.execv(Environment.ProcessPath ?? "", [.. arguments, null]);
        _ = Libc.execv("/proc/self/exe", [.. arguments, null]);
    }

    /// <summary>
    /// For a relay or mirror, which has no <see cref="Actors.Diagnostics.IdleMemory"/>. Under a light load it would grow for hours,
    /// until it has used all the room for young objects once.
    /// </summary>
    public static ITimer CollectYoungRegularly(TimeProvider clock) =>
        clock.CreateTimer(static _ => GC.Collect(0), null, YoungAgeMax, YoungAgeMax);

    /// <summary>
    /// The runtime names its diagnostic ports after the process id and start time, which execv keeps. The new runtime would find the old files and
    /// silently open no port, so dotnet-counters could not reach the host (seen in .NET 10).
    /// </summary>
    private static void RemoveDiagnosticPorts()
    {
        var stat = File.ReadAllText("/proc/self/stat");
        var process = $"{Environment.ProcessId}-{stat[(stat.LastIndexOf(')') + 2)..].Split(' ')[StartTimeField]}";
        foreach (var name in new[] { $"dotnet-diagnostic-{process}-socket", $"clr-debug-pipe-{process}-in", $"clr-debug-pipe-{process}-out" })
            _ = unlink(Path.Combine(Path.GetTempPath(), name)); // Where diagnostics are off there is none.
    }

    [DllImport("libc")]
    private static extern int unlink(string path);

    [DllImport("libc")]
    private static extern int setenv(string name, string value, int overwrites);
}
