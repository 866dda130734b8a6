using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>
/// The checkpoints in which a session may have ephemeral sections. When it has ended, each is told to delete them until it says that none is left. These are
/// changes of the session like those that created the sections, with later numbers: so a create that is still on its way then is refused.
/// </summary>
internal sealed class OwnedSections
{
    private static readonly long Patience = 5 * AisTime.NanosecondsPerSecond;

    private readonly HashSet<IncarnationId> _incarnations = [];
    private readonly Dictionary<ulong, IncarnationId> _asked = [];
    private readonly Dictionary<IncarnationId, (long At, int Attempts)> _waiting = [];

    /// <value>Checkpoints.</value>
    public int Count => _incarnations.Count;

    /// <summary>Nothing is left to be deleted of a session that has ended.</summary>
    public bool IsDeleted => _asked.Count == 0 && _waiting.Count == 0;

    public bool Contains(IncarnationId incarnation) => _incarnations.Contains(incarnation);

    public void Add(IncarnationId incarnation) => _incarnations.Add(incarnation);

    /// <summary>The session is no more.</summary>
    public void End()
    {
        foreach (var incarnation in _incarnations)
            _waiting[incarnation] = default;
        _incarnations.Clear();
    }

    /// <summary>Asks what may be asked now.</summary>
    public void Proceed(SessionId session, Func<ulong> number, SessionNow now, List<SessionEffect> effects)
    {
        if (_waiting.Count == 0)
            return;
        foreach (var (incarnation, (_, attempts)) in _waiting.Where(entry => entry.Value.At <= now.Monotonic).ToList())
        {
            var asked = number();
            _asked.Add(asked, incarnation);
            effects.Add(new SessionEffect.ToAgent(new ReplicaAgentProtocol.Change(
                asked, incarnation, session, 0, new ContentOp.DeleteEphemeral(session, []), now.After(Patience))));
            _waiting[incarnation] = (long.MaxValue, attempts + 1);
        }
    }

    /// <returns>False when the reply is to nothing that was asked here.</returns>
    public bool Answered(ReplicaAgentProtocol.IReply reply, SessionNow now)
    {
        if (!_asked.Remove(reply.Number, out var incarnation))
            return false;
        if (reply.Status == AisStatus.Ok)
            _waiting[incarnation] = default; // One update deletes so many; there may be more.
        else if (reply.Status.IsOutage())
            _waiting[incarnation] = (now.After(Backoff.After(_waiting[incarnation].Attempts)), _waiting[incarnation].Attempts);
        else
            _waiting.Remove(incarnation); // None is left, or the checkpoint or its content is gone.
        return true;
    }
}
