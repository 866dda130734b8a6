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
        switch (message)
        {
            case HostMessage.Beat beat:
                OnBeat(from, beat);
                return;
            case HostMessage.Row row:
                _keeper.OnRowTold(from, row);
                return;
            case HostMessage.ChangeAnswer answer:
                _changes.OnAnswer(answer); // A fact of an earlier view is a fact still.
                return;
            case HostMessage.Echo echo:
                _probationPeers.OnEcho(from, echo);
                return;
            case HostMessage.EchoAnswer answer:
                _probation.OnAnswer(from, answer);
                return;
            case HostMessage.OnProbation probation:
                _probationPeers.OnState(from, probation.State);
                return;
        }

        if (message.View < _keeper.Number)
            _keeper.TellRow(from);
        else if (message.View > _keeper.Number)
            _journal.WantRead();
        else if (_keeper.Current is { } view && view.Contains(from) && !_keeper.IsRetired)
            OnCurrent(from, message);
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

    private void OnCurrent(HostId from, HostMessage message)
    {
        switch (message)
        {
            case HostMessage.BeatAck ack:
                OnAck(from, ack);
                break;
            case HostMessage.GossipVerdict verdict:
                _gossip.OnVerdict(from, verdict.Unreachable);
                break;
            case HostMessage.Health health:
                _delays.OnReport(from, health);
                break;
            case HostMessage.Credentials credentials:
                _credentials.OnReport(from, credentials);
                break;
            case HostMessage.LimitReached reached:
                _limitRefusals.OnReport(reached);
                break;
            case HostMessage.SlowVerdict verdict:
                _leave.OnVerdict(from, verdict.Reason);
                break;
            case HostMessage.Recover recover:
                _recovery.OnRecover(from, recover);
                break;
            case HostMessage.Logs logs:
                _recovery.OnLogs(from, logs);
                break;
            case HostMessage.Start start:
                _recovery.OnStart(from, start);
                break;
            default:
                if (_recovery.IsStarted)
                    OnStartedMessage(from, message);
                else if (_early.Count < EarlyMax)
                    _early.Enqueue((from, message));
                break;
        }
    }

    private void OnAck(HostId from, HostMessage.BeatAck ack)
    {
        _heartbeats.OnAck(_keeper.Current!, from, ack.SentAt);
        _delays.OnHeartbeatAnswered(from, ack.SentAt);
        var skew = _heartbeats.Of(from).Skew;
        skew.Add(ack.SentAt, ack.Wall, _context.Now, _context.Wall);
        _skews.Look(from, skew);
        HasClockCorrections = _keeper.Current!.Hosts.Any(host => CorrectionOf(host) != 0);
    }

    private void OnStartedMessage(HostId from, HostMessage message)
    {
        switch (message)
        {
            case HostMessage.Append append:
                _updates.OnAppend(from, append);
                break;
            case HostMessage.Ack ack:
                _replicas.Find(ack.Incarnation)?.Orderer?.OnAck(from, ack);
                break;
            case HostMessage.AwaitsCommit awaits:
                _replicas.Find(awaits.Incarnation)?.Orderer?.OnCommitAwaited(from, awaits.Sequence);
                break;
            case HostMessage.Change change:
                _executor.OnChange(from, change);
                break;
            case HostMessage.Query query:
                _queries.OnQuery(from, query);
                break;
            case HostMessage.QueryAnswer answer:
                _queries.OnAnswer(answer);
                break;
            case HostMessage.Control control:
                _controls.OnControl(from, control);
                break;
            case HostMessage.ControlAnswer answer:
                _controls.OnAnswer(answer);
                break;
            case HostMessage.Inquire inquire:
                _executor.OnInquire(from, inquire);
                break;
            case HostMessage.Fates fates:
                _changes.OnFates(fates);
                break;
            case HostMessage.Save save:
                OnSave(from, save);
                break;
            case HostMessage.Saved saved:
                if (_replicas.Peek(saved.Incarnation) is { } replica)
                    _barriers.OnSaved(from, replica, saved.Sequence, saved.IsDeferred);
                break;
            default:
                OnReplicaMessage(from, message);
                break;
        }
    }

    private void OnReplicaMessage(HostId from, HostMessage message)
    {
        switch (message)
        {
            case HostMessage.Fetch fetch:
                _updates.OnFetch(from, fetch);
                break;
            case HostMessage.Fetched fetched:
                _replicas.Find(fetched.Incarnation)?.Orderer?.OnFetched(fetched.Entries);
                break;
            case HostMessage.HandedOver over:
                _updates.OnHandedOver(from, over);
                break;
            case HostMessage.HandedOverAck ack:
                _repeats.Confirm(ack.Incarnation, ack.Sequence, from);
                break;
            case HostMessage.Drop drop:
                _updates.OnDrop(from, drop);
                break;
            case HostMessage.DropAck ack:
                _repeats.Confirm(ack.Incarnation, 0, from);
                break;
            case HostMessage.FillStart start:
                _updates.OnFillStart(from, start);
                break;
            case HostMessage.FillPiece piece:
                _updates.OnFillPiece(from, piece);
                break;
            case HostMessage.FillAck ack:
                _replicas.Find(ack.Incarnation)?.Orderer?.Fills.OnAck(from, ack);
                break;
            case HostMessage.IdleSnapshots batch:
                _idleTransfers.OnSnapshots(from, batch, _updates.OrdererChanged);
                break;
            case HostMessage.IdleSnapshotsAck ack:
                _idleTransfers.OnAck(from, ack);
                break;
            default:
                throw new InvalidOperationException($"No rule takes {message.GetType().Name}.");
        }
    }
}
