using Checkpoint.Transport.Threads;

namespace Checkpoint.Client.Connection;

/// <summary>For a client that has one host, that of its machine, and no actor system.</summary>
internal sealed class SocketFinder(ClientConnection connection, ConnectionSetup setup, string path)
{
    /// <summary>On another thread: this one is in a step of the connection, and a host that answers at once would begin the next step inside it.</summary>
    public void Join(ConnectionEffect.Join join) => _ = WorkerThreads.Shared.RunAsync(() => Connect(join.Attempt));

    private void Connect(int attempt)
    {
        var (link, refusal, why) = SocketLink.Connect(path, setup, connection);
        if (link is not null)
            link.Join(attempt);
        else if (refusal is not null)
            connection.Refused(attempt, refusal);
        else
            connection.Unreachable(path, why);
    }
}
