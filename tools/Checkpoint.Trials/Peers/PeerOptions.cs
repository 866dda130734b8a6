namespace Checkpoint.Trials.Peers;

/// <summary>What one run of <see cref="PeerTrial"/> does.</summary>
/// <param name="Measure">The program <c>measure.c</c>, built.</param>
/// <param name="RedisServer">The program.</param>
public sealed record PeerOptions(int Rounds, IReadOnlyList<PeerRow> Rows, string Measure, string RedisServer, TrialSite Site)
{
    /// <summary>Of one measurement; its warm-up comes before.</summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(1);

    /// <summary>Before each measurement.</summary>
    public static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(200);

    /// <summary>The program; null where it is not installed.</summary>
    public string? ValkeyServer { get; init; }

    /// <param name="rows">How their names begin; empty for all.</param>
    /// <param name="programs">The directory of the programs.</param>
    /// <exception cref="FormatException">No round, or no such row.</exception>
    public static PeerOptions Of(int rounds, string rows, string programs, TrialSite site) => rounds > 0
        ? new PeerOptions(rounds, PeerRow.Of(rows), Path.Combine(programs, "measure"), Path.Combine(programs, "redis-server"), site)
        {
            ValkeyServer = Path.Combine(programs, "valkey-server") is var valkey && File.Exists(valkey) ? valkey : null,
        }
        : throw new FormatException("--rounds has to be 1 at least");
}
