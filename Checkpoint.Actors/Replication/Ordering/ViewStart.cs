using System.Collections.Immutable;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// The START of a view. Its first host asks every host for its logs, and once the view may serve it tells all what there is.
/// <code>
///   adopted --every host's logs and may serve--> START told --every beat says started--> all started
/// </code>
/// </summary>
/// <remarks>A host often does this for the first time in a failover. LINQ over value types is not precompiled and would add some 30 ms, so it is avoided here and in <see cref="StartPlan"/>.</remarks>
internal sealed class ViewStart(MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, Replicas replicas, Fills fills, LoadedStore loaded)
{
    private readonly Dictionary<HostId, HostMessage.Logs> _logs = [];
    private readonly Takeover _takeover = new(context, keeper, heartbeats);

    /// <summary>The START as each other host gets it; null until this host, as the first of the view, has made it.</summary>
    private Dictionary<HostId, HostMessage.Start>? _starts;
    private HostMessage.Recover _question = new(0);
    private (IdleForm Form, long Until) _answered;
    private long _askAt = long.MinValue;
    private long _tellAt = long.MinValue;
    private bool _wasWhole;

    /// <summary>This host has the START of its view.</summary>
    public bool IsStarted { get; private set; }

    /// <summary>As of the last START that this host had: nothing stable has come about since without its acknowledgement.</summary>
    public bool WasFullForAll { get; private set; }

    public bool IsFullForAll => IsStarted ? replicas.IsFullForAll() : WasFullForAll;

    /// <summary>The stores that a restore waits for, as of the last START that this host had.</summary>
    public ImmutableArray<RequiredStore> Missing { get; private set; } = [];

    /// <summary>A checkpoint that this host does not know may exist in a store that is missing.</summary>
    public bool IsRecovering => !Missing.IsEmpty;

    /// <summary>This host knows which saved checkpoints exist, and has a full replica of each.</summary>
    public bool IsWhole => IsStarted
        ? !IsRecovering && (replicas.IsFullForAll() || !replicas.All.Any(replica => replica is { IsSaved: true, IsFull: false }))
        : _wasWhole;

    private bool HasStore => loaded.Metadata is not null;

    /// <summary>Told after START has been carried out here.</summary>
    public Action<HostMessage.Start> Started { get; set; } = _ => { };

    /// <summary>The answer to a call on an incarnation that this host does not have.</summary>
    public ContentResult Unknown(IncarnationId incarnation) => IsRecovering
        ? new(AisStatus.TryAgain, WhyRecovering)
        : new(AisStatus.NotExist, $"view {keeper.Number} has no incarnation {incarnation}");

    public string WhyRecovering => $"the restore waits for the store of {string.Join(", ", Missing.Select(missing => missing.Node).Distinct())}";

    public bool IsAllStarted()
    {
        if (!IsStarted || keeper.Current is not { } view)
            return false;
        foreach (var host in view.Hosts)
            if (host != context.Self && heartbeats.Of(host) is var peer && (peer.View != view.Number || !peer.IsStarted))
                return false;
        return true;
    }

    public void OnAdopted(View view)
    {
        _takeover.OnAdopted(view);
        WasFullForAll = IsFullForAll;
        _wasWhole = HasStore && IsWhole;
        IsStarted = false;
        _logs.Clear();
        (_starts, replicas.Serving) = (null, null);
        fills.OnAdopted();
        var wantsInventory = HasStore && !_wasWhole;
        _question = new(view.Number, wantsInventory || view.Hosts.Length > IdleItem.HostsMax ? IdleForm.Summaries : IdleForm.Digest) { WantsInventory = wantsInventory };
        _askAt = _tellAt = _answered.Until = long.MinValue;
    }

    /// <summary>The question is repeated at each heartbeat, and a long answer may still be on its way.</summary>
    public Handled OnRecover(HostId from, HostMessage.Recover question)
    {
        if (keeper.Current?.Hosts[0] != from || (_answered.Form == question.Form && !context.IsResendDue(from, _answered.Until)))
            return Handled.Yes;
        var logs = OwnLogs(question);
        _answered = (question.Form, context.Now + TravelTime(logs));
        context.Send(from, logs);
        return Handled.Yes;
    }

    public Handled OnLogs(HostId from, HostMessage.Logs logs)
    {
        keeper.EvictedLeases.OnReport(from, logs.LeasesLeft);
        if (logs.Form != _question.Form)
            return Handled.Yes;
        if (keeper.Current is { } view && view.Hosts[0] == context.Self && view.Contains(from) && _logs.TryAdd(from, logs))
            TryStart(view);
        return Handled.Yes;
    }

