namespace Checkpoint.Transport;

/// <summary>The result of a test connection, made only to see whether the peer accepts this side.</summary>
/// <param name="Reason">For error messages; empty if it was accepted.</param>
internal sealed record ConnectionProbe(ProbeOutcome Outcome, string Reason = "");

/// <summary>How far a <see cref="ConnectionProbe"/> got.</summary>
internal enum ProbeOutcome
{
    /// <summary>No connection: nothing listens there, or the address cannot be reached.</summary>
    Absent,

    /// <summary>The port accepted the connection, but the handshake timed out.</summary>
    Silent,

    /// <summary>
    /// The port accepted the connection and closed it without sending a byte: a proxy without a backend, or a peer that differs on TLS.
    /// </summary>
    Closed,

    /// <summary>The handshake failed, or the other side ended it.</summary>
    Refused,

    /// <summary>Both sides accept each other's secret and certificate.</summary>
    Admitted,
}
