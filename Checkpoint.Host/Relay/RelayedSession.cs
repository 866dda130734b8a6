using System.Net.Sockets;
using Checkpoint.Host.Gateway;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Relay;

/// <summary>
/// Copies frames between one client and its session at a host, with a thread for each direction. R4: it never repeats a frame. When the
/// host is lost it closes the client's socket, and the client reconnects as after a restart of its own host.
/// </summary>
/// <param name="onMembersCall">Told when the client asks for the members.</param>
internal sealed class RelayedSession(Stranger client, HostConnection host, Hello hello, Action onMembersCall, TimeProvider clock)
{
    private static readonly byte[] FarewellFrame = HostConnection.FrameOf(new Farewell(AisStatus.Ok, "the client has ended"));

    /// <summary>Half of the .NET library's default limit of silence.</summary>
    private static readonly TimeSpan StallMin = TimeSpan.FromMilliseconds(750);

    /// <summary>That library closes an abandoned connection after this time.</summary>
    private static readonly TimeSpan StallMemory = TimeSpan.FromSeconds(5);

    private long _heardAt = clock.GetTimestamp();
    private long _unansweredSince;
    private long _stalledAt;
    private long _clientEndedAt;
    private volatile bool _isDismissed;

    public int Process => client.Peer.Pid;

    public SessionId Id => host.Welcome.Session;

    public ulong Key => Id.FenceKey;

    /// <summary>The client has ended this session itself. After the host's farewell it closes its socket only to connect again.</summary>
    public bool IsEndedByClient => Volatile.Read(ref _clientEndedAt) != 0 && !_isDismissed;

    /// <summary>No other session will continue this one. The .NET library also closes its socket when it wants to move.</summary>
    public bool IsFinal => IsEndedByClient && !hello.KnowsOtherHosts;

    /// <summary>The client has closed its socket, though frames may be left in it.</summary>
    public bool IsClosed => !TrySend([]);

    private bool IsStalled =>
        clock.GetElapsedTime(_heardAt) > StallMin || (_unansweredSince is not 0 and var since && clock.GetElapsedTime(since) > StallMin);

    /// <summary>The .NET library leaves a silent connection open when it makes a new one.</summary>
    /// <param name="next">The hello of a new connection of the same process.</param>
    public bool MayBeReplacedBy(Hello next) => hello.KnowsOtherHosts && next.ClientName == hello.ClientName
        && (IsStalled || (_stalledAt != 0 && clock.GetElapsedTime(_stalledAt) < StallMemory));

    /// <summary>Blocks until the host's side has ended.</summary>
    public void CopyToClient()
    {
        var welcome = host.Welcome with { HeartbeatInterval = AisTime.End, SilenceMax = AisTime.End };
        TrySend([.. GatewayFrame.Preamble(SessionProtocol.Version), .. HostConnection.FrameOf(welcome)]);
        try
        {
            // After the farewell the host closes the connection, unless it has thousands of handles to close first.
            while (_clientEndedAt == 0 || clock.GetElapsedTime(_clientEndedAt) < 2 * host.HeartbeatInterval)
            {
                var frames = host.Frames.Read().Span;
                var now = clock.GetTimestamp();
                if (IsStalled)
                    _stalledAt = now;
                Volatile.Write(ref _heardAt, now);
                if (frames.SequenceEqual(HostConnection.HeartbeatFrame)) // Among other frames it does no harm.
                    continue;
                Volatile.Write(ref _unansweredSince, 0);
                _isDismissed |= HasFarewell(frames);
                TrySend(frames);
            }
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            // Every session ends this way. The control session reports a host that has failed.
        }
    }

    /// <summary>Blocks until either side has ended. Heartbeats go on while the client is stopped, so it keeps its session.</summary>
    public void CopyToHost()
    {
        var buffer = new FrameBuffer(client.Connection.Stream);
        buffer.Feed(client.Rest.Span);
        try
        {
            while (ReadClient(buffer) is { } frames)
            {
                if (!frames.IsEmpty && SessionCodec.AsksForMembers(frames.Span[GatewayFrame.HeaderBytes..]))
                    onMembersCall();
                host.Write(frames.IsEmpty ? HostConnection.HeartbeatFrame : frames.Span);
            }

            host.Write(FarewellFrame);
            Volatile.Write(ref _clientEndedAt, clock.GetTimestamp());
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            // The other thread passes on what the host has still sent, and then meets the same end.
        }
    }

    /// <summary>R2: the host's side ends first, so that no farewell closes the client's handles.</summary>
    public void Abort()
    {
        host.Abort();
        CloseClient();
    }

    public void CloseClient() => client.Connection.Dispose();

    private static bool HasFarewell(ReadOnlySpan<byte> frames)
    {
        while (!frames.IsEmpty)
        {
            var (type, length) = GatewayFrame.ReadHeader(frames);
            if (type == FrameType.Message && SessionCodec.IsFarewell(frames.Slice(GatewayFrame.HeaderBytes, length)))
                return true;
            frames = frames[(GatewayFrame.HeaderBytes + length)..];
        }

        return false;
    }

    /// <returns>Empty if a heartbeat is due; null if the client has ended or sent garbage.</returns>
    private ReadOnlyMemory<byte>? ReadClient(FrameBuffer buffer)
    {
        try
        {
            var frames = buffer.Take();
            if (!frames.IsEmpty || !client.Socket.Poll(host.HeartbeatInterval, SelectMode.SelectRead))
                return frames;
            buffer.Fill();
            Interlocked.CompareExchange(ref _unansweredSince, clock.GetTimestamp(), 0);
            return buffer.Take();
        }
        catch (Exception e) when (HostConnection.Ends(e))
        {
            return null;
        }
    }

    private bool TrySend(ReadOnlySpan<byte> frames)
    {
        try
        {
            SocketError error;
            do
                frames = frames[client.Socket.Send(frames, SocketFlags.None, out error)..];
            while (error == SocketError.Success && !frames.IsEmpty);
            return error == SocketError.Success;
        }
        catch (ObjectDisposedException)
        {
            return false;
        }
    }
}
