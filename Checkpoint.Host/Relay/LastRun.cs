using System.Globalization;
using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Relay;

/// <summary>
/// Records in the data directory the last run that had clients, whose sessions the next run must end (R3). A copy of the directory names a
/// run that may still live, so the record counts only in the same directory and the same boot of the machine. It needs no sync, because no
/// client outlives a boot.
/// </summary>
/// <param name="boot">Identifies this boot of the machine.</param>
public sealed class LastRun(string directory, string boot)
{
    internal const string RunName = "relay-run";
    internal const string OriginName = "relay-origin";

    private const string BootIdFile = "/proc/sys/kernel/random/boot_id";

    /// <summary>False if another program has removed the record.</summary>
    public bool Exists => File.Exists(RunFile) && File.Exists(OriginFile);

    private string RunFile => Path.Combine(directory, RunName);

    /// <summary>A file of its own, because a relay of 0.10 accepts nothing but the number in the other.</summary>
    private string OriginFile => Path.Combine(directory, OriginName);

    /// <summary>A sandbox may hide the id of the boot. The directory alone then decides.</summary>
    public static LastRun In(string directory) => new(directory, File.Exists(BootIdFile) ? File.ReadAllText(BootIdFile).Trim() : "");

    /// <returns>Null if there is none, or it was not a run of this directory in this boot.</returns>
    /// <exception cref="IOException">The files cannot be read.</exception>
    public ulong? Read()
    {
        var text = File.Exists(RunFile) ? File.ReadAllText(RunFile) : "";
        if (!ulong.TryParse(text, CultureInfo.InvariantCulture, out var run) || run <= long.MaxValue)
            return null;
        return File.Exists(OriginFile) && File.ReadAllText(OriginFile) == OriginOf(run) ? run : null;
    }

    /// <exception cref="IOException">The files cannot be written.</exception>
    public void Write(ulong run)
    {
        File.WriteAllText(RunFile, run.ToString(CultureInfo.InvariantCulture));
        File.WriteAllText(OriginFile, OriginOf(run));
    }

    /// <summary>A cloned machine has another boot id, a copy another inode, and a snapshot of the file system another device.</summary>
    private string OriginOf(ulong run) => FileStatus.Of(directory) is { } status
        ? $"{run} {boot} {status.Device} {status.Inode}"
        : throw new IOException($"{directory}: {Marshal.GetLastPInvokeErrorMessage()}");
}
