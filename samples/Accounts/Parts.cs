using System.Text;
using Akka.Cluster.Sharding;
using Checkpoint;

namespace Accounts;

/// <summary>The list of connection strings does not fit the saved accounts.</summary>
internal sealed class WrongPartsException(string message) : Exception(message);

/// <summary>
/// The accounts are divided into parts. Each part is a checkpoint with a connection string of its own, and the id of an account's shard
/// chooses its part. Another list would look for accounts in the wrong place, so each part records its place in the list.
/// </summary>
/// <param name="clients">One for each part. Several may lead to the same cluster.</param>
internal sealed class Parts(IReadOnlyList<ICheckpointClient> clients)
{
    public static readonly HashCodeMessageExtractor Shards =
        HashCodeMessageExtractor.Create(maxNumberOfShards: 20, message => (message as IAccountCommand)?.Name);

    /// <summary>The name of an account has only letters.</summary>
    private static readonly SectionId Place = new("#place");

    /// <summary>Each account is a section, and the default allows only 65,536. Sections that do not exist cost nothing.</summary>
    private static readonly CheckpointAttributes Attributes = new() { MaxSections = 10_000_000 };

    private readonly TaskCompletionSource<List<ICheckpoint>> _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public async Task<ICheckpoint> OfAsync(string account)
    {
        var parts = await _opened.Task;
        var shard = int.Parse(Shards.ShardId(account), System.Globalization.CultureInfo.InvariantCulture);
        return parts[shard % parts.Count];
    }

    /// <summary>It needs every cluster. Afterwards, the loss of one stops only the accounts of its parts.</summary>
    /// <exception cref="WrongPartsException">Nothing was changed.</exception>
    public async Task OpenAsync(CancellationToken cancel)
    {
        // No account is saved before all parts have their places. So a part without one may be new only if there was no account before.
        var isNew = true;
        foreach (var index in Enumerable.Range(0, clients.Count))
            isNew &= !await HasAccountsAsync(index, cancel);
        foreach (var index in Enumerable.Range(0, clients.Count))
            await CheckPlaceAsync(index, mayLackIt: isNew || clients.Count == 1, cancel);

        List<ICheckpoint> parts = [];
        foreach (var (index, client) in clients.Index())
        {
            parts.Add(await client.OpenOrCreateAsync(NameOf(index), Attributes, cancel));
            await parts[index].TryCreateSectionAsync(Place, Encoding.UTF8.GetBytes(PlaceOf(index)), cancel);

            // A process with another list may have been faster.
            await CheckPlaceAsync(index, mayLackIt: false, cancel);
        }

        _opened.SetResult(parts);
    }

    private static string NameOf(int index) => index == 0 ? "accounts" : $"accounts-{index + 1}";

    private string PlaceOf(int index) => $"part {index + 1} of {clients.Count}";

    private async Task<bool> HasAccountsAsync(int index, CancellationToken cancel)
    {
        await using var part = await clients[index].TryOpenAsync(NameOf(index), cancel);
        return part is not null && await part.SectionsAsync(cancel: cancel).AnyAsync(section => section.Id != Place, cancel);
    }

    private async Task CheckPlaceAsync(int index, bool mayLackIt, CancellationToken cancel)
    {
        await using var part = await clients[index].TryOpenAsync(NameOf(index), cancel);
        var saved = part is null ? null : await part.TryReadAsync(Place, cancel);
        var found = saved is { } bytes ? Encoding.UTF8.GetString(bytes.Span) : null;
        if (found != PlaceOf(index) && (found is not null || !mayLackIt))
            throw new WrongPartsException(
                $"connection string {index + 1} must lead to {PlaceOf(index)}, but leads to {found ?? "no part"}");
    }
}
