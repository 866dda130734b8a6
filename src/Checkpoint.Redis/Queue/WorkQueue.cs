namespace Checkpoint.Redis;

/// <summary>The commands that wait for one database. Those of a connection keep their order, and connections take turns. Not thread-safe.</summary>
internal sealed class WorkQueue
{
    private readonly Dictionary<CommandSource, LinkedListNode<Queue<Work>>> _byConnection = [];

    /// <summary>The commands of each connection that is not paused. The first one has the next turn.</summary>
    private readonly LinkedList<Queue<Work>> _turns = new();

    /// <summary>The number of connections that are not paused.</summary>
    public int Ready => _turns.Count;

    public void Add(Work work)
    {
        if (!_byConnection.TryGetValue(work.Source, out var turn))
        {
            turn = _turns.AddLast(new Queue<Work>());
            _byConnection[work.Source] = turn;
        }

        turn.Value.Enqueue(work);
    }

    /// <summary>The commands of as many connections as fit. Only the first connection may have some left, and those need a second commit.</summary>
    public Batch Peek(int most)
    {
        List<Work> next = [.. _turns.First!.Value.Take(most)];
        var turn = _turns.First.Next;
        for (; turn is not null && next.Count + turn.Value.Count <= most; turn = turn.Next)
            next.AddRange(turn.Value);
        return new(next) { IsFull = turn is not null };
    }

    /// <summary>Takes away the first commands of their connections, which then have their next turn after all others.</summary>
    public void Remove(List<Work> works)
    {
        foreach (var work in works)
        {
            var turn = _byConnection[work.Source];
            turn.Value.Dequeue();
            turn.List?.Remove(turn);
            if (turn.Value.Count > 0)
                _turns.AddLast(turn);
            else
                _byConnection.Remove(work.Source);
        }
    }

    /// <summary>Their connections get no turn until <see cref="Resume"/> or <see cref="Remove"/>.</summary>
    public void Pause(List<Work> works)
    {
        foreach (var work in works)
        {
            var turn = _byConnection[work.Source];
            turn.List?.Remove(turn);
        }
    }

    /// <summary>Their connections have the next turns, in the same order.</summary>
    public void Resume(List<Work> works)
    {
        for (var index = works.Count - 1; index >= 0; index--)
            if (_byConnection[works[index].Source] is { List: null } turn)
                _turns.AddFirst(turn);
    }
}
