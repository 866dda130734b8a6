using System.Collections.Immutable;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Which view this host is in: it takes rows, adopts the newest that has it, ends when one has it not, and says when a view may serve.
/// <code>
///   outside --row with us--> adopted --majority of the row before adopted, leases of the left-out ran out--> may serve
///      |                        |  ^-- newer row with us --'
///      '-- no row, or all of it dead: propose ourselves   '-- newer row without us: left out, for good
/// </code>
/// </summary>
internal sealed class ViewKeeper(MachineContext context, Heartbeats heartbeats)
{
    private readonly HashSet<HostId> _former = [];
    private readonly Dictionary<HostId, long> _arrivals = [];
    private ImmutableHashSet<HostId> _strangers = [];
    private long _majorityAt = long.MinValue;
    private bool _hasSaidForeign;
    private HostId? _drained;

    /// <summary>The view that this host has adopted.</summary>
    public View? Current { get; private set; }

    /// <summary>The newest row that this host knows.</summary>
    public View? Latest { get; private set; }

    /// <summary>Hosts whose death matters: those of the newest row, and those of the one before, who have to come over to it.</summary>
    public ImmutableArray<HostId> Mattering { get; private set; } = [];

    public ImmutableArray<HostId> Up { get; private set; } = [];

    /// <summary>The release of each of <see cref="Up"/>.</summary>
    public IReadOnlyDictionary<HostId, HostRelease> Releases { get; set; } = ImmutableDictionary<HostId, HostRelease>.Empty;

    /// <summary>Both: heartbeats go to them.</summary>
    public ImmutableArray<HostId> Near { get; private set; } = [];

    /// <summary>The rows that led to <see cref="Latest"/>.</summary>
    public ViewHistory History { get; } = new();

    public EvictedLeases EvictedLeases { get; } = new(context, heartbeats);

    public RequiredStoreTracker RequiredStores { get; } = new(context.Self, heartbeats);

    /// <summary>That of the newest row, unless an operator has given that host up.</summary>
    public GossipEviction? GossipEviction => Latest?.GossipEviction is { } eviction && eviction.Host != _drained ? eviction : null;

    /// <summary>The hosts of a row that the journal has in place of <see cref="Latest"/>. They get no heartbeats, but their death matters.</summary>
    public ImmutableArray<HostId> Rivals { get; private set; } = [];

    /// <summary>The journal has another history than this host. View numbers then mean different things to different hosts.</summary>
    public bool IsDiverged { get; private set; }

    /// <summary>Set while this host gives way to a second cluster at one of its seeds.</summary>
    public Alarm? Yielding { get; private set; }

    /// <summary>Set by a suspension, and cleared by <see cref="FencingNumbers"/>.</summary>
    public bool WasSuspended { get; set; }

    /// <summary>It keeps its content and its view, and has no lease.</summary>
    public bool IsSuspended => IsDiverged || Yielding is not null;

    public bool IsLeftOut { get; private set; }

    public bool IsRetired { get; private set; }

    /// <summary>The start of this host is over.</summary>
    public bool HasArrived { get; set; }

    public long Number => Current?.Number ?? 0;

    /// <summary>When this host found that no lease of an older view can be left; null before, and where nobody asks.</summary>
    public long? MayServeSince { get; private set; }

    /// <summary>Told after each adoption.</summary>
    public Action<View> Adopted { get; set; } = _ => { };

    /// <summary>Told once.</summary>
    public Action<string> LeftOut { get; set; } = _ => { };

    public bool HasLease => HasLeaseAt(context.Now);

    public bool HasLeaseAt(long now) => now < LeaseUntil;

    /// <summary>For how long this host has had no lease of its view; null: it has one, or has left the view.</summary>
    public long? WithoutLease => HasLease || IsLeftOut || IsRetired || IsSuspended || Current is null ? null : context.Now - Math.Max(LeaseUntil, context.AdoptedAt);

