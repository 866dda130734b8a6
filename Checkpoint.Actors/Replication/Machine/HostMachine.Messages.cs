using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>What other hosts say.</content>
public sealed partial class HostMachine
{
    private void OnMessage(HostId from, HostMessage message)
    {
        if (_keeper.IsLeftOut || from == _context.Self)
            return;
        if (_keeper.IsDiverged && message is not HostMessage.Beat)
            return; // Only the journal can say which history a view number belongs to.
        _heartbeats.Of(from).SaidAt = _context.Now;
        OnAnyView(from, message);
    }

    private Handled OnAnyView(HostId from, HostMessage message) => message switch
    {
        HostMessage.Beat beat => TakeBeat(from, beat),
        HostMessage.Row row => _keeper.OnRowTold(from, row),
        HostMessage.ChangeAnswer answer => _changes.OnAnswer(answer), // A fact of an earlier view is a fact still.
        HostMessage.Echo echo => _probationPeers.OnEcho(from, echo),
        HostMessage.EchoAnswer answer => _probation.OnAnswer(from, answer),
        HostMessage.OnProbation probation => TakeOnProbation(from, probation),
        HostMessage.InView inView => OnInView(from, inView),
        // The agent passes these on to other actors.
        HostMessage.Letter or HostMessage.MemberOffer or HostMessage.MemberReport => Handled.Yes,
    };

    private Handled TakeBeat(HostId from, HostMessage.Beat beat)
    {
        OnBeat(from, beat);
        return Handled.Yes;
    }

    private Handled TakeOnProbation(HostId from, HostMessage.OnProbation probation)
    {
        _probationPeers.OnState(from, probation.State);
        return Handled.Yes;
    }

    private Handled OnInView(HostId from, HostMessage.InView message)
    {
        if (message.View < _keeper.Number)
            _keeper.TellRow(from);
        else if (message.View > _keeper.Number)
            _journal.WantRead();
        else if (_keeper.Current is { } view && view.Contains(from) && !_keeper.IsRetired)
            OnCurrent(from, message);
        return Handled.Yes;
    }

