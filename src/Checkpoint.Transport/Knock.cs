namespace Checkpoint.Transport;

/// <summary>What came of a connection that was made only to see whether the other side lets this one in.</summary>
/// <param name="Reason">For people; empty when it was let in.</param>
public sealed record Knock(KnockOutcome Outcome, string Reason = "");

/// <summary>How far a <see cref="Knock"/> came.</summary>
public enum KnockOutcome
{
    /// <summary>No connection: nothing listens there, or the address cannot be reached.</summary>
    Absent,

    /// <summary>The port took the connection, and the handshake did not end in time.</summary>
    Silent,

    /// <summary>The port took the connection and ended it without a byte: a proxy with nothing behind it, or a side that differs on TLS.</summary>
    Closed,

    /// <summary>The handshake failed, or the other side ended it.</summary>
    Refused,

    /// <summary>Both sides accept each other's secret and certificate.</summary>
    Admitted,
}
