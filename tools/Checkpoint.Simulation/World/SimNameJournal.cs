using Checkpoint.Protocol;

namespace Checkpoint.Simulation.Names;

/// <summary>
/// The entities' journal, as the hosts' table is: a row has to be newer than all that the name ever had. What is deleted is gone, but for the newest row,
/// which stays for its number.
/// </summary>
internal sealed class SimNameJournal
{
    private readonly Dictionary<CheckpointName, SortedDictionary<long, Row>> _names = [];

    /// <summary>Writes that have left an entity and are not here yet, some of them late.</summary>
    public int Underway { get; set; }

    /// <summary>All of them, or none.</summary>
    public bool TryWrite(CheckpointName name, long first, IReadOnlyList<(string Manifest, byte[] Bytes)> rows)
    {
        var table = Of(name);
        if (first <= table.Keys.LastOrDefault())
            return false;
        for (var i = 0; i < rows.Count; i++)
            table.Add(first + i, new Row(first + i, rows[i].Manifest, rows[i].Bytes, IsDeleted: false));
        return true;
    }

    public (IReadOnlyList<Row> Rows, long Last) Read(CheckpointName name) =>
        ([.. Of(name).Values.Where(row => !row.IsDeleted)], Of(name).Keys.LastOrDefault());

    public void Delete(CheckpointName name, long to)
    {
        var table = Of(name);
        foreach (var sequence in table.Keys.Where(sequence => sequence <= to).ToList())
            if (sequence == table.Keys.Last())
                table[sequence] = table[sequence] with { IsDeleted = true };
            else
                table.Remove(sequence);
    }

    private SortedDictionary<long, Row> Of(CheckpointName name)
    {
        if (!_names.TryGetValue(name, out var table))
            _names.Add(name, table = []);
        return table;
    }

    internal sealed record Row(long Sequence, string Manifest, byte[] Bytes, bool IsDeleted);
}
