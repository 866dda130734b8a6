using System.Net;
using System.Net.Sockets;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Host.Gateway;

/// <summary>A listening Unix socket and its file, which another program may remove or replace.</summary>
internal sealed class SocketFile : IDisposable
{
    private const int Backlog = 512;

    private const UnixFileMode DirectoryMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute
        | UnixFileMode.GroupRead | UnixFileMode.GroupExecute;

    private const UnixFileMode SocketMode =
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.GroupRead | UnixFileMode.GroupWrite;

    private readonly string _path;
    private readonly (ulong, ulong)? _identity;

    /// <exception cref="IOException">The directory or the socket cannot be made, or something else is at its place.</exception>
    /// <exception cref="UnauthorizedAccessException">The directory cannot be made.</exception>
    /// <exception cref="SocketException">The socket cannot be bound.</exception>
    public SocketFile(string path)
    {
        if (OperatingSystem.IsWindows())
            throw new PlatformNotSupportedException("the local socket needs the modes and credentials of Unix");
        _path = path;
        Directory.CreateDirectory(Path.GetDirectoryName(path)!, DirectoryMode);
        ClearPlace(path);
        Listener = new(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            Listener.Bind(new UnownedEndPoint(new(path)));
            _identity = FileKind.IdentityOf(path);
            File.SetUnixFileMode(path, SocketMode);
            Listener.Listen(Backlog);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    public Socket Listener { get; }

    public bool IsInPlace => FileKind.IsStill(_path, _identity);

    public void Dispose()
    {
        using var listener = Listener;
        if (IsInPlace)
            File.Delete(_path);
    }

    /// <summary>A run that was killed left its socket, at which nobody listens. Whatever else is there is somebody's.</summary>
    /// <inheritdoc cref="SocketFile(string)" path="/exception"/>
    public static void ClearPlace(string path)
    {
        if (!File.Exists(path))
            return;
        if (!FileKind.IsSocket(path))
            throw new IOException("it exists and is not a socket");
        try
        {
            using var probe = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            probe.Blocking = false; // A listener that hangs must not hold this thread.
            probe.Connect(new UnixDomainSocketEndPoint(path));
        }
        catch (SocketException e) when (e.SocketErrorCode == SocketError.ConnectionRefused)
        {
            File.Delete(path);
            return;
        }

        throw new IOException("another process listens there");
    }

    /// <summary>With its own type of address, .NET deletes whatever has the path when the socket is closed.</summary>
    private sealed class UnownedEndPoint(UnixDomainSocketEndPoint address) : EndPoint
    {
        public override AddressFamily AddressFamily => address.AddressFamily;

        public override SocketAddress Serialize() => address.Serialize();

        public override EndPoint Create(SocketAddress socketAddress) => address.Create(socketAddress);
    }
}
