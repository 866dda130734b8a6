using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>
/// The sections that one client has asked to be ephemeral, by checkpoint name. They end with its session, and a later write would create an
/// ordinary section that outlives the program. So every write that may create one makes it ephemeral, until the client deletes it.
/// Thread-safe.
/// </summary>
internal sealed class EphemeralIds
{
    /// <summary>Others may delete the sections, so ids that were not used while this many new ones came are forgotten.</summary>
    private const int GenerationMax = 65_536;

    private readonly Lock _gate = new();
    private HashSet<(CheckpointName, SectionId)> _recent = [];
    private HashSet<(CheckpointName, SectionId)> _older = [];
    private volatile bool _wasUsed;

    public bool WasUsed => _wasUsed;

    public void Add(CheckpointName name, SectionId id)
    {
        lock (_gate)
        {
            _wasUsed = true;
            if (_recent.Count >= GenerationMax)
                (_older, _recent) = (_recent, []);
            _recent.Add((name, id));
        }
    }

    /// <summary>Forgets the sections that a change has deleted, or has found absent.</summary>
    public void RemoveDeleted(CheckpointName name, ContentOp op)
    {
        switch (op)
        {
            case ContentOp.DeleteSection delete:
                lock (_gate)
                {
                    _recent.Remove((name, delete.Id));
                    _older.Remove((name, delete.Id));
                }

                break;
            case ContentOp.IfUnchanged conditional:
                RemoveDeleted(name, conditional.Change);
                break;
            case ContentOp.Transaction transaction:
                foreach (var change in transaction.Changes)
                    RemoveDeleted(name, change);
                break;
        }
    }

    /// <returns>The same change if it can create none of these sections.</returns>
    public ContentOp KeepEphemeral(CheckpointName name, ContentOp op) => op switch
    {
        ContentOp.CreateSection { Owner: null } create when Has(name, create.Id) => create with { Owner = SectionOwner.Asker },
        ContentOp.Set set when Has(name, set.Id) => new ContentOp.Transaction([], [Ephemeral(set)]),
        ContentOp.Transaction all when all.Changes.Any(change => change is ContentOp.Set set && Has(name, set.Id)) => all with
        {
            Changes = [.. all.Changes.Select(change => change is ContentOp.Set set && Has(name, set.Id) ? Ephemeral(set) : change)],
        },
        _ => op,
    };

    private static ContentOp.CreateSection Ephemeral(ContentOp.Set set) =>
        new(set.Id, set.ExpirationTime, set.Data) { Owner = SectionOwner.Asker };

    private bool Has(CheckpointName name, SectionId id)
    {
        lock (_gate)
        {
            if (_older.Remove((name, id)))
                Add(name, id);
            return _recent.Contains((name, id));
        }
    }
}
