using Checkpoint.Actors.ClusterMembers;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// The membership log of each host, and the control sessions of member relays. These break and return independently of the sessions of
/// programs, so a program often keeps writing while its relay leaves.
/// </summary>
internal sealed class SimMembers(SimWorld world)
{
    private readonly Dictionary<SimHost, (MemberHistory<object> History, RelaySessions<object> Relays)> _hosts = [];
    private readonly Dictionary<SimHost, long> _checked = [];

    /// <summary>Each change that a host could have reported, with the one before it.</summary>
    private readonly Dictionary<long, (long Before, LoggedMember[] Rows)> _reported = [];
    private readonly HashSet<(ulong Run, long From)> _gone = [];

    public void OnStarted(SimHost host)
    {
        var relays = new RelaySessions<object>
        {
            Admit = session => (session as SimRemoteSession)?.Admit(),
            Refuse = (session, reason) => (session as SimRemoteSession)?.LoseLater(reason),
            End = session => ((SimRemoteSession)session).LoseLater("its relay has left"),
        };
        _hosts[host] = (new(host.Id, relays, (to, message) => world.Transmit(host, to, target => Receive(target, host.Id, message))), relays);
        Tick(host);
    }

    /// <summary>The relay connects to most hosts, and after a while loses them all.</summary>
    public void RunRelay(ulong run)
    {
        if (!world.IsFaulty)
            return;
        var control = new object();
        var hosts = world.Alive.Where(_ => world.Random.Chance(0.8)).ToList();
        foreach (var host in hosts)
            world.Do(host, () => _hosts[host].Relays.AddControl(control, new(run, new($"relay{run}", "", 0))));
        var connected = world.Random.Between(200, 1500) * Millisecond;
        foreach (var host in hosts)
            world.At(connected + (world.Random.Between(0, 50) * Millisecond), () => world.Do(host, () => _hosts[host].Relays.Remove(control)));
        world.At(connected + (world.Random.Between(20, 300) * Millisecond), () => RunRelay(run));
    }

    /// <returns>The change by which that host has the relay as a member.</returns>
    public long? Enter(SimHost host, SimRemoteSession session, ulong run)
    {
        _hosts[host].Relays.AddProgram(session, run);
        return _hosts[host].History.Log.Members.LastOrDefault(member => member.RelayRun == run)?.From;
    }

    public void Leave(SimHost host, SimRemoteSession session) => _hosts[host].Relays.Remove(session);

    public bool IsReportedGone(ulong run, long? from) => from is not null && _gone.Contains((run, from.Value));

    public void CheckAtRest()
    {
        if (!world.RunUntil(() => world.Alive.All(ReportsItsView), 5 * Second))
            world.Checker.Fail("R8", "a host at rest does not report the hosts of its view");
    }

    private bool ReportsItsView(SimHost host)
    {
        var history = _hosts[host].History;
        var members = history.Log.At(history.Committed).Select(member => member.Host).OfType<HostId>();
        return host.Gate.StartedView is { } view && members.ToHashSet().SetEquals(view.Hosts);
    }

    private void Receive(SimHost host, HostId from, HostMessage message)
    {
        if (message is HostMessage.MemberOffer offer)
            _hosts[host].History.OnOffer(offer);
        else
            _hosts[host].History.OnReport(from, (HostMessage.MemberReport)message);
        Proceed(host);
    }

    private void Tick(SimHost host)
    {
        if (host.Runs)
            Proceed(host);
        if (host.IsAlive)
            world.At(20 * Millisecond, () => Tick(host));
    }

    private void Proceed(SimHost host)
    {
        var history = _hosts[host].History;
        if (host.Gate.StartedView is { } view)
        {
            history.OnAdopted(view);
            foreach (var unknown in history.UnknownHosts.ToList())
                history.OnIntroduced(unknown, new(unknown.Address, "", 0));
            history.OnServing(view.Number);
        }

        history.Proceed(host.Gate.ServingView is not null, host.ClockAt(world.Time));
        if (_checked.GetValueOrDefault(host) != history.Committed)
            Check(history.Log, history.Committed);
        _checked[host] = history.Committed;
    }

    private void Check(MemberLog log, long committed)
    {
        var before = 0L;
        foreach (var number in log.Numbers.TakeWhile(number => number <= committed))
        {
            LoggedMember[] rows = [.. log.At(number).Select(member => member with { Until = 0 })];
            _reported.TryAdd(number, (before, rows));
            if (_reported[number].Before != before || !_reported[number].Rows.SequenceEqual(rows))
                world.Checker.Fail("R8", $"two hosts disagree on change {number}, or on the one before it");
            if (before > 0 && _reported.Any(other => other.Value.Before == before && other.Key != number))
                world.Checker.Fail("R8", $"two different changes follow change {before}");
            before = number;
        }

        _gone.UnionWith(log.Members.Where(member => member.Host is null && member.Until <= committed).Select(member => (member.RelayRun, member.From)));
    }
}
