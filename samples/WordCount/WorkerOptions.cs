namespace WordCount;

/// <summary>What one worker is told.</summary>
/// <param name="Name">How it is called in its output and in the hosts' logs.</param>
/// <param name="Contacts">Hosts of the cluster, each host:port.</param>
/// <param name="Hold">
/// At its point the worker sends the next piece and then waits, so that who kills it there kills it with a write on its way, however small the file is.
/// </param>
public sealed record WorkerOptions(string Name, IReadOnlyList<string> Contacts, string File, PieceKind Piece, HoldFile Hold)
{
    /// <summary>For one call, and for a silent host. Long enough for a starved machine: the death of a host is seen at once, by its connection.</summary>
    public TimeSpan CallTimeout { get; init; } = TimeSpan.FromSeconds(20);

    /// <summary>How long a worker goes on trying before it gives up.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromMinutes(10);
}
