using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>For a client that has one host, that of its machine, and no actor system.</summary>
/// <param name="find">Asked until a host has answered, since the program may start before the first host. Then the path stays.</param>
internal sealed class SocketFinder(ClientConnection connection, ConnectionSetup setup, Func<string> find)
{
    private volatile string? _used;

    /// <summary>On another thread: this one is in a step of the connection, and a host that answers at once would begin the next step inside it.</summary>
    public void Join(ConnectionEffect.Join join) => _ = WorkerThreads.Shared.RunAsync(() => Connect(join.Attempt));

    private void Connect(int attempt)
    {
        var path = _used ?? find();
        var (link, refusal, why) = SocketLink.Connect(path, setup, connection);
        _used = link is null ? _used : path;
        if (link is not null)
            link.Join(attempt);
        else if (refusal is not null)
            connection.Refused(attempt, refusal);
        else
            connection.Unreachable(path, _used is null && !DefaultSocket.IsHostInstalled() ? $"{why} ('checkpoint serve' starts a host)" : why);
    }
}
