using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Tests.Processes;

/// <summary>Linux lets a process have monotonic clocks of its own, as if it were on a machine that was started at another time.</summary>
public static class TimeNamespace
{
    /// <summary>Root may make one; in a container perhaps not even root.</summary>
    public static bool IsAllowed { get; } = TryMake();

    /// <summary>For <see cref="HostCluster.Launcher"/>; empty where it is not allowed: all hosts then have this machine's clock.</summary>
    public static IReadOnlyList<string> LauncherOf(int aheadSeconds) =>
        aheadSeconds == 0 || !IsAllowed ? [] : ["unshare", "--time", $"--monotonic={aheadSeconds}", $"--boottime={aheadSeconds}"];

    /// <summary>A kernel before 6.3 moves only children into it, and not who made it: then it is of no use here.</summary>
    private static bool TryMake()
    {
        const string Shown = "read up _ </proc/uptime; echo $up";
        return Uptime(["unshare", "--time", "--boottime", "1000000", "sh", "-c", Shown]) is { } moved
            && Uptime(["sh", "-c", Shown]) is { } own && moved - own > 500_000;
    }

    private static double? Uptime(string[] command)
    {
        try
        {
            var text = Process.RunAndCaptureText(command[0], command[1..]).StandardOutput;
            return double.TryParse(text, CultureInfo.InvariantCulture, out var seconds) ? seconds : null;
        }
        catch (System.ComponentModel.Win32Exception)
        {
            return null; // No such program.
        }
    }
}

/// <summary>A fact that is skipped where no <see cref="TimeNamespace"/> can be made.</summary>
public sealed class TimeNamespaceFactAttribute : FactAttribute
{
    public TimeNamespaceFactAttribute() => Skip = TimeNamespace.IsAllowed ? null : "needs a time namespace: root, and Linux 6.3 or later";
}
