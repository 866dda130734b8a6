namespace Checkpoint.Host.Mirror;

/// <summary>A mirror's exports of lost content at one moment. Only an operator removes them, because they may be the last copy.</summary>
/// <param name="Paths">The oldest first.</param>
/// <param name="IsFull">They have reached their bound. The last one may exceed it, so that any copy fits.</param>
internal sealed record KeptExports(IReadOnlyList<string> Paths, bool IsFull)
{
    /// <summary>A smaller file counts as this much, which bounds their number too.</summary>
    public const long FileBytesMin = 1 << 20;

    public static KeptExports In(string directory, long bytesMax)
    {
        var paths = PathsIn(directory);
        var bytes = paths.Select(path => new FileInfo(path)).Where(file => file.Exists).Sum(file => Math.Max(file.Length, FileBytesMin));
        return new([.. paths.Order(StringComparer.Ordinal)], bytes >= bytesMax);
    }

    private static string[] PathsIn(string directory)
    {
        try
        {
            return Directory.GetFiles(directory, "kept-*.export");
        }
        catch (DirectoryNotFoundException)
        {
            // The mirror reports the removal of its directory, and that report must not fail for the same cause.
            return [];
        }
    }
}
