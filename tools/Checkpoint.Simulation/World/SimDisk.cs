using Checkpoint.Actors.Store;

namespace Checkpoint.Simulation;

/// <summary>The rows of one store. Only whole commits reach it.</summary>
public sealed class SimDisk : IStoreRows
{
    private readonly List<Action> _open = [];

    public SortedDictionary<long, byte[]> Rows { get; set; } = [];

    public bool IsFull { get; set; }

    public long Bytes => 0;

    public void Read(Action<long, ReadOnlySpan<byte>> take)
    {
        foreach (var (key, value) in Rows)
            take(key, value);
    }

    public void Commit(long number, Action write)
    {
        _open.Clear();
        write();
        if (IsFull)
            throw new IOException("the disk is full");
        _open.ForEach(change => change());
    }

    public void Put(long key, ReadOnlySpan<byte> value)
    {
        var bytes = value.ToArray();
        _open.Add(() => Rows[key] = bytes);
    }

    public void Delete(long first, long last) => _open.Add(() =>
    {
        foreach (var key in Rows.Keys.Where(key => key >= first && key <= last).ToArray())
            Rows.Remove(key);
    });
}
