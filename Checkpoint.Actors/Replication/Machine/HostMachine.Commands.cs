using Checkpoint.Protocol;
using static Checkpoint.Actors.Replication.ReplicaAgentProtocol;

namespace Checkpoint.Actors.Replication;

/// <content>What the actors of this host ask for.</content>
public sealed partial class HostMachine
{
    private Handled OnCommand(AgentCommand command, object caller) => command switch
    {
        GetAgentStatus { ListsAll: false, Name: { } name } status => TellStatusOf(caller, status, name),
        GetAgentStatus status => TellStatus(caller, status),
        GetWakeUps wakeUps => TellWakeUps(caller, wakeUps),
        GetAgentFigures figures => TellFigures(caller, figures),
        Untrack untrack => TakeUntrack(caller, untrack),
        ReportRefusal refusal => TakeReportRefusal(caller, refusal),
        ReportMissedChanges missed => TakeReportMissedChanges(caller, missed),
        DeclareDead dead => OnDeclaredDead(dead, caller),
        SaveAll save when _saver is null => SaveNothing(caller, save),
        SaveAll save => TakeSaveAll(caller, save),
        DrainHost drain => TakeDrainHost(caller, drain),
        ServedCommand served => TakeServedCommand(caller, served),
    };

    private Handled TellStatusOf(object caller, GetAgentStatus status, CheckpointName name)
    {
        _context.Reply(caller, StatusOf(status.Number, _replicas.Named(name)));
        return Handled.Yes;
    }

    private Handled TellStatus(object caller, GetAgentStatus status)
    {
        _context.Reply(caller, Status(status.Number, status.ListsAll));
        return Handled.Yes;
    }

    private Handled TellWakeUps(object caller, GetWakeUps wakeUps)
    {
        _context.Reply(caller, new WakeUps(wakeUps.Number, _recovery.IsStarted ? _notes.Due(wakeUps.Before) : []));
        return Handled.Yes;
    }

    private Handled TellFigures(object caller, GetAgentFigures figures)
    {
        _context.Reply(caller, FiguresReport.Make(_context, figures.Number, _keeper, _heartbeats, _journal, _replicas, _recovery) with
        {
            Alarms = Alarms,
            Delays = _delays.Links,
            Awaited = _stuck.Awaited,
            Store = StoreFigures,
            Hosts = Hosts,
            HasArrivedPeer = _keeper.Current?.Hosts.Any(host => _heartbeats.Known(host)?.HasEverArrived == true) == true,
            SectionsFill = _nearLimits.Ratio,
            JournalLosses = _repair.Losses,
            Mirrors = MirrorReports(),
        });
        return Handled.Yes;
    }

    private Handled TakeUntrack(object caller, Untrack untrack)
    {
        if (_replicas.Peek(untrack.Incarnation) is { IsTracked: true } tracked)
            tracked.Trackers.Remove(caller);
        _context.Reply(caller, Done.Ok(untrack.Number));
        return Handled.Yes;
    }

    private Handled TakeReportRefusal(object caller, ReportRefusal refusal)
    {
        _limitRefusals.OnRefused(refusal.Incarnation, refusal.Needed);
        _context.Reply(caller, Done.Ok(refusal.Number));
        return Handled.Yes;
    }

    private Handled TakeReportMissedChanges(object caller, ReportMissedChanges missed)
    {
        _missedChanges.OnReport(missed, caller);
        _context.Reply(caller, Done.Ok(missed.Number));
        return Handled.Yes;
    }

    private Handled SaveNothing(object caller, SaveAll save)
    {
        _context.Reply(caller, Done.Ok(save.Number));
        return Handled.Yes;
    }

    private Handled TakeSaveAll(object caller, SaveAll save)
    {
        _saver!.SaveAll(save, caller);
        return Handled.Yes;
    }

    private Handled TakeDrainHost(object caller, DrainHost drain)
    {
        _drain.Begin(drain, caller);
        return Handled.Yes;
    }

    private Handled TakeServedCommand(object caller, ServedCommand served)
    {
        if (Unavailable() is { } reason)
            _context.Reply(caller, Refusal(served, AisStatus.Unavailable, reason));
        else
            OnServed(served, caller);
        return Handled.Yes;
    }

    /// <summary>The third way to know that hosts are dead, beside this machine's kernel and a host's own successor.</summary>
    private Handled OnDeclaredDead(DeclareDead command, object caller)
    {
        // A missing store's host is declared dead with it only while it is in the newest view.
        var stores = MissingStores.Where(store => command.Hosts.Contains(store.NameForOperators)).ToList();
        var hosts = command.Hosts.Except(stores.Select(store => store.NameForOperators));
        command = command with { Hosts = [.. hosts, .. _keeper.Current is null ? stores.Select(store => store.Host) : []] };
        if (IsOutsider)
            _context.Reply(caller, Refusal(command, AisStatus.BadOperation, OutsiderAdvice));
        else if (command.Hosts.FirstOrDefault(host => !_keeper.Mattering.Contains(host) && !_keeper.Rivals.Contains(host)) is { } stranger)
            _context.Reply(caller, Refusal(command, AisStatus.NotExist, $"{stranger} is not in the view"));
        else if (command.Hosts.FirstOrDefault(_heartbeats.IsHeard) is { } alive)
            _context.Reply(caller, Refusal(command, AisStatus.BadOperation, $"{alive} has just sent a heartbeat"));
        else
        {
            stores.ForEach(GiveUp);
            foreach (var host in command.Hosts)
                _keeper.OnKnownDead(host, "reported by an operator");
            ProposeNow();
            _context.Reply(caller, Done.Ok(command.Number));
        }

        return Handled.Yes;
    }

