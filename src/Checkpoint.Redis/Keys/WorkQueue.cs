namespace Checkpoint.Redis;

/// <summary>The commands that wait for one database. Those of a connection keep their order, and connections take turns. Not thread-safe.</summary>
internal sealed class WorkQueue
{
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

    /// <summary>The first command of each connection, then the second of each, and so on.</summary>
    public List<Work> Peek(int most)
    {
        List<Work> next = [];
        var before = -1;
        for (var depth = 0; next.Count > before; depth++)
        {
            before = next.Count;
            for (var turn = _turns.First; turn is not null && next.Count < most; turn = turn.Next)
                if (depth < turn.Value.Count)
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
