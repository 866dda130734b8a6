namespace Checkpoint.Client.Connection;

/// <summary>What ends when. Something answered is forgotten at once rather than at its deadline, and nobody looks at the others before the first is due.</summary>
internal sealed class DeadlineTable<T>
    where T : class
{
    private readonly Dictionary<T, long> _deadlines = [];

    /// <summary>No deadline is before it.</summary>
    private long _next = long.MaxValue;

    public int Count => _deadlines.Count;

    public void Add(T item, long deadline)
    {
        _deadlines[item] = deadline;
        _next = Math.Min(_next, deadline);
    }

    public bool Contains(T item) => _deadlines.ContainsKey(item);

    public void Remove(T item) => _deadlines.Remove(item);

    /// <summary>Takes out everything whose deadline is at or before <paramref name="now"/>.</summary>
    public IReadOnlyList<T> TakeDue(long now)
    {
        if (now < _next)
            return [];

        List<T> due = [];
        _next = long.MaxValue;
        foreach (var (item, deadline) in _deadlines)
        {
            if (deadline <= now)
                due.Add(item);
            else
                _next = Math.Min(_next, deadline);
        }

        foreach (var item in due)
            _deadlines.Remove(item);
        return due;
    }
}