    private Handled OnServed(ServedCommand command, object caller) => command switch
    {
        Change change => TakeChange(caller, change),
        Track track => TakeTrack(caller, track),
        RaiseProtocol raise => TakeRaiseProtocol(caller, raise),
        ListMirrored list => TakeListMirrored(caller, list),
        ListDeleted list => TakeListDeleted(caller, list),
        GetLive live => Live(live, caller),
        Query query => TakeQuery(caller, query),
        Control control => TakeControl(caller, control),
    };

    private Handled TakeChange(object caller, Change change)
    {
        _changes.Submit(change, caller);
        if (change is { WantsPrimary: true, Op: not ContentOp.Transaction { IsEmpty: true } })
            _claims.OnWrite(change.Incarnation);
        return Handled.Yes;
    }

    private Handled TakeTrack(object caller, Track track)
    {
        _tracking.Begin(track, caller);
        return Handled.Yes;
    }

    private Handled TakeRaiseProtocol(object caller, RaiseProtocol raise)
    {
        _upgrade.Begin(raise, caller);
        return Handled.Yes;
    }

    private Handled TakeListMirrored(object caller, ListMirrored list)
    {
        _context.Reply(caller, ListMirrored(list));
        return Handled.Yes;
    }

    private Handled TakeListDeleted(object caller, ListDeleted list)
    {
        _context.Reply(caller, new DeletedList(list.Number, [.. list.Candidates.Where(_deletions.Contains)]));
        return Handled.Yes;
    }

    private Handled TakeQuery(object caller, Query query)
    {
        _requests.Submit(new QueryRequest(_context, _queries, query, caller));
        return Handled.Yes;
    }

    private Handled TakeControl(object caller, Control control)
    {
        _requests.Submit(new ControlRequest(_context, _controls, control, caller));
        return Handled.Yes;
    }

    /// <summary>Left out or retired for good, or without a serving view for very long.</summary>
    private string? Unavailable()
    {
        if (_keeper.IsLeftOut)
            return "this host is out of the view";
        if (_keeper.IsRetired)
            return "this host has left the cluster";
        if (_recovery.IsStarted && _keeper.HasLease)
        {
            _unservedSince = long.MinValue;
            return null;
        }

        if (_unservedSince == long.MinValue)
            _unservedSince = _context.Now;
        return _context.Now >= _unservedSince + _context.Options.UnavailableAfter ? "no view serves on this host" : null;
    }

    private Handled Live(GetLive live, object caller)
    {
        // An entity asks this before its roll call, which every host has to answer.
        foreach (var host in _keeper.Current?.Hosts ?? [])
            _heartbeats.Known(host)?.AwaitedAt = _context.Now;
        if (!Serves.IsServing)
            _context.Reply(caller, new Live(
                live.Number, AisStatus.TryAgain, _recovery.IsRecovering ? _recovery.WhyRecovering : "no view serves", _keeper.Number, _keeper.Current?.Hosts ?? [], []));
        else
            _context.Reply(caller, LiveOf(live, [.. _replicas.Named(live.Name).Where(replica => replica is { IsDeleted: false, IsJournal: false }).OrderBy(replica => replica.Id)]));
        return Handled.Yes;
    }

    private Live LiveOf(GetLive live, IReadOnlyList<Replica> replicas) =>
        new(live.Number, AisStatus.Ok, null, _keeper.Number, _keeper.Current!.Hosts, [.. replicas.Select(replica => replica.Id)])
        {
            Held = [.. replicas.Select(HeldOf)],
        };

    private HeldIncarnation HeldOf(Replica replica) =>
        new(replica.State, IsEmpty(replica), replica.Table is null) { Note = _notes.Of(replica), IsFull = replica.IsFull };

    /// <summary>A checkpoint of one section is created with that section.</summary>
    private static bool IsEmpty(Replica replica) =>
        replica.Table is { BytesUsed: 0 } table && table.Count <= (replica.State.Attributes.HasDefaultSection ? 1 : 0);

    private static IReply Refusal(AgentCommand command, AisStatus status, string reason) => command switch
    {
        Change change => new ChangeAnswer(change.Number, new ContentResult(status, reason)),
        Query query => new QueryAnswer(query.Number, new QueryResult.Refused(status, reason), query.Room),
        GetLive live => new Live(live.Number, status, reason, 0, [], []),
        _ => new Done(command.Number, status, reason),
    };
}
