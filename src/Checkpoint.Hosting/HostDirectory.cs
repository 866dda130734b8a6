using System.Security.Cryptography;
using System.Text;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Lifecycle;

namespace Checkpoint.Hosting;

/// <summary>Chooses where an embedded host keeps its files, and removes those that are temporary.</summary>
internal sealed class HostDirectory(CheckpointHostOptions options) : IDisposable
{
    private const string SocketName = "checkpoint.sock";
    private const int SocketPathBytesMax = 107;
    private const int NameLengthMax = 24;

    private string? _temporary;
    private string? _default;

    private string Temporary => _temporary ??= Directory.CreateTempSubdirectory("checkpoint-").FullName;

    /// <summary>What to add to the reason of a failed start; may be empty.</summary>
    public string Advice => _default is not null && DataDirectory.IsTaken(_default)
        ? ". Another instance of this application runs: give each its own DataDirectory or NodeName, or set IsTemporary in tests"
        : "";

    /// <summary>The default directories of other instances, if this one has none yet. The application may have been moved.</summary>
    public IReadOnlyList<string> OthersOfNewDefault =>
        _default is not null && !Directory.Exists(_default) && Path.GetDirectoryName(_default) is { } parent && Directory.Exists(parent)
            ? Directory.GetDirectories(parent)
            : [];

    /// <param name="told">The directory that <see cref="CheckpointHostOptions.Hocon"/> names; may be empty.</param>
    /// <returns>The data directory, and the socket's path in or outside of it.</returns>
    /// <exception cref="ConfigurationFaultsException">It needs the default directory, and the user has no home.</exception>
    public (string Path, string Socket) Choose(string told)
    {
        if (options.IsTemporary)
            return (Temporary, SocketName);
        if (options.DataDirectory.Length > 0)
            return (Path.GetFullPath(options.DataDirectory), SocketName);
        if (told.Length > 0)
            return (told, SocketName);

        _default ??= Path.Combine(StateHome(), "checkpoint", ApplicationName(), InstanceName());
        var fits = Encoding.UTF8.GetByteCount(Path.Combine(_default, SocketName)) <= SocketPathBytesMax;
        return (_default, fits ? SocketName : Path.Combine(Temporary, SocketName));
    }

    public void Dispose()
    {
        if (Directory.Exists(_temporary))
            Directory.Delete(_temporary, recursive: true);
    }

    private static string StateHome()
    {
        if (Environment.GetEnvironmentVariable("XDG_STATE_HOME") is { } state && Path.IsPathRooted(state))
            return state;
        return Environment.GetFolderPath(Environment.SpecialFolder.UserProfile) is { Length: > 0 } home
            ? Path.Combine(home, ".local", "state")
            : throw new ConfigurationFaultsException(["DataDirectory must be set, because this user has no home directory"]);
    }

    private static string ApplicationName() => string.Concat(AppDomain.CurrentDomain.FriendlyName.Take(NameLengthMax));

    /// <summary>It leaves out the machine's name, which changes with each start of a container.</summary>
    private string InstanceName()
    {
        var node = options.NodeName == Environment.MachineName ? "" : options.NodeName;
        var identity = $"{AppContext.BaseDirectory}\n{AppDomain.CurrentDomain.FriendlyName}\n{node}";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)), 0, 6);
    }
}