    public Handled OnStart(HostId from, HostMessage.Start start)
    {
        if (keeper.Current is { } view && view.Hosts[0] == from && !IsStarted)
            CarryOut(view, start);
        heartbeats.Hurry(); // The next beat says that we have it.
        return Handled.Yes;
    }

    public void Tick()
    {
        if (keeper.Current is not { } view || view.Hosts[0] != context.Self || keeper.IsLeftOut)
            return;
        if (_starts is null)
        {
            if (context.Now >= _askAt)
                Ask(view);
            TryStart(view);
        }
        else if (context.Now >= _tellAt && _starts.Keys.All(host => context.IsResendDue(host, _tellAt)))
        {
            Tell(view);
        }
    }

    private void Ask(View view)
    {
        _askAt = context.Now + context.Options.Heartbeat;
        foreach (var host in view.Hosts)
            if (host != context.Self && !_logs.ContainsKey(host))
                context.Send(host, _question);
    }

    private void TryStart(View view)
    {
        if (_starts is not null || _logs.Count < view.Hosts.Length - 1 || !keeper.MayServe())
            return;
        _logs[context.Self] = OwnLogs(_question);
        var start = _question.Form >= IdleForm.List ? IdlePlan.Make(view, _logs, id => replicas.Peek(id)!.State) : PlanByDigest(view);
        if (start is null)
        {
            _question = new(view.Number, _question.Form + 1) { Named = _question.Form == IdleForm.Digest ? Summarized() : [] };
            _logs.Clear();
            Ask(view);
            return;
        }

        if (_question.WantsInventory)
            start = RestorePlan.Add(start, view, _logs, context.Wall);
        if (context.Options.HoldsJournal)
            start = JournalPlan.Add(start, view, _logs, HasStore ? SaveLevel.Background : SaveLevel.Memory, context.Wall);
        _logs.Clear();
        _starts = [];
        for (var index = 1; index < view.Hosts.Length; index++)
            _starts.Add(view.Hosts[index], StartFor(index, view, start));
        if (replicas.Active.Count == replicas.Total)
        {
            CarryOut(view, start);
            Tell(view);
            heartbeats.Hurry();
            return;
        }

        // A pass over many idle replicas takes long. Messages leave at the end of a step, so this lets all hosts make it at the same time.
        Tell(view);
        context.Jobs.Begin(new BatchJob(() =>
        {
            if (keeper.Current == view && !keeper.IsLeftOut)
                OnStart(context.Self, start);
        }));
    }

    private IncarnationId[] Summarized()
    {
        HashSet<IncarnationId> ids = [];
        foreach (var summary in _logs.Values.SelectMany(logs => logs.Summaries))
            ids.Add(summary.State.Incarnation);
        var all = new IncarnationId[ids.Count];
        ids.CopyTo(all);
        return all;
    }

    private bool NamesDigested(HostMessage.Logs logs)
    {
        foreach (var id in logs.Dropped)
            if (IsDigested(id))
                return true;
        return logs.Summaries.Any(summary => IsDigested(summary.State.Incarnation));

        bool IsDigested(IncarnationId id) => replicas.Peek(id) is { Fingerprint: not 0 };
    }

    /// <returns>Null unless each host has the same digest as this one or none, and no host knows anything else of a replica in it.</returns>
    private HostMessage.Start? PlanByDigest(View view)
    {
        var hosts = 0UL;
        foreach (var host in view.Hosts)
            if (_logs[host].Digest == replicas.Digest.Value)
                hosts |= 1UL << view.IndexOf(host);
            else if (_logs[host].Digest != 0)
                return null;
        if (_logs.Values.Any(NamesDigested))
            return null;
        return StartPlan.Make(view, _logs) with { DigestHosts = hosts };
    }

    /// <summary>A host that lacks idle replicas is told their states.</summary>
    private HostMessage.Start StartFor(int host, View view, HostMessage.Start start)
    {
        if ((start.DigestHosts >> host & 1) != 0)
            return start;
        List<IdleItem> idle = [.. start.Idle];
        if (start.DigestHosts != 0)
            foreach (var replica in replicas.All)
                if (replica.Fingerprint != 0 && IdlePlan.ItemOf(view, replica.State, replica.Mark, start.DigestHosts) is { } item)
                    idle.Add(item);

        // The receiver gives each state its new primary.
        return start with { DigestHosts = 0, Idle = idle, States = [.. idle.Where(item => !item.IsFullAt(host)).Select(item => replicas.Peek(item.Incarnation)!.State)] };
    }

    /// <summary>0 for a message that travels whole.</summary>
    private long TravelTime(HostMessage message) =>
        HostMessageCodec.EstimateBytes(message) is var bytes && bytes > LinkCodec.WholeMaxBytes ? bytes * context.Options.ResendPerByte : 0;

