using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// How many handles are counted twice: a remote program has just reattached them, and its former host is still in the view.
/// Nobody can tell which handles they are, so they are counted by incarnation and rights. Pure; times are monotonic.
/// </summary>
internal sealed class SurplusHandles
{
    private readonly Dictionary<(IncarnationId Incarnation, OpenFlags Rights), (int Count, long Until)> _counts = [];

    /// <param name="until">If the former handle has not shown up by then, there was none.</param>
    public void Add(IncarnationId incarnation, CheckpointProtocol.Opener opener, long now, long until) =>
        _counts[KeyOf(incarnation, opener)] = (CountOf(incarnation, opener, now) + 1, until);

    public int CountOf(IncarnationId incarnation, CheckpointProtocol.Opener opener, long now) =>
        _counts.TryGetValue(KeyOf(incarnation, opener), out var surplus) && now < surplus.Until ? surplus.Count : 0;

    /// <returns>False if no such handle is counted twice.</returns>
    public bool Take(IncarnationId incarnation, CheckpointProtocol.Opener opener, long now)
    {
        var key = KeyOf(incarnation, opener);
        var count = CountOf(incarnation, opener, now);
        if (count > 0)
            _counts[key] = _counts[key] with { Count = count - 1 };
        return count > 0;
    }

    public void Forget(IncarnationId incarnation)
    {
        foreach (var key in _counts.Keys.Where(key => key.Incarnation == incarnation).ToList())
            _counts.Remove(key);
    }

    private static (IncarnationId, OpenFlags) KeyOf(IncarnationId incarnation, CheckpointProtocol.Opener opener) =>
        (incarnation, opener.Flags & (OpenFlags.Read | OpenFlags.Write | CheckpointProtocol.Opener.Remote));
}
