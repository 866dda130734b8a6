using Checkpoint.Protocol;

namespace Checkpoint.Simulation;

/// <summary>The views' journal: a unique key on the number, and nothing else.</summary>
public sealed class SimJournal
{
    private readonly SortedDictionary<long, View> _rows = [];

    public bool IsAway { get; set; }

    public IReadOnlyCollection<View> Rows => _rows.Values;

    public View? Newest { get; private set; }

    public View Row(long number) => _rows[number];

    public bool TryAppend(View row)
    {
        if (!_rows.TryAdd(row.Number, row))
            return false;
        if (Newest is null || row.Number > Newest.Number)
            Newest = row;
        return true;
    }
}
