using System.Buffers;
using Akka.Actor;
using Akka.Event;
using Akka.Remote;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using Checkpoint.Transport.Links;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Actors.Replication.Links;

/// <summary>
/// The links from this host's agent to the agents of all others: for each a connection for small messages and one for parcels. The agents tell each
/// other their ports over Akka.Remote, and each connects by itself to what it sends to. Used by the agent's thread only.
/// </summary>
/// <param name="pathOfAgent">The agent's path below the root, the same on every host.</param>
/// <param name="tell">See <see cref="LinkIntake"/>; called on other threads.</param>
internal sealed class HostLinks(
    HostId self, ExtendedActorSystem system, string pathOfAgent, LinkSockets sockets, Action<object> tell, long parcelTimeout, long forgetAfter)
{
    internal const int LinksMax = 256;

    /// <summary>Between two attempts at a host that did not answer or that ended the connection, in nanoseconds.</summary>
    private const long Pause = 100 * AisTime.NanosecondsPerMillisecond;

    private readonly Address _selfAddress = system.Provider.DefaultAddress;
    private readonly Dictionary<HostId, Link> _links = [];
    private readonly List<LinkPiece> _pieces = [];
    private readonly WireWriter _frame = new(1024);
    private LinkIntake? _intake;
    private volatile View? _view;
    private HostMessage? _lastEncoded;
    private ReadOnlySequence<byte> _lastBytes;
    private (HostMessage Message, Task<ReadOnlySequence<byte>> Bytes)? _lastLate;

    /// <summary>Messages that the links gave up: no link was silent or full when it is 0.</summary>
    public long Lost { get; private set; }

    /// <summary>Why the message that was sent last could not be encoded; null when it could. It is lost, and the machine above sends it again.</summary>
    public Exception? Unencoded { get; private set; }

    /// <summary>
    /// A host that has not said its port for so many nanoseconds, while no connection failed, does not hear this one, or is not heard (<see cref="ConnectAnew"/>):
    /// the transport gives up sooner what does not answer.
    /// </summary>
    internal long DeafAfter { get; init; } = 6 * AisTime.NanosecondsPerSecond;

    /// <summary>Told of a run that is over, and of the one that has its address.</summary>
    public Action<HostId, HostId> Over { get; set; } = (_, _) => { };

    private Guid Cluster => _view?.Cluster ?? Guid.Empty;

    /// <summary>Takes the others' connections in.</summary>
    public void Begin()
    {
        _intake = new LinkIntake(self, sockets, EventLoop.Of(system), () => Cluster, tell);
        _intake.Begin();
    }

    /// <summary>Connections with hosts of another cluster than this view's are refused from now on.</summary>
    public void BelongTo(View view) => _view = view;

    /// <summary>
    /// Akka.Remote speaks with this run no more, so nor do the links: a host that still hears the agents of a cluster that has removed it would not know.
    /// </summary>
    public void Quarantine(HostId run)
    {
        _intake?.Quarantine(run);
        if (_links.Remove(run, out var link))
            link.Close();
    }

    public void Send(HostId to, HostMessage message, long now)
    {
        Unencoded = null;
        if (LinkTo(to, now) is not { } link)
            return;
        var lane = HostMessageCodec.LaneOf(message) ?? Guid.Empty;
        if (link.Late.Takes(lane, message))
            Lost += link.Late.Add(lane, EncodeBeside(message)) ? 0 : 1;
        else if (IsEncoded(message))
            Send(to, link, lane, _lastBytes, now, MayWait(message));
    }

    /// <summary>What <see cref="LinkEncoded"/> said. <see cref="Unencoded"/> is that of the last one that could not be.</summary>
    public void SendLate(long now)
    {
        (Unencoded, _lastLate) = (null, null);
        foreach (var (to, link) in _links)
            link.Late.TakeReady((lane, bytes) =>
            {
                if (bytes.IsCompletedSuccessfully)
                    Send(to, link, lane, bytes.Result, now);
                else
                    Lose(bytes.Exception!.InnerException!);
            });
    }

    /// <summary>The message that this frame is or completes, if any.</summary>
    public HostMessage? Receive(LinkArrival arrival, long now)
    {
        if (LinkTo(arrival.From, now) is not { } link)
            return null;
        link.HeardAt = now;
        link.BytesReceived += arrival.Bytes;
        try
        {
            if (arrival.Piece is LinkPiece.Arrived arrived)
                link.Outgoing.Arrived(arrived.Number, now, _pieces);
            else if (arrival.Piece is LinkPiece.Parcel parcel)
                _pieces.Add(new LinkPiece.Arrived(parcel.Number));
            Flush(arrival.From, link, now, mayWait: link.DelaysAcknowledgement(arrival));
        }
        catch (OutOfMemoryException e)
        {
            Lose(e);
        }

        return arrival.Message;
    }

    /// <summary>Another agent asks for this host's port, or answers with its own; either way it has told its own.</summary>
    public void OnPort(LinkPort port, long now)
    {
        if (port.Sender == self)
            return;
        if (port.IsAnswer)
            EndSilence(port.Sender.Address); // Also of the run that was asked, when another one answers.
        if (port.IsAnswer && port.Asked != port.Sender.Uid)
            Over(port.Sender with { Uid = port.Asked }, port.Sender);
        if (LinkTo(port.Sender, now) is not { } link)
            return;
        if (!port.IsAnswer)
            link.Agent.Tell(new LinkPort(true, self, port.Asked, (ushort)sockets.Port), ActorRefs.NoSender);
        (link.Port, link.AskingSince) = (port.Port, null);
        link[LinkKind.Control]?.Dial(port.Port);
        link[LinkKind.Bulk]?.Dial(port.Port);
    }

    /// <summary>An answer has come from this address; or a connection of Akka.Remote with it has ended, or was not made, and Akka makes a new one by itself.</summary>
    public void EndSilence(string address)
    {
        foreach (var (host, link) in _links)
            if (host.Address == address)
                link.AskingSince = null;
    }

    /// <summary>The connection on which that run's heartbeats come is open.</summary>
    public bool IsHeardFrom(HostId run) => _intake?.IsOpen(run, LinkKind.Control) == true;

    /// <summary>Adds what is known of the connections.</summary>
    public SessionProtocol.LinkRow Describe(SessionProtocol.LinkRow row)
    {
        var link = _links.GetValueOrDefault(row.Host);
        return row with
        {
            Control = EndsOf(LinkKind.Control),
            Bulk = EndsOf(LinkKind.Bulk),
            BytesSent = link?.BytesSent ?? 0,
            BytesReceived = link?.BytesReceived ?? 0,
        };

        SessionProtocol.LinkEnds EndsOf(LinkKind kind) =>
            (link?[kind]?.IsOpen == true ? SessionProtocol.LinkEnds.Out : 0) | (_intake?.IsOpen(row.Host, kind) == true ? SessionProtocol.LinkEnds.In : 0);
    }

    /// <inheritdoc cref="Describe(SessionProtocol.LinkRow)"/>
    public ReplicaAgentProtocol.LinkFigures Describe(ReplicaAgentProtocol.LinkFigures figures) =>
        figures with { Row = Describe(figures.Row), QueuedBytes = _links.GetValueOrDefault(figures.Row.Host)?.Outgoing.QueuedBytes ?? 0 };

    /// <summary>Of the links that hold large messages.</summary>
    public Dictionary<HostId, LinkBacklog> Backlogs(long now)
    {
        Dictionary<HostId, LinkBacklog> backlogs = [];
        foreach (var (host, link) in _links)
            if (link.Outgoing.IsBusy)
                backlogs.Add(host, link.Outgoing.Backlog(now));
        return backlogs;
    }

    /// <inheritdoc cref="OutgoingLink.OnStoodStill"/>
    public void OnStoodStill(long duration, long now)
    {
        foreach (var link in _links.Values)
            link.Outgoing.OnStoodStill(duration, now);
    }

    public void Tick(long now)
    {
        List<HostId>? silent = null;
        foreach (var (host, link) in _links)
        {
            try
            {
                ReplaceIfStuck(host, link, now);
                Flush(host, link, now);
                if (link[LinkKind.Control] is { } sender)
                    InputThread.Flush(sender);
            }
            catch (OutOfMemoryException e)
            {
                Lose(e);
            }

            if (now - Math.Max(link.HeardAt, link.UsedAt) > forgetAfter)
                (silent ??= []).Add(host);
        }

        foreach (var host in silent ?? [])
            if (_links.Remove(host, out var link))
                link.Close();
    }

    /// <summary>What was sent still arrives.</summary>
    public void Close()
    {
        foreach (var link in _links.Values)
            link.Close();
        sockets.Dispose();
        _intake?.Close();
    }

    /// <summary>No caller waits for the end of a deletion: these leave with the next message to that host, or the next tick, and wake nobody by themselves.</summary>
    private static bool MayWait(HostMessage message) => message is HostMessage.Drop or HostMessage.DropAck;

    private void Send(HostId to, Link link, Guid lane, ReadOnlySequence<byte> bytes, long now, bool mayWait = false)
    {
        try
        {
            if (!link.Outgoing.Send(lane, bytes, now, _pieces))
                Lost++;
            Flush(to, link, now, mayWait);
        }
        catch (OutOfMemoryException e)
        {
            Lose(e);
        }
    }

    /// <summary>Heartbeats have another connection, so nothing else would notice that the one for chunks is stuck.</summary>
    private void ReplaceIfStuck(HostId to, Link link, long now)
    {
        var hasEnded = link[LinkKind.Bulk] is { IsOver: true } ended && now - ended.MadeAt >= Pause;
        var isOverdue = link.Outgoing.IsOverdue(now);
        if (!hasEnded && !isOverdue)
            return;
        if (isOverdue)
            sockets.Say($"{to.Address} acknowledges no large message within checkpoint.agent.parcel-timeout; reconnecting");
        link[LinkKind.Bulk]?.Abort();
        link[LinkKind.Bulk] = null;
        if (link.Outgoing.IsBusy)
            link.Outgoing.Restart(now, _pieces);
    }

    private Task<ReadOnlySequence<byte>> EncodeBeside(HostMessage message)
    {
        if (_lastLate is { } last && ReferenceEquals(last.Message, message))
            return last.Bytes;
        UpdateBuffers.Keep(message);
        var bytes = WorkerThreads.Shared.RunAsync(() => HostMessageCodec.Encode(message));
        bytes.ContinueWith(_ => tell(LinkEncoded.Instance), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        _lastLate = (message, bytes);
        return bytes;
    }

    /// <summary>An update goes to several hosts in a row: it is encoded once.</summary>
    private bool IsEncoded(HostMessage message)
    {
        if (ReferenceEquals(_lastEncoded, message))
            return true;
        try
        {
            (_lastEncoded, _lastBytes) = (message, HostMessageCodec.Encode(message));
            return true;
        }
        catch (Exception e)
        {
            Unencoded = e;
            Lost++;
            return false;
        }
    }

    /// <summary>What was on its way out; the receiver misses a piece, and the machines ask again.</summary>
    private void Lose(Exception e)
    {
        Unencoded = e;
        Lost++;
        _pieces.Clear();
    }

    private void Flush(HostId to, Link link, long now, bool mayWait = false)
    {
        try
        {
            foreach (var piece in _pieces)
            {
                _frame.Clear();
                var body = LinkCodec.EncodeHead(_frame, piece);
                SenderFor(to, link, piece is LinkPiece.Parcel ? LinkKind.Bulk : LinkKind.Control, now)?.Send(_frame.Written.Span, body, mayWait);
            }
        }
        finally
        {
            _pieces.Clear(); // Whatever happens: the next ones are for another host.
        }
    }

    /// <returns>Null: the last one has just ended.</returns>
    private LinkSender? SenderFor(HostId to, Link link, LinkKind kind, long now)
    {
        var sender = link[kind];
        if (sender is not { IsOver: false })
        {
            // Only ReplaceIfStuck replaces the connection for chunks, because it also repeats what was lost with it.
            if (sender is not null && (kind == LinkKind.Bulk || now - sender.MadeAt < Pause))
                return null;

            // A firewall that has reset this connection has also reset Akka's, which takes a second to return and to ask for the port.
            var isRetry = sender is { WasOpen: true };
            if (sender is not null && !isRetry)
                link.Port = 0; // Another run may be there: whoever is asked for the port says so.

            // Nothing reads from the connection for chunks, so its reset would show only after the timeout.
            if (isRetry)
                link[LinkKind.Bulk]?.Abort();
            link[kind] = sender = new LinkSender(sockets, new LinkHello(kind, Cluster, self, to)) { MadeAt = now, IsRetry = isRetry };
            if (link.Port != 0)
                sender.Dial(link.Port);
        }

        if (link.Port == 0 && now - link.AskedAt >= Pause)
        {
            link.AskedAt = now;
            link.AskingSince ??= now;
            if (now - link.AskingSince >= DeafAfter)
                ConnectAnew(to, link);
            link.Agent.Tell(new LinkPort(false, self, to.Uid, (ushort)sockets.Port), ActorRefs.NoSender);
        }

        return sender;
    }

    /// <summary>
    /// If Akka.Remote gives up an address while it is still connecting to it, the connection stays open and is never read. The other side sends its
    /// messages on it, and Akka's heartbeats keep it alive, so the only cure is to close it (seen in Akka.Remote 1.5.74).
    /// </summary>
    private void ConnectAnew(HostId to, Link link)
    {
        link.AskingSince = null;
        system.Log.Warning("{0} has not answered for {1} s on an open connection; reconnecting", to, DeafAfter / AisTime.NanosecondsPerSecond);
        // Without a run's number it closes what there is, and refuses nobody.
        ((IRemoteActorRefProvider)system.Provider).Quarantine(HostIds.AddressOf(to, _selfAddress), null);
    }

    private Link? LinkTo(HostId host, long now)
    {
        if (_links.TryGetValue(host, out var link))
        {
            link.UsedAt = now;
            return link;
        }

        if (_intake?.IsQuarantined(host) == true)
            return null;
        if (_links.Count >= LinksMax)
            return null; // More than any cluster of ours has: strangers; the silent ones are forgotten in time.
        var agent = system.Provider.ResolveActorRef($"{HostIds.AddressOf(host, _selfAddress)}{pathOfAgent}");
        link = new Link(agent, new OutgoingLink(parcelTimeout), new LateMessages()) { UsedAt = now, HeardAt = now, AskedAt = now - Pause };
        _links.Add(host, link);
        return link;
    }
}
