using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace Checkpoint.Cli.Native;

/// <summary>
/// The sources of the conformance kit and of the C libraries, which this program carries as resources. They are unpacked into the user's
/// cache, since the installation may be read-only. The directory is named by their hash: <c>--nodes</c> needs one path on all nodes.
/// </summary>
internal static class KitSources
{
    private const string Prefix = "native/";
    private const int HashDigits = 16;

    /// <returns>The directory, which has the layout of <c>Checkpoint.Native</c>.</returns>
    /// <exception cref="CliFailure">The cache cannot be written.</exception>
    public static string Unpack(Terminal terminal)
    {
        var files = Read();
        var directory = Path.Combine(CacheOf(terminal), "checkpoint", $"conformance-{HashOf(files)}");
        if (Directory.Exists(directory))
            return directory;
        try
        {
            Write(files, directory);
        }
        catch (Exception fault) when (fault is IOException or UnauthorizedAccessException)
        {
            throw NoCache(fault.Message);
        }

        terminal.Error.WriteLine($"compiling the conformance kit in {directory} ...");
        return directory;
    }

    private static CliFailure NoCache(string why) => new(
        ExitCode.LocalFile,
        $"the conformance kit cannot be unpacked: {why}",
        "set XDG_CACHE_HOME to a directory that only you can write to");

    private static string CacheOf(Terminal terminal) => (terminal.Variable("XDG_CACHE_HOME"), terminal.Variable("HOME")) switch
    {
        ({ Length: > 0 } cache, _) => Path.GetFullPath(cache),
        (_, { Length: > 0 } home) => Path.GetFullPath(Path.Combine(home, ".cache")),
        _ => throw NoCache("HOME is not set"),
    };

    private static List<(string Name, byte[] Content)> Read()
    {
        var assembly = typeof(KitSources).Assembly;
        var names = assembly.GetManifestResourceNames().Where(name => name.StartsWith(Prefix, StringComparison.Ordinal));
        List<(string, byte[])> files = [];
        foreach (var name in names.Order(StringComparer.Ordinal))
        {
            using var resource = assembly.GetManifestResourceStream(name)!;
            var content = new byte[resource.Length];
            resource.ReadExactly(content);
            files.Add((name[Prefix.Length..], content));
        }

        return files;
    }

    /// <summary>It covers the processor, because different machines may share a home directory.</summary>
    private static string HashOf(List<(string Name, byte[] Content)> files)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        hash.AppendData(Encoding.UTF8.GetBytes(RuntimeInformation.OSArchitecture.ToString()));
        foreach (var (name, content) in files)
        {
            hash.AppendData(Encoding.UTF8.GetBytes($"\0{name}\0"));
            hash.AppendData(content);
        }

        return Convert.ToHexStringLower(hash.GetHashAndReset())[..HashDigits];
    }

    /// <summary>The directory appears by a rename, so no other run sees a part of it.</summary>
    private static void Write(List<(string Name, byte[] Content)> files, string directory)
    {
        var temporary = Directory.CreateDirectory($"{directory}.{Guid.NewGuid():N}").FullName;
        try
        {
            foreach (var (name, content) in files)
            {
                var file = Path.Combine(temporary, name);
                Directory.CreateDirectory(Path.GetDirectoryName(file)!);
                File.WriteAllBytes(file, content);
                if (name.EndsWith(".sh", StringComparison.Ordinal))
                    File.SetUnixFileMode(file, File.GetUnixFileMode(file) | UnixFileMode.UserExecute);
            }

            Directory.Move(temporary, directory);
        }
        catch (IOException) when (Directory.Exists(directory))
        {
            // Another run has unpacked the same files meanwhile.
        }
        finally
        {
            if (Directory.Exists(temporary))
                Directory.Delete(temporary, recursive: true);
        }
    }
}
