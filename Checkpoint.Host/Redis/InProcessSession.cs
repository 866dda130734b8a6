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
    private readonly Dictionary<ulong, Action<Answer>> _calls = [];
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

    /// <summary>The commit queue first drops the commands of clients that have given up.</summary>
    public bool RepeatsChanges => true;

    public bool IsRedisServer => true;

    public bool WantsPrimary => true;

    public DirectHandles Direct { get; } = new();

    public bool IsEnded => _endedBecause is not null;

    public Action<IMessage>? Tracker { get; set; }

    public void Ask(Command command, TimeSpan timeout, Action<Answer> answered) => _ = CallAsync(command, timeout, answered);

    public FoundSection? TryLookup(ulong handle, SectionId id, long bytes, out long state)
    {
        state = 0;
        return Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryLookup(incarnation, id, bytes, out state) : null;
    }

    public FoundSection? TryPeek(ulong handle, SectionId id, long offset, int bytes) =>
        Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryPeek(incarnation, id, offset, bytes) : null;

    public bool? TryIsBookkeeping(ulong handle, SectionId id, long first, long last) =>
        Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryIsBookkeeping(incarnation, id, first, last) : null;

    public (long Deleted, long Applied)? TryLastDeletionOf(ulong handle, SectionId id) =>
        Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TryLastDeletionOf(incarnation, id) : null;

    public ISectionSnapshot? TrySnapshot(ulong handle, IReadOnlyCollection<SectionId>? ids) =>
        Direct.TryFind(handle, OpenFlags.Read, out var incarnation) ? _machine.TrySnapshot(incarnation, ids) : null;

    public void Dispose()
    {
        End("the checkpoint was closed");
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
        else if (message is Answer answer)
            OnAnswer(answer);
        else if (message is Farewell farewell)
            End(farewell.Reason);
    }

    public void Abort() => Close();

    public void Close()
    {
        var reason = End("the session has ended");
        _session.TrySetResult(ActorRefs.Nobody);
        List<ulong> unanswered;
        lock (_gate)
            unanswered = [.. _calls.Keys];
        foreach (var id in unanswered)
            OnAnswer(new(id, AisStatus.Timeout, reason));
    }

    /// <summary>Usually it has nothing to wait for, and runs the session on the calling thread.</summary>
    private async Task CallAsync(Command command, TimeSpan timeout, Action<Answer> answered)
    {
        var session = await _session.Task;
        await _outstanding.WaitAsync();
        var request = new Request(Interlocked.Increment(ref _lastId), AisTime.FromTimeSpan(timeout), command);
        string? endedBecause;
        lock (_gate)
        {
            endedBecause = _endedBecause;
            _calls.Add(request.Id, answered);
        }

        if (endedBecause is null)
            InputThread.Deliver(session, new SessionRegistry.Said(request));
        else
            OnAnswer(new(request.Id, AisStatus.TryAgain, endedBecause));
    }

    private void OnAnswer(Answer answer)
    {
        Action<Answer>? answered;
        lock (_gate)
            _calls.Remove(answer.Id, out answered);
        if (answered is null)
            return;
        _outstanding.Release();
        answered(answer);
        EndIfDone();
    }

    /// <returns>The first reason that was given.</returns>
    private string End(string reason)
    {
        lock (_gate)
            return _endedBecause ??= reason;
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
