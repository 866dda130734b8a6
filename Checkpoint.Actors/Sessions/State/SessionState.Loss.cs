using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>How a session ends whose client may still run, and may continue at another host.</summary>
public sealed partial class SessionState
{
    private readonly Dictionary<ulong, (CheckpointName Name, IncarnationId Incarnation, CheckpointProtocol.Opener Opener)> _kept = [];

    /// <summary>The deadlines of the updates that were in flight at the end, by their numbers.</summary>
    private readonly Dictionary<ulong, long> _inFlight = [];

    private long _requestAt = long.MinValue;
    private long? _heardAt;
    private long? _leaseSeenAt;
    private long _beatAt = long.MinValue;
    private long _deleteAt = AisTime.End;
    private long _closeAt = AisTime.End;
    private bool _keepsOpens;
    private bool _isLost;

    public RemoteTimes Times { get; init; }

    /// <summary>When the grace period begins if its relay has stopped cleanly; otherwise <see cref="long.MinValue"/>.</summary>
    public Func<long> RelayAwaitedUntil { get; init; } = () => long.MinValue;

    /// <summary>Its client, or its relay, is on another machine and can reach other hosts.</summary>
    public bool CanMove { get; init; }

    /// <summary>Its relay is a node of the cluster, so its client may ask for the members.</summary>
    public bool HasMemberRelay { get; init; }

    /// <summary>R6: whether its collocated replicas belong to <see cref="HostId.Remote"/>.</summary>
    public bool HasRemoteReplicas { get; init; }

    /// <summary>R3: it has ended, and none of its updates can still be ordered.</summary>
    public bool IsFenced => IsEnded && _inFlight.Count == 0;

    /// <summary>R1. Call it with every tick.</summary>
    /// <param name="isHeard">Bytes have arrived since the last call.</param>
    /// <param name="keepUntil">Clients are reattaching handles until then.</param>
    public void Watch(bool isHeard, bool hasLease, long keepUntil, SessionNow now, List<SessionEffect> effects)
    {
        if (IsEnded)
        {
            _closeAt = Math.Max(_closeAt, hasLease ? keepUntil : now.After(Times.Grace)); // Nobody can reattach during an outage.
            return;
        }

        _heardAt = isHeard ? now.Monotonic : _heardAt ?? now.Monotonic;

        // A client that has come during the outage stays, or each of its moves would leave a session behind. Relays are not admitted then.
        if (hasLease || (id.IsRelayed && _leaseSeenAt is null))
            _leaseSeenAt = now.Monotonic;
        if (CanMove && now.Monotonic - _leaseSeenAt > 2 * Times.Detection)
            Lose("this host has no lease", now, effects);
        else if (id.IsRelayed && now.Monotonic - _heardAt >= Times.Detection - Times.RelayHeartbeat)
            Lose("its relay is silent", now, effects);
    }

    /// <summary>R2: the client may believe in its lease for a while, and may come back for its handles.</summary>
    public void Lose(string reason, SessionNow now, List<SessionEffect> effects)
    {
        if (IsEnded)
            return;
        foreach (var waiting in _pending.Where(pending => pending.Number == 0))
            Refuse(waiting.RequestId, new Refusal(AisStatus.TryAgain, waiting.LastReason ?? reason), waiting.Call, effects);
        Dismiss(reason, effects);
        effects.Add(new SessionEffect.Disconnect(
            reason, [.. _handles.Values.Select(handle => new SessionRegistryProtocol.OpenPresent(handle.Incarnation, handle.Opener))]));
        AwaitUpdates();
        _isLost = true;
        End(deleteAt: _requestAt + Times.Lease, closeAt: now.After(Times.Grace), now, effects);
    }

    /// <summary>The client has reattached this handle in another session.</summary>
    public void Replace(ulong handle, SessionNow now, List<SessionEffect> effects)
    {
        CloseKept(handle, effects, CheckpointProtocol.Opener.Replaced);
        _closings.Proceed(NextNumber, now, effects);
    }

    /// <summary>The relay has seen the program end, so the handles that a lost session keeps need not wait for it.</summary>
    public void OnProgramEnded(List<SessionEffect> effects)
    {
        foreach (var handle in _kept.Keys)
            CloseKept(handle, effects);
    }

    /// <summary>R4: this farewell would end a C program's handles, so behind a relay the connection just ends.</summary>
    private void Dismiss(string reason, List<SessionEffect> effects)
    {
        if (!id.IsRelayed)
            effects.Add(new SessionEffect.ToClient(new Farewell(AisStatus.Unavailable, reason))); // TRY_AGAIN would mean "all answered".
    }

    /// <summary>The host leaves, and closes nothing. R3: it still confirms fences, so the session lasts until its updates are answered.</summary>
    private void Depart(List<SessionEffect> effects)
    {
        AwaitUpdates();
        (IsEnded, _keepsOpens, _closeAt) = (true, true, AisTime.End);
        Clear();
        FinishIfDone(effects);
    }

    private void AwaitUpdates()
    {
        foreach (var (number, pending) in _asked.Where(asked => IsUpdate(asked.Value.Command)))
            _inFlight[number] = pending.Deadline;
    }

    private void TickRemote(SessionNow now, List<SessionEffect> effects)
    {
        foreach (var (number, deadline) in _inFlight)
            if (now.Monotonic - AnswerGrace >= deadline)
                _inFlight.Remove(number);
        Release(now, effects);
        if (!id.IsRelayed || now.Monotonic < _beatAt)
            return;
        _beatAt = now.After(Times.RelayHeartbeat / 2); // A tick may come early.
        effects.Add(new SessionEffect.ToClient(Heartbeat.OfRelay));
    }

    private void Release(SessionNow now, List<SessionEffect> effects)
    {
        if (now.Monotonic >= _deleteAt)
        {
            _deleteAt = AisTime.End;
            _owned.End();
            _owned.Proceed(id, NextNumber, now, effects); // First of all: others wait for it.
        }

        var awaitsRelay = _isLost && now.Monotonic < RelayAwaitedUntil() + Times.Grace;
        if (now.Monotonic >= _closeAt && !awaitsRelay)
            foreach (var handle in _kept.Keys)
                CloseKept(handle, effects);
    }

    private void CloseKept(ulong handle, List<SessionEffect> effects, OpenFlags why = OpenFlags.None)
    {
        if (!_kept.Remove(handle, out var kept))
            return;
        effects.Add(new SessionEffect.Absent(kept.Name, kept.Opener));
        _closings.Add(kept.Name, kept.Incarnation, kept.Opener with { Flags = kept.Opener.Flags | why });
    }
}
