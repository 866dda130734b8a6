namespace Checkpoint;

/// <summary>How a client stands to the cluster.</summary>
public enum ConnectionStatus
{
    /// <summary>It looks for a host; calls wait inside their deadline.</summary>
    Joining = 1,

    /// <summary>A host serves it.</summary>
    Connected = 2,

    /// <summary>It was disposed of; nothing will be sent any more.</summary>
    Closed = 3,
}

/// <summary>Told by <see cref="ICheckpointClient.ConnectionChanged"/>.</summary>
/// <param name="status">What it is now.</param>
/// <param name="hostName">The <c>node-name</c> of the host that serves the client, or empty.</param>
/// <param name="reason">Why it changed, for a log line.</param>
public sealed class ConnectionChangedEventArgs(ConnectionStatus status, string hostName, string reason) : EventArgs
{
    /// <summary>What it is now.</summary>
    public ConnectionStatus Status { get; } = status;

    /// <summary>The <c>node-name</c> of the host that serves the client, or empty.</summary>
    public string HostName { get; } = hostName;

    /// <summary>Why it changed, for a log line.</summary>
    public string Reason { get; } = reason;
}
