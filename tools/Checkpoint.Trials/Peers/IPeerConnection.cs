namespace Checkpoint.Trials.Peers;

/// <summary>A .NET client of one service, with a section (or key) for each operation that may be under way.</summary>
public interface IPeerConnection : IAsyncDisposable
{
    /// <param name="data">Stays as it is until the answer.</param>
    Task OverwriteAsync(int section, ReadOnlyMemory<byte> data);

    Task<ReadOnlyMemory<byte>> ReadAsync(int section);
}
