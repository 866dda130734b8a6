namespace Checkpoint.Transport.Connections;

/// <summary>What an association needs of its connection. <see cref="FrameConnection"/> documents the members.</summary>
internal interface IFrameConnection : IDisposable
{
    bool TryWrite(ReadOnlyMemory<byte> frame);

    void Close();

    void Abort();

    Task<Exception?> RunAsync(Action<byte[]> frame);
}
