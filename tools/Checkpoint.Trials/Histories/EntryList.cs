namespace Checkpoint.Trials.Histories;

/// <summary>
/// The beginnings and ends of the calls that have not been put in order yet, by time. Call i begins at entry i and ends at entry i + count. Taking a call
/// out and putting it back, in reverse order, cost the same however long the list is.
/// </summary>
internal sealed class EntryList
{
    private readonly int _count;
    private readonly int[] _next;
    private readonly int[] _previous;

    public EntryList(IReadOnlyList<Operation> calls)
    {
        _count = calls.Count;
        _next = new int[(2 * _count) + 1];
        _previous = new int[(2 * _count) + 1];

        // What begins when another ends was there together with it: that allows more.
        var last = End;
        foreach (var entry in Enumerable.Range(0, 2 * _count).OrderBy(entry => IsCall(entry) ? calls[entry].Call : calls[entry - _count].Return).ThenBy(entry => entry))
        {
            Join(last, entry);
            last = entry;
        }

        Join(last, End);
    }

    /// <summary>Behind the last entry, and before the first.</summary>
    public int End => 2 * _count;

    public int First => _next[End];

    public bool IsCall(int entry) => entry < _count;

    public int CallOf(int returned) => returned - _count;

    public int After(int entry) => _next[entry];

    public void TakeOut(int call)
    {
        Join(_previous[call], _next[call]);
        Join(_previous[call + _count], _next[call + _count]);
    }

    public void PutBack(int call)
    {
        Insert(call + _count);
        Insert(call);
    }

    private void Insert(int entry)
    {
        _next[_previous[entry]] = entry;
        _previous[_next[entry]] = entry;
    }

    private void Join(int one, int other) => (_next[one], _previous[other]) = (other, one);
}
