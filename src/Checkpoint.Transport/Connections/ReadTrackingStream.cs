using System.Net.Sockets;

namespace Checkpoint.Transport.Connections;

/// <summary>A socket's stream that remembers whether the other side has sent anything.</summary>
internal sealed class ReadTrackingStream(Socket socket) : NetworkStream(socket, ownsSocket: false)
{
    public bool HasReceived { get; private set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        HasReceived |= count > 0;
        return count;
    }
}
