using System.Text;
using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Configuration;

/// <summary>Paths of the configuration that cannot be there, whatever is created on the way to them.</summary>
internal static class PathRules
{
    /// <summary>Bytes, by the kernel (NAME_MAX, PATH_MAX without its final zero).</summary>
    private const int NameBytesMax = 255;

    private const int PathBytesMax = 4095;

    /// <summary>The whole path; what is wrong with it is noted.</summary>
    /// <param name="directory">What a relative one begins at.</param>
    public static string Full(OptionsReader reader, string key, string text, string directory)
    {
        if (text.Length == 0)
            return "";
        if (text.Contains('\0'))
        {
            reader.Fault(key, "holds a character 0, which no path can");
            return "";
        }

        if (text.Contains("-----BEGIN ", StringComparison.Ordinal))
        {
            reader.Fault(key, "is PEM text, and must be the path of a file");
            return "";
        }

        var home = Environment.GetFolderPath(Environment.SpecialFolder.UserProfile);
        var path = Path.GetFullPath(IsInHome(text) && home.Length > 0 ? home + text[1..] : text, directory);
        if ((Misspelt(text, home, directory) ?? Fault(path)) is { } fault)
            reader.Fault(key, $"= {text}, {fault}");
        return path;
    }

    /// <summary>As <see cref="Full"/>, for a file: no directory may be there, and no pipe, which would be waited for.</summary>
    /// <param name="mayBePipe">Whoever opens it does not wait without end.</param>
    public static string File(OptionsReader reader, string key, string text, string directory, bool mayBePipe = false)
    {
        var path = Full(reader, key, text, directory);
        if (path.Length > 0 && (Directory.Exists(path) || text.EndsWith('/')))
            reader.Fault(key, $"= {text}, is a directory, must be a file");
        else if (!mayBePipe && FileKind.IsPipe(path))
            reader.Fault(key, $"= {text}, is a pipe, must be a file");
        return path;
    }

    /// <summary>As <see cref="File"/>, for a socket that will be made there: what is there already may be the socket of an earlier run, and nothing else.</summary>
    public static string Socket(OptionsReader reader, string key, string text, string directory)
    {
        var path = File(reader, key, text, directory);
        if (System.IO.File.Exists(path) && !reader.IsFaulty(key) && !FileKind.IsSocket(path))
            reader.Fault(key, $"= {text}, exists and is not a socket");
        return path;
    }

    /// <summary>As <see cref="Full"/>, for a directory: no file may be there.</summary>
    public static string Folder(OptionsReader reader, string key, string text, string directory)
    {
        var path = Full(reader, key, text, directory);
        if (System.IO.File.Exists(path))
            reader.Fault(key, $"= {text}, is a file, must be a directory");
        return path;
    }

    private static bool IsInHome(string text) => text is "~" or ['~', '/', ..];

    /// <summary>What a shell would have understood, and would here become the name of a folder.</summary>
    private static string? Misspelt(string text, string home, string directory) => text switch
    {
        ['~', ..] when !IsInHome(text) || home.Length == 0 => "begins with ~, and that home directory is not known: write the whole path",
        ['~', ..] when Directory.Exists(Path.Combine(directory, "~")) =>
            $"may mean {home} or the folder {Path.Combine(directory, "~")}, which an earlier release made of it: write the whole path",
        ['\'' or '"' or '“' or '‘', ..] => "begins with a quote, which would be a part of its name: remove it",
        ['$', ..] or [.., ';'] when !Path.Exists(Path.GetFullPath(text, directory)) => text[0] == '$'
            ? "begins with $, which is not a variable inside quotes: write ${NAME}\"/rest\""
            : "ends with ';', which would be a part of its name: remove it",
        _ => null,
    };

    private static string? Fault(string path)
    {
        if (Encoding.UTF8.GetByteCount(path) > PathBytesMax)
            return $"must be at most {PathBytesMax} bytes as a whole path";
        if (path.Split('/').FirstOrDefault(name => Encoding.UTF8.GetByteCount(name) > NameBytesMax) is { } longName)
            return $"a name in it has {Encoding.UTF8.GetByteCount(longName)} bytes, must be at most {NameBytesMax}";

        for (var above = Path.GetDirectoryName(path); above is not null && !Directory.Exists(above); above = Path.GetDirectoryName(above))
        {
            if (System.IO.File.Exists(above))
                return $"cannot be: {above} is not a directory";
        }

        return null;
    }
}
