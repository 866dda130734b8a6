using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>When to propose which view: gossip and heartbeats say when, the journal says which one wins.</summary>
internal sealed class ViewProposer(
    MachineContext context, ViewKeeper keeper, Heartbeats heartbeats, GossipVerdicts gossip, ViewJournalGate journal, JournalRepair repair)
{
    private List<HostId> _wanted = [];
    private long _wantedSince;
    private long? _outsideSince;
    private (long Row, long Since) _allDead;
    private long _readAt = long.MinValue;

    /// <summary>Whether a commit or a request of this host waits for that one.</summary>
    public required Func<HostId, bool> WaitsFor { get; init; }

    /// <summary>Whether this host's link to that one is clearly slower than the links between the others.</summary>
    public required Func<HostId, bool> HasWorseLinkTo { get; init; }

    /// <summary>The view has all members and no others, and all of them are heard: until a heartbeat is missing there is nothing to propose, probe or read.</summary>
    public bool IsContent =>
        _wanted.Count == 0 && journal.IsQuiet && !repair.IsNeeded && keeper.HasLease && keeper.MayServe() && keeper.Current is { } view && keeper.Latest!.Number == view.Number
        && keeper.Up.Length == view.Hosts.Length && IsWhole(view) && !keeper.RequiredStores.IsAnyGivenUp(view) && gossip.Evictable is null;

    /// <param name="isFullForAll">This host is full for every checkpoint: only then may it leave out a host that is not known dead.</param>
    /// <param name="isStarted">This host has the START of its view.</param>
    /// <param name="isAllStarted">Every host of the view has its START: only then are newcomers taken in.</param>
    public void Tick(bool isFullForAll, bool isStarted, bool isAllStarted)
    {
        journal.Tick();
        if (keeper.IsLeftOut || keeper.IsRetired)
            return;
        ProbeUnheard();
        ReadWhenLost();
        repair.Tick();
        if (repair.IsNeeded)
            return;
        if (journal.IsBusy || !journal.WasRead)
            return;
        if (IsContent)
            return;
        if (keeper.Current is { } view)
            ProposeNext(view, isFullForAll, isStarted, isAllStarted);
        else
            ProposeFirst();
    }

    private void ProposeNext(View view, bool isFullForAll, bool isStarted, bool isAllStarted)
    {
        if (!keeper.MayServe() || keeper.Latest!.Number != view.Number)
            return;
        if (view.Hosts.Any(host => keeper.IsArriving(host) && !heartbeats.IsBothWays(host) && !heartbeats.IsDead(host)))
        {
            _wanted = [];
            return;
        }

        // This host is full, so the evicted one is never the last full replica.
        if (gossip.Evictable is { } unreachable && isFullForAll && isAllStarted && view.Hosts.All(heartbeats.IsBothWays))
        {
            ProposeWithout(view, unreachable);
            return;
        }

        // Nothing is ordered before a view's START, for which everybody is needed: only after it is there time to wait for somebody.
        List<HostId> next = [.. view.Hosts.Where(host => heartbeats.IsBothWays(host) || (isStarted && keeper.IsStarting(host) && !HoldsUpClients(host)))];
        var survivors = next.Count;
        if (isAllStarted)
            next.AddRange(keeper.Up.Where(host => IsNewcomer(view, host) && ReachesAll(host, next)).Order().ToList());
        if (survivors == view.Hosts.Length && next.Count == survivors && !keeper.RequiredStores.IsAnyGivenUp(view))
        {
            _wanted = [];
            return;
        }

        var alive = view.Hosts.Count(host => !heartbeats.IsDead(host));
        // Who is back from a long silence of its own start hears the others one after the other: it leaves out nobody who may live.
        if (survivors < ViewRules.AdoptersNeeded(alive) || (survivors < alive && (!isFullForAll || keeper.IsStarting(context.Self))))
            return;
        // One of two decides by the journal alone. After a database failover the other one may hold a view that it has yet to write again.
        if (survivors * 2 <= alive && !journal.IsSettled)
            return;
        if (IsDue(next, next.IndexOf(context.Self) * context.Options.ProposeStagger, leavesOut: survivors < alive))
            journal.Append(keeper.NextRow(next));
    }

    private void ProposeWithout(View view, HostId unreachable)
    {
        List<HostId> next = [.. view.Hosts.Remove(unreachable)];
        if (IsDue(next, next.IndexOf(context.Self) * context.Options.ProposeStagger, leavesOut: true))
            journal.Append(keeper.NextRow(next) with { GossipEviction = new(unreachable, view.Hosts.Length) });
    }

    /// <summary>
    /// No row at all, or everybody of the last one is dead: a new life, which knows nothing of the one before. Whether this host is a member of Akka's
    /// cluster does not matter: the host whose row is there forms it (<see cref="JoinAdviser"/>).
    /// </summary>
    private void ProposeFirst()
    {
        if (keeper.Latest is { } row && !IsOver(row))
            return;
        if (keeper.Up.Contains(context.Self))
            _outsideSince = null;
        else if (context.Now < (_outsideSince ??= context.Now) + context.Options.FoundPatience)
            return;
        var rank = keeper.Up.Count(host => host.CompareTo(context.Self) < 0 && heartbeats.IsHeard(host));
        if (IsDue([context.Self], rank * 4 * context.Options.ProposeStagger, leavesOut: false))
            journal.Append(keeper.NextRow([context.Self]));
    }

    /// <summary>
    /// Its hosts are dead, and no lease of the view before it is left. They may have died before they had waited that out, and the next row will not name those
    /// whom they left out. These are too few to renew a lease.
    /// </summary>
    private bool IsOver(View row)
    {
        if (!row.Hosts.All(heartbeats.IsDead))
            return false;
        if (_allDead.Row != row.Number)
            _allDead = (row.Number, context.Now);
        return row.Previous.All(heartbeats.IsDead) || context.Now >= _allDead.Since + context.Options.LeaseWithMargin;
    }

    /// <summary>One that has adopted no view: it holds nothing, even if an earlier row had it and it never heard of that.</summary>
    private bool IsNewcomer(View view, HostId host) =>
        !view.Contains(host) && heartbeats.IsBothWays(host) && heartbeats.Of(host).View == 0 && !heartbeats.Of(host).LacksShard
        && keeper.Releases[host].Speaks(view.Protocol);

    /// <summary>Otherwise one cut link would evict the same host again and again.</summary>
    private bool ReachesAll(HostId joining, List<HostId> staying) =>
        staying.TrueForAll(host => host == context.Self || (Hears(host, joining) && Hears(joining, host)));

    private bool Hears(HostId listener, HostId host) => heartbeats.Known(listener)?.Hears.Contains(host) == true;

    private bool HoldsUpClients(HostId joining)
    {
        var peer = heartbeats.Of(joining);
        var answeredAt = Math.Max(peer.LeaseFrom, context.AdoptedAt);
        return context.Now - answeredAt >= 2 * context.Options.Detection && (peer.AwaitedAt > answeredAt || WaitsFor(joining));
    }

    /// <summary>If a host that stays still hears several that this one misses, the fault is probably here, and they should decide.</summary>
    private bool WouldEvictHealthyHosts() => ToEvict().Count(host => _wanted.Exists(kept => Hears(kept, host))) > 1;

    /// <summary>Of a broken link, the end that also loses packets to a third host must not evict the healthy end.</summary>
    private bool IsWorseEnd() => _wanted.Exists(kept => ToEvict().Any(host => Hears(kept, host)) && HasWorseLinkTo(kept));

    private IEnumerable<HostId> ToEvict() => keeper.Current!.Hosts.Where(host => !_wanted.Contains(host) && !heartbeats.IsDead(host));

    /// <summary>The same wish for so long: hosts further back in the list give those before them the time to write it.</summary>
    /// <param name="leavesOut">
    /// Somebody who may live is to be left out: then everybody who is kept has to be heard after <see cref="MachineOptions.LeaveOutPatience"/>. A host that is itself cut
    /// off, and whose connections ended at different times, would otherwise keep one that it cannot hear either, win the row, and take the majority its view.
    /// </param>
    private bool IsDue(List<HostId> wanted, long patience, bool leavesOut)
    {
        if (!wanted.SequenceEqual(_wanted))
            (_wanted, _wantedSince) = (wanted, context.Now);
        var heardAfter = _wantedSince + context.Options.LeaveOutPatience;
        if (leavesOut && context.Now < heardAfter)
        {
            heartbeats.HurryTo(heardAfter); // The answers may come sooner than their own next heartbeats.
            return false;
        }

        if (leavesOut && MayHaveBeenCutOff())
            patience += context.Options.Detection;
        if (leavesOut && WouldEvictHealthyHosts())
            patience += context.Options.Detection;
        if (leavesOut && IsWorseEnd())
            patience += context.Options.Detection + context.Options.ArrivalPatience; // The other end may take this host for a joining one.
        if (context.Now < _wantedSince + patience || (leavesOut && !wanted.TrueForAll(host => heartbeats.CameSince(host, heardAfter))))
            return false;
        _wanted = [];
        return true;
    }

    /// <summary>
    /// The links of a host that was cut off heal one by one, because each connection retransmits on its own timer. If a link to a host that stays was
    /// interrupted too, the silent host may be healthy. Waiting lets its link heal, or lets a host with steady links decide.
    /// </summary>
    private bool MayHaveBeenCutOff()
    {
        var since = _wantedSince - context.Options.Detection;
        var kept = _wanted.Where(keeper.Current!.Contains);
        return kept.Any(host => heartbeats.WasInterruptedSince(host, since));
    }

    private bool IsWhole(View view)
    {
        foreach (var host in view.Hosts)
            if (!keeper.Up.Contains(host)
                || (host != context.Self && (heartbeats.Known(host) is not { HearsUs: true, IsDoubted: false } peer || !heartbeats.IsHeard(peer))))
                return false;
        return true;
    }

    private void ProbeUnheard()
    {
        foreach (var host in keeper.Rivals.IsEmpty ? keeper.Mattering : [.. keeper.Mattering, .. keeper.Rivals])
        {
            var peer = heartbeats.Of(host);
            if (host == context.Self || peer.IsDead || (heartbeats.IsHeard(peer) && !peer.IsDoubted))
                continue;
            // Several times within the time that a doubt gives: who takes a connection each time is not left out for those that have ended.
            // At first more often: the port of a killed process may close a moment after its connections, and a filter may refuse for a moment only.
            var patience = context.Options.SuspectPatience;
            var pause = !peer.IsDoubted ? 2 * context.Options.Heartbeat : patience / (context.Now < peer.DoubtedAt + patience ? 10 : 2);
            if (peer.ProbedAt != long.MinValue && context.Now < peer.ProbedAt + pause)
                continue;
            peer.ProbedAt = context.Now;
            context.Out(new MachineOutput.Probe(host));
        }
    }

    /// <summary>Nobody tells a host that it was left out: without a lease, or outside, it looks for itself.</summary>
    private void ReadWhenLost()
    {
        if (keeper.HasLease)
        {
            _readAt = long.MinValue;
            return;
        }

        if (_readAt == long.MinValue)
            _readAt = context.Now + context.Options.Lease;
        if (context.Now < _readAt)
            return;
        _readAt = context.Now + (2 * context.Options.Lease);
        journal.WantRead();
    }
}
