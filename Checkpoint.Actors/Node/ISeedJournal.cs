using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>
/// The journal operations that a host needs to find out whether a seed shares its journal. Each call waits while the journal is
/// unavailable.
/// </summary>
public interface ISeedJournal
{
    /// <summary>The views that the journal keeps, oldest first.</summary>
    Task<IReadOnlyList<View>> ViewsAsync(CancellationToken cancel);

    /// <summary>Rewrites the startup row, which records this host's uid under its address.</summary>
    Task WriteStartupRowAsync(CancellationToken cancel);

    /// <summary>
    /// The uid in the startup row of that address: 0 for a host of an earlier release, null if no host there has used this journal.
    /// </summary>
    Task<long?> ReadStartupUidAsync(string other, CancellationToken cancel);
}
