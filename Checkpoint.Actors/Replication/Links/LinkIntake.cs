using Checkpoint.Actors.Dispatch;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// The connections on which other hosts send to this one. Garbage, a stall or an end in the middle costs that connection.
/// </summary>
/// <param name="cluster">The identity of this host's cluster; empty while it knows none.</param>
/// <param name="tell">Is given a <see cref="LinkArrival"/> for each frame, in order, and a <see cref="LinkBroken"/> at the end.</param>
internal sealed class LinkIntake(HostId self, LinkSockets sockets, EventLoop events, Func<Guid> cluster, Action<object> tell)
{
    private const int LinksMax = 2 * HostLinks.LinksMax;

    private const int QuarantinedMax = 10_000;

    private readonly Lock _gate = new();
    private readonly Dictionary<(HostId From, LinkKind Kind), IncomingConnection> _open = [];
    private readonly HashSet<HostId> _quarantined = [];
    private bool _isClosed;

    public void Begin() => sockets.Accept(Serve);

    /// <summary>Nothing is heard of this run any more, whatever it tries.</summary>
    public void Quarantine(HostId run)
    {
        List<IncomingConnection> open;
        lock (_gate)
        {
            if (_quarantined.Count >= QuarantinedMax)
                _quarantined.Clear(); // Of years ago; their processes have long ended.
            _quarantined.Add(run);
            open = [.. _open.Where(link => link.Key.From == run).Select(link => link.Value)];
        }

        foreach (var connection in open)
            connection.Abort();
    }

    public bool IsQuarantined(HostId run)
    {
        lock (_gate)
            return _quarantined.Contains(run);
    }

    /// <summary>That run is connected, to send what is of this kind.</summary>
    public bool IsOpen(HostId from, LinkKind kind)
    {
        lock (_gate)
            return _open.ContainsKey((from, kind));
    }

    public void Close()
    {
        List<IncomingConnection> open;
        lock (_gate)
        {
            _isClosed = true;
            open = [.. _open.Values];
        }

        foreach (var connection in open)
            connection.Abort();
    }

    private void Serve(LinkSocket socket, byte[] first)
    {
        InputThread.Begin();
        var from = "";
        IncomingConnection? entered = null;
        try
        {
            var hello = LinkHelloCodec.Decode(first);
            from = $" from {hello.From.Address}";
            var connection = new IncomingConnection(hello, socket, tell, Left);
            var refusal = Refusal(hello) ?? Enter(connection);
            entered = refusal is null ? connection : null;
            socket.WriteFrame(LinkHelloCodec.EncodeAnswer(refusal));
            if (refusal is null)
            {
                connection.Read(events);
                return;
            }

            sockets.Say($"a link{from} was refused: {refusal}");
        }
        catch (WireFormatException e)
        {
            sockets.Say($"a link{from} was cut off: {e.Message}");
        }
        catch (Exception e) when (LinkSocket.Ends(e))
        {
            if (entered is not null)
                Left(entered, null); // It ended before it was served.
        }

        socket.Dispose();
    }

    private string? Refusal(LinkHello hello)
    {
        if (hello.From == self || hello.To != self)
            return $"it is for {hello.To}, and this is {self}";
        var own = cluster();
        return own == Guid.Empty || hello.Cluster == Guid.Empty || own == hello.Cluster ? null : $"it is of cluster {hello.Cluster}, this host of {own}";
    }

    /// <summary>A host that connects anew has given the connection before up.</summary>
    private string? Enter(IncomingConnection connection)
    {
        var hello = connection.Hello;
        IncomingConnection? before;
        lock (_gate)
        {
            if (_isClosed)
                return "this host ends";
            if (_quarantined.Contains(hello.From))
                return $"{hello.From} was removed from the cluster";
            if (!_open.TryGetValue((hello.From, hello.Kind), out before) && _open.Count >= LinksMax)
                return $"there are {LinksMax} already";
            _open[(hello.From, hello.Kind)] = connection;
        }

        before?.Abort();
        return null;
    }

    private void Left(IncomingConnection connection, string? fault)
    {
        var hello = connection.Hello;
        if (fault is not null)
            sockets.Say($"a link from {hello.From.Address} was cut off: {fault}");
        lock (_gate)
        {
            if (!_open.TryGetValue((hello.From, hello.Kind), out var there) || there != connection)
                return; // Another connection has taken its place.
            _open.Remove((hello.From, hello.Kind));
        }

        // A sender replaces a stuck connection for chunks, which is no reason to suspect it.
        if (hello.Kind == LinkKind.Control)
            tell(new LinkBroken(hello.From));
    }
}
