using static Checkpoint.Protocol.Invariant;

namespace Checkpoint.Redis;

/// <summary>The commands that wait for one database. Those of a connection keep their order, and connections take turns. Not thread-safe.</summary>
internal sealed class WorkQueue
{
    private readonly Dictionary<CommandSource, LinkedListNode<Queue<Work>>> _byConnection = [];

    /// <summary>The commands of each connection that is not paused. The first one has the next turn.</summary>
    private readonly LinkedList<Queue<Work>> _turns = new();

    /// <summary>The number of connections that are not paused.</summary>
    public int Ready => _turns.Count;

    /// <summary>The commands of each connection that is not paused.</summary>
    public IEnumerable<Queue<Work>> Turns => _turns;

    public IEnumerable<Work> Works => _byConnection.Values.SelectMany(turn => turn.Value);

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

    /// <param name="batches">All that are under way.</param>
    /// <param name="preparing">The one whose connections need no pause, if any.</param>
    public void Verify(IEnumerable<Batch> batches, Batch? preparing)
    {
        var taken = batches.SelectMany(batch => batch.Works, (batch, work) => (Batch: batch, Work: work)).ToLookup(one => one.Work.Source);
        Require(taken.All(own => _byConnection.ContainsKey(own.Key)), "a command stays in the queue until its reply");
        Require(_turns.Count == _byConnection.Values.Count(turn => turn.List is not null), "each turn belongs to a connection");
        foreach (var (source, turn) in _byConnection)
        {
            var own = taken[source].ToList();
            var isPaused = turn.List is null;
            Require(turn.Value.Count > 0, "a connection without commands is forgotten");
            Require(own.TrueForAll(one => one.Batch == own[0].Batch), "a connection is in one batch at a time");
            Require(own.Select(one => one.Work).SequenceEqual(turn.Value.Take(own.Count)), "a batch has a connection's first commands");
            Require(isPaused == own.Exists(one => one.Batch != preparing), "a connection is paused just while its batch commits or waits");
        }
    }
}
