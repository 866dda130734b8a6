using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors;
using Checkpoint.Actors.Mirror;
using Checkpoint.Actors.Node;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>
/// Sends this host's content to one mirror, on a thread of its own. Whatever fails here ends the join, and never the host. Until a mirror
/// asks, there is neither a thread nor a second actor system.
/// <code>
///   off --a mirror asks--> sending --the join ends--> keeping the snapshots --10 minutes, or short of memory--> off
///                             ^------a mirror asks-----------'
/// </code>
/// </summary>
internal sealed class MirrorSender(CheckpointNode node, HostConfiguration configuration)
{
    /// <summary>How long the sender keeps its snapshots without a mirror, so that a returning one gets only the changes.</summary>
    private static readonly TimeSpan SnapshotKeepTime = TimeSpan.FromMinutes(10);

    /// <summary>The memory that it has just freed is no sign that another copy would fit.</summary>
    private static readonly TimeSpan ShortagePause = TimeSpan.FromSeconds(30);

    private readonly object _gate = new();
    private readonly ILoggingAdapter _log = Akka.Event.Logging.GetLogger(node.System, typeof(MirrorSender));
    private volatile Request? _next;
    private JoinMirror? _current;
    private bool _isRunning;
    private long? _shortAt;

    private NodeServices Services => node.Services;

    private bool IsLeaving => node.System.WhenTerminated.IsCompleted || CoordinatedShutdown.Get(node.System).ShutdownReason is not null;

    /// <exception cref="CheckpointException">The mirror is refused.</exception>
    public Task<JoinAccepted> AcceptAsync(JoinMirror join)
    {
        lock (_gate)
        {
            RequireAcceptable(join);
            if (!_isRunning)
                new Thread(Run) { IsBackground = true, Name = "mirror sender" }.Start();
            _isRunning = true;
            _next = new(join, new(TaskCreationOptions.RunContinuationsAsynchronously));
            Monitor.PulseAll(_gate);
            return _next.Answer.Task;
        }
    }

    private static CheckpointException Shortage() => new(AisStatus.NoMemory, "the host has too little memory for the snapshots of a mirror");

    private static void TakeRound(RoundSnapshots snapshots, SenderMachine machine, JoinMirror join)
    {
        snapshots.Take();
        if (machine.Bytes > join.MemoryMax)
            throw new CheckpointException(
                AisStatus.NoMemory, $"the content has {machine.Bytes >> 20} MiB, and the mirror's memory-max allows {join.MemoryMax >> 20} MiB");
    }

    private void RequireAcceptable(JoinMirror join)
    {
        if (!HostNames.IsNodeName(join.Name) || Uri.CheckHostName(join.ReachedAs) == UriHostNameType.Unknown || join.Digests.Count != PartKey.Buckets)
            throw new CheckpointException(AisStatus.InvalidParam, $"a mirror needs a node name, a host name and {PartKey.Buckets} digests");
        if (Services.Machine!.ServingView is not { } view || !node.Filled.IsCompleted || IsLeaving || _next is not null)
            throw new CheckpointException(AisStatus.TryAgain, "the host is not ready");
        RequireProtocolOf(join);
        if (join.Cluster != Guid.Empty && join.Cluster != view.Cluster)
            throw new CheckpointException(AisStatus.Exist, $"the host is of cluster {view.Cluster}, and the copy of {join.Cluster}");
        if (!configuration.Node.Machine.Levels.AnySaved)
            throw new CheckpointException(AisStatus.NotSupported, "only saved checkpoints are mirrored, and the host has no checkpoint.store");
        if (_current is { } other && other.Store != join.Store)
            throw new CheckpointException(AisStatus.Busy, $"the host sends to the mirror {other.Name}");
        if (Services.Memory.IsTooShortToSend || (_shortAt is { } at && Services.Clock.GetElapsedTime(at) < ShortagePause))
            throw Shortage();
    }

    private void Run()
    {
        using var machine = new SenderMachine();
        var keepTime = SnapshotKeepTime;
        for (var request = WaitForMirror(keepTime); request is not null; request = WaitForMirror(keepTime))
        {
            var end = Send(request, machine);
            request.Answer.TrySetException(end);
            _log.Warning("not sending to the mirror {0}: {1}", request.Join.Name, end.Reason);

            // After an unexpected failure the snapshots may not be sound.
            keepTime = end.Status is AisStatus.NoMemory or AisStatus.FailedOperation ? TimeSpan.Zero : SnapshotKeepTime;
        }
    }

