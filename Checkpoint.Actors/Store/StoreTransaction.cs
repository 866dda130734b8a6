using Checkpoint.Protocol;

namespace Checkpoint.Actors.Store;

/// <summary>Writes the rows of one commit after another, and keeps the sum of their checksums. Not thread-safe.</summary>
internal sealed class StoreTransaction(IStoreRows rows)
{
    private readonly List<Action> _onCommit = [];

    /// <summary>Of all rows but the header, with the changes so far.</summary>
    public ulong Sum { get; set; }

    /// <summary>This buffer and the next one serve all commits.</summary>
    public WireWriter Row { get; } = new();

    public WireWriter ChangeRow { get; } = new();

    /// <param name="commit">Writes the rows and commits them. If it throws, nothing in memory has changed either.</param>
    public void Run(Action commit)
    {
        var before = Sum;
        try
        {
            commit();
            _onCommit.ForEach(static change => change());
        }
        catch
        {
            Sum = before;
            throw;
        }
        finally
        {
            _onCommit.Clear();
        }
    }

    public void OnCommit(Action change) => _onCommit.Add(change);

    /// <summary>Writes a row unless it is the same as before.</summary>
    /// <param name="before">The checksum of the row; 0 if there is none.</param>
    /// <param name="value">Empty deletes the row.</param>
    /// <returns>Its checksum afterwards.</returns>
    public ulong Replace(long key, ulong before, WireWriter value)
    {
        var after = value.Length == 0 ? 0 : StoreFormat.Seal(key, value);
        if (after == before)
            return after;
        if (after == 0)
            rows.Delete(key, key);
        else
            rows.Put(key, value.Written.Span);
        Sum += after - before;
        return after;
    }

    /// <summary>Both keys are included.</summary>
    /// <param name="checksums">Those that leave the sum.</param>
    public void Delete(long first, long last, IEnumerable<ulong> checksums)
    {
        rows.Delete(first, last);
        foreach (var checksum in checksums)
            Sum -= checksum;
    }
}
