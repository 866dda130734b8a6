namespace Checkpoint.Actors.Saving;

/// <summary>The ordered rows of a store. One thread uses them at a time.</summary>
public interface IStoreRows
{
    /// <value>Bytes on disk.</value>
    long Bytes { get; }

    /// <summary>All rows, by rising key. A value is valid only during its call.</summary>
    /// <exception cref="StoreDamagedException">They cannot be read to the end.</exception>
    void Read(Action<long, ReadOnlySpan<byte>> take);

    /// <summary>One transaction, which is on disk when this returns.</summary>
    /// <param name="number">Rises by one with each commit.</param>
    /// <param name="write">Calls <see cref="Put"/> and <see cref="Delete"/>.</param>
    /// <exception cref="IOException">The rows are as before. If the process ends before the next commit, they may be as after it.</exception>
    void Commit(long number, Action write);

    void Put(long key, ReadOnlySpan<byte> value);

    /// <summary>Both keys are included.</summary>
    void Delete(long first, long last);
}

/// <summary>A store has not all that was committed, or has something else.</summary>
public sealed class StoreDamagedException(string message, Exception? inner = null) : Exception(message, inner);