    /// <summary>As far as is known now; <see cref="long.MinValue"/> without a lease.</summary>
    public long LeaseUntil => Current is { } view && !IsLeftOut && !IsRetired && !IsSuspended ? heartbeats.LeaseUntil(view) : long.MinValue;

    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        if (Current is not { } view)
            return;
        Invariant.Require(view.Contains(context.Self), "a host adopts only a view that has it");
        Invariant.Require(!IsTooOld(view), "a host adopts only a view whose protocol it speaks");
        Invariant.Require(IsLeftOut || Latest == view, "a host is in the newest view that it knows, or evicted");
    }

    public void OnMembership(IReadOnlyCollection<HostId> up)
    {
        (Up, Near) = ([.. up], [.. up.Union(Mattering)]);
        MarkPredecessorsDead();
        heartbeats.Keep(host => up.Contains(host) || Rivals.Contains(host) || Latest is { } row && (row.Contains(host) || row.Previous.Contains(host)));
        heartbeats.Hurry();
    }

    public void OnKnownDead(HostId host, string why)
    {
        if (host == context.Self || !heartbeats.MarkDead(host))
            return;
        context.Log(MachineOutput.LogLevel.Info, $"{host} is known dead: {why}");
    }

    public void OnDrained(HostId host)
    {
        if (host == Latest?.GossipEviction?.Host)
            _drained = host;
    }

    public void Retire()
    {
        IsRetired = true;
        heartbeats.Hurry();
    }

    public void Yield(Alarm? why)
    {
        Yielding = why;
        WasSuspended |= IsSuspended;
    }

    public void Dispute(ImmutableArray<HostId> rivals, bool isDiverged)
    {
        (Rivals, IsDiverged) = (rivals, isDiverged);
        WasSuspended |= IsSuspended;
        if (rivals.Length > 0)
            MarkPredecessorsDead();
    }

    /// <summary>Only for a host that has adopted no view.</summary>
    public void ForgetRows()
    {
        Latest = null;
        History.Clear();
    }

    public void OnRow(View row)
    {
        if (IsLeftOut || row.Number <= (Latest?.Number ?? 0) || IsForeign(row))
            return;
        foreach (var host in Latest?.Hosts ?? [])
            if (!row.Contains(host))
                _former.Add(host);
        foreach (var host in row.Previous)
            if (!row.Contains(host))
                _former.Add(host);
        if (row.Protocol > Latest?.Protocol)
            context.Log(MachineOutput.LogLevel.Info, $"The cluster now uses host protocol {row.Protocol}, instead of {Latest.Protocol}.");
        Latest = row;
        History.Add(row);
        RequiredStores.OnRow(row);
        Mattering = [.. row.Hosts.Union(row.Previous)];
        Near = [.. Up.Union(Mattering)];
        foreach (var host in row.Dead)
            OnKnownDead(host, $"reported by view {row.Number}");
        MarkPredecessorsDead();

        var index = row.IndexOf(context.Self);
        if (index >= 0 && !IsTooOld(row) && (Current is null || row.Since[index] <= Current.Number))
            Adopt(row);
        else if (Current is not null)
            Leave(row);
    }

    /// <summary>
    /// A newcomer that was left out before it had adopted any view does not end, and its heartbeats go on saying view 0. So it answers with the row:
    /// it can never adopt the view before that one, and <see cref="MayServe"/> need not wait for it.
    /// </summary>
    public Handled OnRowTold(HostId from, HostMessage.Row told)
    {
        OnRow(told.Latest);
        if (Latest is not { } row || row.Number != told.Latest.Number || row.Cluster != told.Latest.Cluster)
            return Handled.Yes;
        if (told.View == 0)
            heartbeats.Of(from).RowKnownOutside = row.Number;
        else if (Current is null && row.Previous.Contains(context.Self))
            context.Send(from, new HostMessage.Row(0, row));
        return Handled.Yes;
    }

    /// <summary>This host can follow such a view once all its hosts are dead, and can never be in it.</summary>
    public bool IsTooOld(View row) => row.Protocol < context.Options.OldestProtocol;

    /// <summary>A row of another journal, which no host of this cluster can have written.</summary>
    private bool IsForeign(View row)
    {
        if (Latest is not { } latest || latest.Cluster == Guid.Empty || row.Cluster == latest.Cluster)
            return false;
        if (!_hasSaidForeign)
            context.Log(MachineOutput.LogLevel.Warning, $"{row} of {row.Proposer} is of cluster {row.Cluster}, this host of {latest.Cluster}: it is ignored");
        _hasSaidForeign = true;
        return true;
    }

    /// <summary>Enough hosts of the row before have gone on from it, and no host that did not can hold a lease any more.</summary>
    public bool MayServe()
    {
        if (Current is not { } view || IsLeftOut || IsRetired)
            return false;
        if (MayServeSince is not null)
            return true;

        var (alive, adopted, isAnyLeft) = (0, 0, false);
        foreach (var host in view.Previous)
        {
            if (heartbeats.IsDead(host))
                continue;
            alive++;
            if (host == context.Self || heartbeats.Of(host).HasGoneOnTo(view.Number))
                adopted++;
            isAnyLeft |= !view.Contains(host);
        }

        if (adopted < ViewRules.AdoptersNeeded(alive))
            return false;
        if (_majorityAt == long.MinValue)
            _majorityAt = context.Now;
        if (!isAnyLeft || EvictedLeases.AreOver(view) || context.Now >= _majorityAt + context.Options.LeaseWithMargin)
            MayServeSince = context.Now;
        return MayServeSince is not null;
    }

    /// <summary>Tells whoever speaks of an older view what the newest row is; not more often than useful.</summary>
    public void TellRow(HostId to)
    {
        if (Latest is not { } row)
            return;
        var peer = heartbeats.Of(to);
        var patience = row.Contains(to) ? context.Options.Heartbeat / 2 : context.Options.Heartbeat * 4;
        if (peer.RowSentAt != long.MinValue && context.Now < peer.RowSentAt + patience)
            return;
        peer.RowSentAt = context.Now;
        context.Send(to, new HostMessage.Row(Number, row));
    }

    /// <summary>
    /// Nothing was heard of it because there was no reason to: the present view brought it and this host together less than the detection
    /// time ago, and on a busy machine the first connection takes a while. Its silence says nothing yet.
    /// </summary>
    public bool IsArriving(HostId host) => _strangers.Contains(host) && context.Now < context.AdoptedAt + context.Options.Detection;

    /// <summary>
    /// A view brought it in not long ago, and its start is not over: its silence is no reason to leave it out
    /// (<see cref="MachineOptions.ArrivalPatience"/>).
    /// </summary>
    public bool IsStarting(HostId host) =>
        _arrivals.TryGetValue(host, out var at) && context.Now < at + context.Options.ArrivalPatience && !heartbeats.IsDead(host)
        && !(host == context.Self ? HasArrived : heartbeats.Of(host).HasArrived);

    private void Adopt(View row)
    {
        foreach (var host in _arrivals.Keys.Where(host => !row.Contains(host)).ToArray())
            _arrivals.Remove(host);
        for (var index = 0; index < row.Hosts.Length; index++)
            if (row.Since[index] == row.Number)
                _arrivals[row.Hosts[index]] = context.Now;
        _strangers = [.. row.Hosts.Where(host => Current?.Contains(host) != true)];
        context.AdoptedAt = context.Now;
        Current = row;
        _majorityAt = long.MinValue;
        MayServeSince = null;
        heartbeats.OnAdopted();
        EvictedLeases.OnAdopted(row);
        context.Log(MachineOutput.LogLevel.Info, $"adopted {row}");
        context.Out(new MachineOutput.Adopted(row));
        foreach (var host in row.Hosts.Union(row.Previous))
            if (host != context.Self && !heartbeats.IsDead(host))
            {
                heartbeats.Of(host).RowSentAt = context.Now;
                context.Send(host, new HostMessage.Row(Number, row));
            }

        Adopted(row);
    }

    private void Leave(View row)
    {
        IsLeftOut = true;
        var reason = $"{row} is without this host, which was in view {Number}";
        if (row.GossipEviction?.Host == context.Self)
            reason += $", because Akka's gossip cannot reach its port at {context.Self.Address}: check the firewalls";
        context.Log(IsRetired ? MachineOutput.LogLevel.Info : MachineOutput.LogLevel.Error, $"{(IsRetired ? "left" : "evicted")}: {reason}");
        LeftOut(reason);
        context.Out(new MachineOutput.Publish(new ReplicaAgentProtocol.LeftOut(row.Number, reason)));
    }

    /// <summary>A new process at an address means that the one before it is over. A host that was left out earlier tells nothing of its successor.</summary>
    private void MarkPredecessorsDead()
    {
        foreach (var host in Mattering.Union(Rivals))
        {
            if (host.Address == context.Self.Address && host.Uid != context.Self.Uid)
                OnKnownDead(host, "this process runs at its address");
            if (context.Options.Predecessors.Contains(host))
                OnKnownDead(host, "it stopped before this host started");
            foreach (var member in Up)
                if (member.Address == host.Address && member.Uid != host.Uid && !_former.Contains(member) && !heartbeats.IsDead(member))
                    OnKnownDead(host, $"{member} runs at its address");
        }
    }

    /// <summary>The row that would follow the newest one.</summary>
    public View NextRow(IReadOnlyList<HostId> hosts) => NextRow(hosts, (Latest?.Number ?? 0) + 1);

    /// <summary>
    /// The same under a later number. This row is the whole migration of a stopped cluster with a protocol that is too old. It raises that
    /// no further than it must, so that the hosts can go back to the last release.
    /// </summary>
    public View NextRow(IReadOnlyList<HostId> hosts, long number)
    {
        var previous = Latest?.Hosts ?? [];
        return new View(
            number,
            [.. hosts],
            [.. hosts.Select(host => Latest?.IndexOf(host) is { } index and >= 0 ? Latest!.Since[index] : number)],
            previous,
            [.. previous.Where(heartbeats.IsDead)],
            context.Self)
        {
            Cluster = Latest is { } before && before.Cluster != Guid.Empty ? before.Cluster : context.NewIdentity(),
            Protocol = Math.Max(Latest?.Protocol ?? context.Options.FirstProtocol, context.Options.OldestProtocol),
            GossipEviction = hosts.Count < GossipEviction?.HostsBefore ? GossipEviction : null,
            RequiredStores = RequiredStores.Next(Latest, hosts, number),
        };
    }
}