    private void Tell(View view)
    {
        _tellAt = context.Now + context.Options.Resend;
        foreach (var (host, start) in _starts!)
        {
            if (heartbeats.Of(host).View == view.Number && heartbeats.Of(host).IsStarted)
            {
                _starts.Remove(host);
                continue;
            }

            context.Send(host, start);
            _tellAt = Math.Max(_tellAt, context.Now + context.Options.Resend + TravelTime(start));
        }
    }

    private HostMessage.Logs OwnLogs(HostMessage.Recover question)
    {
        foreach (var id in question.Named)
            if (replicas.Find(id) is { } named)
                replicas.Digest.Remove(named);

        List<LogSummary> summaries = [];
        List<IdleLog> idle = [];
        var isDigest = question.Form < IdleForm.List;
        foreach (var replica in isDigest ? replicas.Active.Where(replica => replica.Fingerprint == 0) : replicas.All)
            if (replica is { IsFull: true, IsIdle: true } && question.Form == IdleForm.List)
                idle.Add(new IdleLog(replica.Id, replica.Mark));
            else if (replica.IsFull)
                summaries.Add(new LogSummary(
                    replica.State,
                    true,
                    replica.Log.End,
                    replica.Mark,
                    replica.IsDeleted,
                    replica.IsSetAside));
        return new HostMessage.Logs(keeper.Number, summaries, replicas.Dropped.ToArray())
        {
            Form = question.Form,
            Digest = isDigest ? replicas.Digest.Value : 0,
            Idle = idle,
            IsWhole = _wasWhole,
            LeasesLeft = keeper.EvictedLeases.Remaining,
            Inventory = question.WantsInventory ? loaded.Inventory(replicas) : null,
        };
    }

    private void CarryOut(View view, HostMessage.Start start)
    {
        Missing = start.Missing;
        var idle = new IdleStart(replicas, fills, view, context.Self);
        idle.CarryOut(start);
        List<StartItem> items = [.. start.Items, .. idle.Active];
        var listed = idle.Count;
        foreach (var replica in items.Select(item => replicas.Find(item.State.Incarnation)).OfType<Replica>())
            (replica.ListedIn, listed) = (view.Number, listed + 1);
        if (listed < replicas.Total)
            foreach (var replica in replicas.All.Where(replica => replica.ListedIn != view.Number).ToArray())
                replicas.Drop(replica, isForGood: true);
        replicas.Dropped.Reset(start.Deleted.Concat(idle.Deleted));

        replicas.Serving = view;
        foreach (var item in items)
            CarryOut(view, item);

        IsStarted = true;
        keeper.EvictedLeases.OnStarted(view);
        WasFullForAll = replicas.IsFullForAll();
        items.RemoveAll(item => item.State.Incarnation == JournalCheckpoint.Id);
        var ordered = items.Count(item => item.Orderer == context.Self);
        var counts = $"{replicas.Visible} checkpoints, {items.Count} in use, {ordered} of those with their primary here";
        context.Log(MachineOutput.LogLevel.Info, $"{view} is started{_takeover.OnStarted()}: {counts}");
        if (items.Count(item => item.LogEnd == RestorePlan.FirstSequence(view)) is > 0 and var restored)
            context.Log(MachineOutput.LogLevel.Info, $"Restored {restored} checkpoints from disk.");
        Started(start);
        context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.ViewServing(view.Number, view.Hosts) { Refusal = IsRecovering ? WhyRecovering : null }));
    }

    private void CarryOut(View view, StartItem item)
    {
        var replica = replicas.Find(item.State.Incarnation) ?? replicas.Add(item.State);
        replicas.Digest.Remove(replica);
        var isFull = item.Full.Any(full => full.Host == context.Self);
        if (!isFull)
        {
            Replicas.EndWaiters(replica, "this host's replica was quarantined, and the view has another one");
            replicas.Empty(replica); // Partial fills are thrown away at each change of view, and so is a copy without content when another has it.
        }

        replica.State = replicas.Shared(item.State);
        if (isFull && item.LogEnd == RestorePlan.FirstSequence(view))
            replicas.Restore(replica, item.State.RestoredAt == 0 ? null : loaded.Take(replica.Id), item.LogEnd);
        replica.OrdererHost = item.Orderer;
        (replica.Tenure, replica.StartEnd) = (item.LogEnd, item.LogEnd);
        replica.Orderer = null;
        replica.FullHosts = [.. item.Full.Select(full => full.Host)];

        // What every full host has is stable: that is what the word means.
        var stable = item.Full.Min(full => full.LogEnd);
        if (item.Orderer == context.Self)
        {
            replica.Orderer = new Orderer(context, replicas, replica, view, item.Full, item.Holder, stable);
            replicas.Busy.Add(replica);
        }

        replicas.Advance(replica, Math.Min(stable, replicas.SurvivesKillUpTo(replica)));
    }
}
