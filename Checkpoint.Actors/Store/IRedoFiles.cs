namespace Checkpoint.Actors.Store;

/// <summary>The numbered files of a <see cref="RedoLog"/>. One thread may append while another deletes earlier files.</summary>
public interface IRedoFiles
{
    /// <returns>The numbers of the files, in rising order.</returns>
    IReadOnlyList<long> List();

    Stream Read(long number);

    /// <summary>The kernel has the bytes when this returns. They are not synced.</summary>
    /// <exception cref="IOException">The file may end in a part of the bytes.</exception>
    void Append(long number, ReadOnlySpan<byte> bytes);

    /// <exception cref="IOException">Some may be left.</exception>
    void DeleteBefore(long number);
}
