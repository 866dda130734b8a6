using System.Collections.Concurrent;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The present attributes of the checkpoints whose limits were raised. The state machine writes them, and sessions read them from any
/// thread. A host learns of a raise before it acknowledges it, so no session checks a later call against the old limits.
/// </summary>
internal sealed class RaisedLimits
{
    private readonly ConcurrentDictionary<IncarnationId, CreationAttributes> _attributes = new();

    /// <returns>Null if the limits are those of the creation.</returns>
    public CreationAttributes? Of(IncarnationId incarnation) => _attributes.TryGetValue(incarnation, out var present) ? present : null;

    public void Update(IncarnationState state)
    {
        if (state.Raised is null)
            Remove(state.Incarnation);
        else
            _attributes[state.Incarnation] = state.PresentAttributes;
    }

    public void Remove(IncarnationId incarnation) => _attributes.TryRemove(incarnation, out _);
}
