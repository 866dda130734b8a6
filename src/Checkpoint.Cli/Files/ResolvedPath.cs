using System.Globalization;

namespace Checkpoint.Cli.Files;

/// <summary>Where a FILE argument leads, after its symbolic links.</summary>
/// <param name="Target">The file, which need not exist.</param>
/// <param name="Descriptor">
/// Set when it names a descriptor of this process, as <c>-</c>, <c>/dev/stdout</c> and <c>/dev/fd/63</c> do.
/// </param>
internal sealed record ResolvedPath(string Target, int? Descriptor)
{
    /// <summary>As in the kernel.</summary>
    private const int LinksMax = 40;

    /// <param name="dash">The descriptor that <c>-</c> stands for.</param>
    /// <exception cref="IOException">Its directory cannot be reached, or the links form a loop.</exception>
    public static ResolvedPath Of(string path, int dash)
    {
        if (path == "-")
            return new(path, dash);
        var descriptors = FileCalls.RealPath("/proc/self/fd");
        for (var links = 0; links <= LinksMax; links++)
        {
            var directory = FileCalls.RealPath(Path.GetDirectoryName(path) switch { null => path, "" => ".", var parent => parent });
            path = Path.Join(directory, Path.GetFileName(path));
            if (directory == descriptors && int.TryParse(Path.GetFileName(path), NumberStyles.None, CultureInfo.InvariantCulture, out var descriptor))
                return new(path, descriptor);
            if (new FileInfo(path).LinkTarget is not { } target)
                return new(path, null);
            path = Path.Combine(directory, target);
        }

        throw new IOException("too many levels of symbolic links");
    }
}
