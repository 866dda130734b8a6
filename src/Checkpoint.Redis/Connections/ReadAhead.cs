using Checkpoint.Transport.Links;

namespace Checkpoint.Redis;

/// <summary>
/// Reads a connection's input, and can begin a read before the connection wants it. A client such as Python's asyncio ends TLS and keeps
/// TCP open until the server answers, so only a read shows that a blocked client has gone. One call at a time.
/// </summary>
/// <param name="ended">Called if an early read finds the end of the input.</param>
internal sealed class ReadAhead(Stream stream, Action ended)
{
    private const int BufferBytes = 2 * 1024;

    private Task<int>? _early;

    private byte[] Buffer => field ??= new byte[BufferBytes];

    public void Begin(CancellationToken stop) => _early ??= ReadEarlyAsync(stop);

    /// <param name="buffer">At least 2 KiB.</param>
    public ValueTask<int> ReadAsync(byte[] buffer, CancellationToken stop) => _early is null ? stream.ReadAsync(buffer, stop) : TakeAsync(_early, buffer);

    private async Task<int> ReadEarlyAsync(CancellationToken stop)
    {
        int count;
        try
        {
            count = await stream.ReadAsync(Buffer, stop);
        }
        catch (Exception failure) when (ThreadSocket.Ends(failure))
        {
            count = 0; // The connection ends in the same way after a reset as after a close.
        }

        if (count == 0)
            ended();
        return count;
    }

    private async ValueTask<int> TakeAsync(Task<int> early, byte[] buffer)
    {
        _early = null;
        var count = await early;
        Buffer.AsSpan(0, count).CopyTo(buffer);
        return count;
    }
}
