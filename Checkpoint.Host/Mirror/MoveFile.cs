using System.Text;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>The file that says what a promotion moves. Its name has the target, so that a move of all checkpoints needs no space.</summary>
internal static class MoveFile
{
    private const string Prefix = "promoting-to-";

    public static string PathOf(string directory, Move move) => Path.Combine(directory, $"{Prefix}{move.Target:N}");

    public static byte[] ContentOf(Move move) =>
        Encoding.ASCII.GetBytes(string.Concat((move.Names ?? []).Select(name => $"{Uri.EscapeDataString(name.Text)}\n")));

    /// <returns>Null if there is none, as after a promotion by 0.9. After attempts with several targets, the last one counts.</returns>
    public static Move? Read(string directory)
    {
        var newest = Directory.Exists(directory) ? Directory.GetFiles(directory, $"{Prefix}*").MaxBy(File.GetLastWriteTimeUtc) : null;
        if (newest is null || !Guid.TryParse(Path.GetFileName(newest)[Prefix.Length..], out var target))
            return null;
        var names = Array.ConvertAll(File.ReadAllLines(newest), line => new NamePattern(Uri.UnescapeDataString(line)));
        return new(target, names.Length == 0 ? null : names);
    }
}
