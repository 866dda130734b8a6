namespace Checkpoint.Trials.Handshakes;

/// <summary>What becomes of a connection that is broken off.</summary>
public enum Fault
{
    /// <summary>RST.</summary>
    Reset,

    /// <summary>FIN.</summary>
    Close,

    /// <summary>Nothing more comes; the connection stays.</summary>
    Stall,

    /// <summary>Random bytes come in place of what should.</summary>
    Garbage,
}

/// <summary>Where a connection is broken off, and how.</summary>
/// <param name="AtBytes">Of both directions together.</param>
/// <param name="Seed">Of the garbage.</param>
public sealed record Cut(long AtBytes, Fault Fault, int Seed);
