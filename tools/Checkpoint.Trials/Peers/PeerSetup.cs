namespace Checkpoint.Trials.Peers;

/// <summary>How the servers of a row are configured.</summary>
public enum PeerSetup
{
    Default,

    /// <summary>Mutual TLS between the servers, ours and Redis's. Clients are on the same machine, and use none.</summary>
    Tls,

    /// <summary>Our hosts have <c>busy-poll = 0</c>.</summary>
    NoPolling,
}
