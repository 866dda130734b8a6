using System.Net.Sockets;

namespace Checkpoint.Transport.Connections;

/// <summary>A socket's stream that remembers whether the other side has sent anything.</summary>
internal sealed class HeardStream(Socket socket) : NetworkStream(socket, ownsSocket: false)
{
    public bool HasHeard { get; private set; }

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await base.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        HasHeard |= count > 0;
        return count;
    }
}
