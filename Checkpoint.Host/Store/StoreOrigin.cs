using System.Globalization;
using System.Text;
using Checkpoint.Protocol;
using Microsoft.Win32.SafeHandles;

namespace Checkpoint.Host.Store;

/// <summary>
/// The file <c>origin</c> in a store's directory. Its first line is its own birth time, which no copy of it has. The other lines name the
/// runs that the store is known to have seen. The journal cannot tell a copy from the original if both are of the same view.
/// </summary>
internal sealed class StoreOrigin(string directory)
{
    private readonly string _path = Path.Combine(directory, "origin");

    /// <summary>False if the file is missing, or the file system keeps no birth times.</summary>
    public bool IsCopy
    {
        get
        {
            if (Lines is not [var recorded, ..])
                return false;
            using var file = File.OpenHandle(_path);
            return recorded != BirthOf(file);
        }
    }

    private string[] Lines => File.Exists(_path) ? File.ReadAllLines(_path) : [];

    public bool HasSeen(HostId run) => Lines.Contains(run.ToString());

    /// <summary>Makes a new file, so that it also shows when a copy is written over it.</summary>
    public void Record(IEnumerable<HostId> runs) => WholeFile.Replace(_path, file =>
    {
        string[] lines = [BirthOf(file.SafeFileHandle), .. runs.Select(run => run.ToString())];
        file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines)));
    });

    private static string BirthOf(SafeFileHandle file) =>
        FileStatus.Of((int)file.DangerousGetHandle())?.Birth is { } birth
            ? string.Create(CultureInfo.InvariantCulture, $"{birth.Seconds}.{birth.Nanoseconds:000000000}")
            : "unknown";
}
