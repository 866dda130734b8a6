using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>The newest sessions whose programs have ended, as their relays report them. Nobody will reattach their handles. Thread-safe.</summary>
internal sealed class EndedPrograms
{
    /// <summary>A session that is forgotten keeps its handles for the usual grace period.</summary>
    private const int SessionsMax = 16_384;

    private readonly HashSet<SessionId> _sessions = [];
    private readonly Queue<SessionId> _order = new();

    public void Add(SessionId session)
    {
        lock (_order)
        {
            _sessions.Add(session);
            _order.Enqueue(session);
            if (_order.Count > SessionsMax)
                _sessions.Remove(_order.Dequeue());
        }
    }

    public bool Contains(SessionId session)
    {
        lock (_order)
            return _sessions.Contains(session);
    }
}
