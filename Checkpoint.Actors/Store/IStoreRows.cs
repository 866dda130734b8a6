namespace Checkpoint.Actors.Store;

/// <summary>The ordered key-value rows of a store. Not thread-safe.</summary>
public interface IStoreRows
{
    /// <value>Bytes on disk.</value>
    long Bytes { get; }

    /// <value>Bytes by which the rows could still grow.</value>
    long FreeBytes => long.MaxValue;

    /// <value>Another program has removed or changed the rows since the last commit, so the next one will find them damaged.</value>
    bool WereChanged => false;

    /// <summary>Reads all rows in key order. A value is valid only during its callback.</summary>
    /// <exception cref="StoreDamagedException">They cannot be read to the end.</exception>
    void Read(Action<long, ReadOnlySpan<byte>> take);

    /// <summary>One transaction, which is on disk when this returns.</summary>
    /// <param name="number">That of the header, which never falls.</param>
    /// <param name="write">Calls <see cref="Put"/> and <see cref="Delete"/>.</param>
    /// <exception cref="IOException">
    /// The transaction was rolled back. If the process ends before the next commit, it may still turn out to be on disk.
    /// </exception>
    /// <exception cref="StoreDamagedException">The rows are no longer reliable, and only <see cref="Replace"/> works.</exception>
    void Commit(long number, Action write);

    /// <summary>A commit that begins without any rows.</summary>
    void Replace(long number, Action write);

    /// <summary>Returns a little free space to the file system.</summary>
    /// <returns>False if there is none to return, or that is not possible now.</returns>
    bool Shrink();

    void Put(long key, ReadOnlySpan<byte> value);

    /// <summary>Both keys are included.</summary>
    void Delete(long first, long last);
}

/// <summary>A store lacks committed data, or is corrupt.</summary>
public sealed class StoreDamagedException(string message, Exception? inner = null) : Exception(message, inner);
