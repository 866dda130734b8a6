namespace Checkpoint.Redis;

/// <summary>The commands that wait for one database. Those of a connection keep their order, and connections take turns. Not thread-safe.</summary>
internal sealed class WorkQueue
{
    /// <summary>A connection counts with at most this many commands when those of a batch are chosen, so that all get their turn soon.</summary>
    private const int ShareMax = 8;

    private readonly Dictionary<CommandSource, LinkedListNode<List<Work>>> _byConnection = [];

    /// <summary>The commands of each connection that is not paused. The first one has the next turn.</summary>
    private readonly LinkedList<List<Work>> _turns = new();

    public bool IsEmpty => _turns.Count == 0;

    public void Add(Work work)
    {
        if (!_byConnection.ContainsKey(work.Source))
            _byConnection[work.Source] = _turns.AddLast([]);
        _byConnection[work.Source].Value.Add(work);
    }

    /// <summary>
    /// The first command of each connection, then the second of each, and so on. Connections that are not needed to reach
    /// <paramref name="most"/> are left out, so that they can be in the next commit while this one is in flight.
    /// </summary>
    public List<Work> Peek(int most)
    {
        var end = _turns.First;
        for (var counted = 0; end is not null && counted < most; end = end.Next)
            counted += Math.Min(end.Value.Count, ShareMax);

        List<Work> next = [];
        var before = -1;
        for (var depth = 0; next.Count > before; depth++)
        {
            before = next.Count;
            for (var turn = _turns.First; turn != end && next.Count < most; turn = turn.Next)
                if (depth < turn!.Value.Count)
                    next.Add(turn.Value[depth]);
        }

        return next;
    }

    /// <summary>Takes the first command of a connection away, and ends that connection's turn.</summary>
    public void Remove(Work work)
    {
        var turn = _byConnection[work.Source];
        turn.Value.Remove(work);
        _turns.Remove(turn);
        if (turn.Value.Count > 0)
            _turns.AddLast(turn);
        else
            _byConnection.Remove(work.Source);
    }

    /// <summary>The connection gets no turn until <see cref="Resume"/>.</summary>
    public void Pause(CommandSource source) => _turns.Remove(_byConnection[source]);

    public void Resume(CommandSource source) => _turns.AddLast(_byConnection[source]);
}