    private void OnBeat(HostId from, HostMessage.Beat beat)
    {
        var peer = _heartbeats.Of(from);
        if (beat.IsRetired && !peer.HasLeft)
            _context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.HostStopped(from)));
        peer.HasLeft |= beat.IsRetired;
        if (_heartbeats.IsDead(from))
            return;
        if (beat.IsRetired)
        {
            _keeper.OnKnownDead(from, "it has left the cluster");
            ProposeNow();
            return;
        }

        if (peer.HasSentNewerThan(beat))
            return; // U3: it counts as lost, because what it says may no longer hold.
        _heartbeats.OnBeat(peer, hearsUs: beat.Heard.Contains(_context.Self));
        peer.Hears = beat.Heard;
        peer.IsOutOfMemory = beat.IsOutOfMemory;
        peer.HasArrived = beat.IsFull;
        peer.HasEverArrived |= beat.IsFull;
        peer.LacksShard = beat.LacksShard;
        (peer.Store, peer.IsStoreFailing) = (beat.Store, beat.IsStoreFailing);
        peer.MeasureClock(beat.SentAt, _context.Now, _context.Options.LeaseMarginPercent);
        _clocks?.Set(from, peer.ClockOffset!.Value, _context.Now);
        foreach (var host in beat.KnownDead)
            _keeper.OnKnownDead(host, $"reported by {from}");
        if (_keeper.IsDiverged)
            return;
        var hasJustAdopted = beat.View > peer.View && beat.View == _keeper.Number;
        if (beat.View >= peer.View)
            (peer.View, peer.IsStarted) = (beat.View, beat.IsStarted || (beat.View == peer.View && peer.IsStarted));
        if (beat.View < _keeper.Number)
        {
            _keeper.TellRow(from);
        }
        else if (beat.View > (_keeper.Latest?.Number ?? 0))
        {
            _journal.WantRead();
        }
        else if (beat.View == _keeper.Number && beat.View > 0 && !_keeper.IsRetired) // Who has retired counts as dead, and the dead renew no lease.
        {
            (peer.Credit, peer.Received) = (beat.Credit, Math.Max(peer.Received, beat.Received));
            _context.Send(from, new HostMessage.BeatAck(beat.View, beat.SentAt, _context.Wall));
            if (hasJustAdopted)
                SendBeats(); // Its answer is the lease.
        }
    }

    private Handled OnCurrent(HostId from, HostMessage.InView message) => message switch
    {
        HostMessage.BeatAck ack => OnAck(from, ack),
        HostMessage.GossipVerdict verdict => TakeGossipVerdict(from, verdict),
        HostMessage.Health health => _delays.OnReport(from, health),
        HostMessage.Credentials credentials => TakeCredentials(from, credentials),
        HostMessage.LimitReached reached => TakeLimitReached(reached),
        HostMessage.SlowVerdict verdict => TakeSlowVerdict(from, verdict),
        HostMessage.Recover recover => _recovery.OnRecover(from, recover),
        HostMessage.Logs logs => _recovery.OnLogs(from, logs),
        HostMessage.Start start => _recovery.OnStart(from, start),
        HostMessage.InStartedView started => TakeInStartedView(from, started),
    };

    private Handled TakeGossipVerdict(HostId from, HostMessage.GossipVerdict verdict)
    {
        _gossip.OnVerdict(from, verdict.Unreachable);
        return Handled.Yes;
    }

    private Handled TakeCredentials(HostId from, HostMessage.Credentials credentials)
    {
        _credentials.OnReport(from, credentials);
        return Handled.Yes;
    }

    private Handled TakeLimitReached(HostMessage.LimitReached reached)
    {
        _limitRefusals.OnReport(reached);
        return Handled.Yes;
    }

    private Handled TakeSlowVerdict(HostId from, HostMessage.SlowVerdict verdict)
    {
        _leave.OnVerdict(from, verdict.Reason);
        return Handled.Yes;
    }

    private Handled TakeInStartedView(HostId from, HostMessage.InStartedView started)
    {
        if (_recovery.IsStarted)
            OnStartedMessage(from, started);
        else if (_early.Count < EarlyMax)
            _early.Enqueue((from, started));
        return Handled.Yes;
    }

    private Handled OnAck(HostId from, HostMessage.BeatAck ack)
    {
        _heartbeats.OnAck(_keeper.Current!, from, ack.SentAt);
        _delays.OnHeartbeatAnswered(from, ack.SentAt);
        var skew = _heartbeats.Of(from).Skew;
        skew.Add(ack.SentAt, ack.Wall, _context.Now, _context.Wall);
        _skews.Look(from, skew);
        HasClockCorrections = _keeper.Current!.Hosts.Any(host => CorrectionOf(host) != 0);
        return Handled.Yes;
    }

    private Handled OnStartedMessage(HostId from, HostMessage.InStartedView message) => message switch
    {
        HostMessage.Append append => TakeAppend(from, append),
        HostMessage.Ack ack => TakeAck(from, ack),
        HostMessage.AwaitsCommit awaits => TakeAwaitsCommit(from, awaits),
        HostMessage.Change change => TakeChange(from, change),
        HostMessage.Query query => TakeQuery(from, query),
        HostMessage.QueryAnswer answer => _queries.OnAnswer(answer),
        HostMessage.Control control => TakeControl(from, control),
        HostMessage.ControlAnswer answer => _controls.OnAnswer(answer),
        HostMessage.Inquire inquire => _executor.OnInquire(from, inquire),
        HostMessage.Fates fates => _changes.OnFates(fates),
        HostMessage.Save save => OnSave(from, save),
        HostMessage.Saved saved => TakeSaved(from, saved),
        HostMessage.AboutReplica about => OnReplicaMessage(from, about),
    };

    private Handled TakeAppend(HostId from, HostMessage.Append append)
    {
        _updates.OnAppend(from, append);
        return Handled.Yes;
    }

    private Handled TakeAck(HostId from, HostMessage.Ack ack)
    {
        _replicas.Find(ack.Incarnation)?.Orderer?.OnAck(from, ack);
        return Handled.Yes;
    }

    private Handled TakeAwaitsCommit(HostId from, HostMessage.AwaitsCommit awaits)
    {
        _replicas.Find(awaits.Incarnation)?.Orderer?.OnCommitAwaited(from, awaits.Sequence);
        return Handled.Yes;
    }

    private Handled TakeChange(HostId from, HostMessage.Change change)
    {
        _executor.OnChange(from, change);
        return Handled.Yes;
    }

    private Handled TakeQuery(HostId from, HostMessage.Query query)
    {
        _queries.OnQuery(from, query);
        return Handled.Yes;
    }

    private Handled TakeControl(HostId from, HostMessage.Control control)
    {
        _controls.OnControl(from, control);
        return Handled.Yes;
    }

    private Handled TakeSaved(HostId from, HostMessage.Saved saved)
    {
        if (_replicas.Peek(saved.Incarnation) is { } replica)
            _barriers.OnSaved(from, replica, saved.Sequence, saved.IsDeferred);
        return Handled.Yes;
    }

    private Handled OnReplicaMessage(HostId from, HostMessage.AboutReplica message) => message switch
    {
        HostMessage.Fetch fetch => _updates.OnFetch(from, fetch),
        HostMessage.Fetched fetched => TakeFetched(fetched),
        HostMessage.HandedOver over => _updates.OnHandedOver(from, over),
        HostMessage.HandedOverAck ack => TakeHandedOverAck(from, ack),
        HostMessage.Drop drop => _updates.OnDrop(from, drop),
        HostMessage.DropAck ack => TakeDropAck(from, ack),
        HostMessage.FillStart start => TakeFillStart(from, start),
        HostMessage.FillPiece piece => _updates.OnFillPiece(from, piece),
        HostMessage.FillAck ack => TakeFillAck(from, ack),
        HostMessage.IdleSnapshots batch => _idleTransfers.OnSnapshots(from, batch, _updates.OrdererChanged),
        HostMessage.IdleSnapshotsAck ack => TakeIdleSnapshotsAck(from, ack),
    };

    private Handled TakeFetched(HostMessage.Fetched fetched)
    {
        _replicas.Find(fetched.Incarnation)?.Orderer?.OnFetched(fetched.Entries);
        return Handled.Yes;
    }

    private Handled TakeHandedOverAck(HostId from, HostMessage.HandedOverAck ack)
    {
        _repeats.Confirm(ack.Incarnation, ack.Sequence, from);
        return Handled.Yes;
    }

    private Handled TakeDropAck(HostId from, HostMessage.DropAck ack)
    {
        _repeats.Confirm(ack.Incarnation, 0, from);
        return Handled.Yes;
    }

    private Handled TakeFillStart(HostId from, HostMessage.FillStart start)
    {
        _updates.OnFillStart(from, start);
        return Handled.Yes;
    }

    private Handled TakeFillAck(HostId from, HostMessage.FillAck ack)
    {
        _replicas.Find(ack.Incarnation)?.Orderer?.Fills.OnAck(from, ack);
        return Handled.Yes;
    }

    private Handled TakeIdleSnapshotsAck(HostId from, HostMessage.IdleSnapshotsAck ack)
    {
        _idleTransfers.OnAck(from, ack);
        return Handled.Yes;
    }
}
