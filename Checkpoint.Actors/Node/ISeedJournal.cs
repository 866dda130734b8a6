using Checkpoint.Protocol;

namespace Checkpoint.Actors.Node;

/// <summary>What a host needs of its journal to find out whether a seed shares it. Each call waits while the journal is away.</summary>
public interface ISeedJournal
{
    /// <summary>The views that the journal keeps, oldest first.</summary>
    Task<IReadOnlyList<View>> ViewsAsync(CancellationToken cancel);

    /// <summary>Writes the row that names this run at its address, once more.</summary>
    Task SignAsync(CancellationToken cancel);

    /// <summary>The uid in the row of that address: 0 for a host of an earlier release, null when no host there has used this journal.</summary>
    Task<long?> SignerAsync(string other, CancellationToken cancel);
}