    /// <returns>Null if the thread is to end, and to free the snapshots.</returns>
    private Request? WaitForMirror(TimeSpan limit)
    {
        var began = Services.Clock.GetTimestamp();
        lock (_gate)
        {
            _current = null;
            while (_next is null && Services.Clock.GetElapsedTime(began) < limit && !Services.Memory.IsTooShortToSend && !IsLeaving)
                Monitor.Wait(_gate, MirrorLink.LookInterval);
            var request = _next;
            if (request is null && limit > TimeSpan.Zero && Services.Memory.IsTooShortToSend)
                _log.Warning("{0}, so it frees them", Shortage().Reason);
            _next = null;
            _current = request?.Join;
            _isRunning = request is not null;
            return request;
        }
    }

    /// <returns>Why the join has ended, in the form in which a mirror is refused.</returns>
    private CheckpointException Send(Request request, SenderMachine machine)
    {
        try
        {
            return SendRounds(request, machine);
        }
        catch (CheckpointException refused)
        {
            return refused;
        }
        catch (Exception e) // Whatever it is, it must not end the host.
        {
            return new(AisStatus.FailedOperation, e.GetBaseException().Message);
        }
    }

    /// <inheritdoc cref="Send"/>
    private CheckpointException SendRounds(Request request, SenderMachine machine)
    {
        var join = request.Join;
        var snapshots = new RoundSnapshots(machine, new AgentSource(Services, CheckGoesOn));
        machine.OnJoin(join.Digests);
        TakeRound(snapshots, machine, join); // So the answer can say what stands in the way of a round.
        CheckpointException? ownEnd = null;
        using var link = Listen(join, () => (ownEnd = WhyEnd())?.Reason);
        request.Answer.SetResult(new($"{link.SenderAddress}"));
        var hasJoined = link.WaitUntilJoined();
        if (hasJoined)
            _log.Info("sending to the mirror {0}", join.Name);
        while (link.Receive<StepAck>(SnapshotKeepTime) is { } ack)
        {
            var isAwaited = machine.OnAcknowledged(ack);
            if (!isAwaited)
                continue;
            if (machine.IsBetweenRounds)
            {
                var time = AisTime.Now(Services.Clock);
                TakeRound(snapshots, machine, join);
                RequireProtocolOf(join);
                machine.BeginRound(Services.Machine!.LastStartedView!.Cluster, time);
            }

            link.Send(machine.NextStep());
        }

        return ownEnd ?? new(AisStatus.Unavailable, link.EndReason);
    }

    private void RequireProtocolOf(JoinMirror join)
    {
        if (join.Protocol < Services.Machine!.Protocol)
            throw new CheckpointException(AisStatus.NotSupported, $"the cluster uses host protocol {Services.Machine.Protocol}: upgrade the mirror");
    }

    private MirrorLink Listen(JoinMirror join, Func<string?> whyEnd)
    {
        var options = configuration.Options;
        var transport = $$"""
            {{HostConfiguration.Transport("host", options.SecretFile, options.Tls)}}
            {{SocketTransport.Section}} {
              hostname = {{HoconText.Quoted(configuration.Akka.GetString($"{SocketTransport.Section}.hostname"))}}
              public-hostname = {{HoconText.Quoted(join.ReachedAs)}}
              port = {{options.MirrorPort}}
            }
            """;
        try
        {
            return MirrorLink.Listen(transport, Services.Clock, whyEnd);
        }
        catch (Exception e) when (e.GetBaseException() is System.Net.Sockets.SocketException cause)
        {
            throw new CheckpointException(AisStatus.NoResources, $"checkpoint.mirror.port {options.MirrorPort} cannot be opened: {cause.Message}");
        }
    }

    private void CheckGoesOn()
    {
        if (WhyEnd() is { } end)
            throw end;
    }

    /// <returns>Null while this host can go on with the join.</returns>
    private CheckpointException? WhyEnd()
    {
        if (_next is not null)
            return new(AisStatus.TryAgain, "it has asked for a new join");
        if (IsLeaving)
            return new(AisStatus.TryAgain, "the host leaves");
        if (!Services.Memory.IsTooShortToSend)
            return null;
        lock (_gate)
            _shortAt = Services.Clock.GetTimestamp();
        return Shortage();
    }

    private sealed record Request(JoinMirror Join, TaskCompletionSource<JoinAccepted> Answer);
}
