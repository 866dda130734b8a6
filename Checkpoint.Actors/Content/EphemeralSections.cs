using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The ephemeral sections of a table, by owner. A section has one owner from its creation to its end.</summary>
internal sealed class EphemeralSections
{
    /// <summary>For a table that has never had one.</summary>
    public static readonly EphemeralSections None = new();

    private readonly Dictionary<SessionId, (HostId Host, HashSet<SectionId> Ids)> _owners = [];

    public bool IsEmpty => _owners.Count == 0;

    public void Move(SectionId id, SectionOwner? from, SectionOwner? to)
    {
        if (from == to)
            return;
        if (from is not null && _owners.TryGetValue(from.Session, out var old) && old.Ids.Remove(id) && old.Ids.Count == 0)
            _owners.Remove(from.Session);
        if (to is null)
            return;
        if (!_owners.TryGetValue(to.Session, out var owned))
            _owners.Add(to.Session, owned = (to.Host, []));
        owned.Ids.Add(id);
    }

    public IEnumerable<SectionId> Of(SessionId session) => _owners.TryGetValue(session, out var owned) ? owned.Ids : [];

    public IEnumerable<SectionId> Of(Func<HostId, bool> isMeant) => _owners.Values.Where(owned => isMeant(owned.Host)).SelectMany(owned => owned.Ids);
}
