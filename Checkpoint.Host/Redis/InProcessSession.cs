using Akka.Actor;
using Checkpoint.Actors;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Redis;

/// <summary>The link of a client in the host's own process. It passes the session's messages without encoding them.</summary>
internal sealed class InProcessSession : IClientLink, IHostSession
{
    private readonly Lock _gate = new();
    private readonly MachineGate _machine;
    private readonly SemaphoreSlim _outstanding;
    private readonly TaskCompletionSource<IActorRef> _session = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<ulong, TaskCompletionSource<Answer>> _calls = [];
    private SessionRoom? _room;
    private ulong _lastId;
    private volatile string? _endedBecause;

    public InProcessSession(NodeServices node, int outstandingMax)
    {
        (_machine, _outstanding) = (node.Machine!, new(outstandingMax));
        var hello = new Hello(SessionProtocol.Version, "Redis clients", AisVersion.B22, Profile.Strict);
        node.Sessions.Tell(new SessionRegistry.StartLocal(hello, this), ActorRefs.NoSender);
    }

    public long QueuedBytes => 0;

    /// <summary>A Redis connection is in one commit at a time, so the commits in flight are those of different connections.</summary>
    public bool HasIndependentChanges => true;

    public DirectHandles Direct { get; } = new();

    public bool IsEnded => _endedBecause is not null;

    public Action<IMessage>? Tracker { get; set; }

    public async Task<Answer> CallAsync(Command command, TimeSpan timeout)
    {
        var session = await _session.Task;
        await _outstanding.WaitAsync();
        try
        {
            var call = new TaskCompletionSource<Answer>(TaskCreationOptions.RunContinuationsAsynchronously);
            var request = new Request(Interlocked.Increment(ref _lastId), AisTime.FromTimeSpan(timeout), command);
            lock (_gate)
            {
                if (_endedBecause is { } reason)
                    return new(request.Id, AisStatus.TryAgain, reason);
                _calls.Add(request.Id, call);
            }

            InputThread.Deliver(session, new SessionRegistry.Said(request));
            return await call.Task;
        }
        finally
        {
            _outstanding.Release();
            EndIfDone();
        }
    }

    public FoundSection? TryLookup(ulong handle, SectionId id, long bytes, out long state)
    {
        state = 0;
        return Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryLookup(incarnation, id, bytes, out state) : null;
    }

    public FoundSection? TryPeek(ulong handle, SectionId id, long offset, int bytes) =>
        Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryPeek(incarnation, id, offset, bytes) : null;

    public void Dispose()
    {
        _endedBecause ??= "the checkpoint was closed";
        EndIfDone();
    }

    public void Opened(IActorRef session, SessionRoom room)
    {
        _room = room;
        _session.SetResult(session);
    }

    public void Send(IMessage message)
    {
        _room?.Answers.Release(SessionRoom.BytesOf(message));
        if (message is Changed or Gap)
            Tracker?.Invoke(message);

        // The tracker limits what it holds by itself, so it needs no flow control here.
        if (message is Changed changed)
            _session.Task.Result.Tell(new SessionRegistry.Said(new ChangeCredit(changed.Handle, 1)), ActorRefs.NoSender);
        lock (_gate)
        {
            if (message is Answer answer && _calls.Remove(answer.Id, out var call))
                call.SetResult(answer);
            else if (message is Farewell farewell)
                _endedBecause ??= farewell.Reason;
        }
    }

    public void Abort() => Close();

    public void Close()
    {
        lock (_gate)
        {
            _endedBecause ??= "the session has ended";
            _session.TrySetResult(ActorRefs.Nobody);
            foreach (var (id, call) in _calls)
                call.SetResult(new(id, AisStatus.Timeout, _endedBecause));
            _calls.Clear();
        }
    }

    private void EndIfDone()
    {
        lock (_gate)
            if (_endedBecause is null || _calls.Count > 0)
                return;
        if (_session.Task is { IsCompleted: true, Result: var session })
            session.Tell(new SessionRegistry.ClientLost(_endedBecause), ActorRefs.NoSender);
    }
}
