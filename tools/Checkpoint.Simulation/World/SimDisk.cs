using Checkpoint.Actors.Store;

namespace Checkpoint.Simulation;

/// <summary>The rows of one store. Only whole commits reach it.</summary>
public sealed class SimDisk : IStoreRows
{
    private readonly List<Action> _open = [];

    public SortedDictionary<long, byte[]> Rows { get; set; } = [];

    public SimRedoFiles Redo => field ??= new(this);

    public bool IsFull { get; set; }

    /// <summary>Commits fail until the rows are replaced.</summary>
    public bool IsDamaged { get; set; }

    public long Bytes => 0;

    public long FreeBytes { get; set; } = long.MaxValue;

    public void Read(Action<long, ReadOnlySpan<byte>> take)
    {
        foreach (var (key, value) in Rows)
            take(key, value);
    }

    public void Commit(long number, Action write)
    {
        if (IsDamaged)
            throw new StoreDamagedException("the rows were removed");
        _open.Clear();
        write();
        if (IsFull)
            throw new IOException("the disk is full");
        _open.ForEach(change => change());
    }

    public void Replace(long number, Action write)
    {
        IsDamaged = false;
        Commit(number, () =>
        {
            Delete(long.MinValue, long.MaxValue);
            write();
        });
    }

    public bool Shrink() => false;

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
