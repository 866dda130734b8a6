using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Gives each run of a host a release, and plays an operator who asks which hosts are ready and tries to raise the protocol. An old host
/// does not exit when it reads a newer view, so only the others can keep it out.
/// </summary>
public sealed class SimUpgrades(SimWorld world)
{
    private readonly HashSet<HostId> _old = [];
    private int _protocol;

    /// <summary>Requests that were not refused.</summary>
    private int _requests;

    /// <summary>An old host speaks the protocol with which the cluster was founded, and no later one.</summary>
    private HostRelease OldRelease => HostRelease.Implied with { Version = "old", NewestProtocol = world.Profile.FirstProtocol };

    public HostRelease ReleaseOf(HostId host) => _old.Contains(host) ? OldRelease : ReleaseRole.Own;

    public void OnStarted(SimHost host)
    {
        if (!world.Profile.Upgrades)
            return;
        world.Step(host, MachineInput.Arrived.Instance);
        if (world.IsFaulty && world.Random.Chance(0.2))
            _old.Add(host.Id);
        Operate(host);
    }

    public void OnReply(ReplicaAgentProtocol.IReply reply)
    {
        if (reply.Status is not (AisStatus.Ok or AisStatus.Timeout))
            _requests--;
        if (reply.Status == AisStatus.Ok ? _protocol != HostProtocol.Version : _protocol == HostProtocol.Version && _requests == 0)
            world.Checker.Fail("S16", $"an upgrade ended in {reply.Status}, and the protocol is {_protocol}");
    }

    public void OnRow(View row)
    {
        if (row.Protocol < _protocol || (row.Protocol > world.Profile.FirstProtocol && _requests == 0))
            world.Checker.Fail("U1", $"{row} changes the protocol from {_protocol} to {row.Protocol}");
        _protocol = row.Protocol;

        // A real old host cannot read the view before its own, so it would not have proposed one.
        if (_protocol == HostProtocol.Version && row.Hosts is [var founder] && row.Since[0] == row.Number)
            _old.Remove(founder);
        if (row.Hosts.FirstOrDefault(host => !ReleaseOf(host).Speaks(row.Protocol)) is { } old)
            world.Checker.Fail("U2", $"{old} does not speak the protocol of {row}");
    }

    private void Operate(SimHost host) => world.At(world.Random.Between(20, 500) * Millisecond, () => world.Do(host, () =>
    {
        if (_old.Contains(host.Id) && !world.IsFaulty && _protocol == HostProtocol.Version)
        {
            world.Crash(host);
            return;
        }

        CheckReadiness(host);
        if (!_old.Contains(host.Id) && world.IsFaulty && world.Random.Chance(0.3))
        {
            _requests++;
            var deadline = host.ClockAt(world.Time) + (world.Random.Between(1, 300) * Millisecond);
            world.Step(host, new MachineInput.Local(new ReplicaAgentProtocol.RaiseProtocol(0, deadline), this));
        }

        Operate(host);
    }));

    private void CheckReadiness(SimHost asked)
    {
        foreach (var report in asked.Machine.Hosts.Rows.Where(report => report.Readiness == HostReadiness.Ready))
            if (world.Hosts.Find(host => host.Id == report.Host)!.Machine is var machine && machine.Serves.View == asked.Machine.Serves.View
                && machine.Replicas.All.FirstOrDefault(replica => !replica.IsFull) is { } lacking)
                world.Checker.Fail("U3", $"{asked.Id} counts {report.Host} as ready, which lacks {lacking.Name}");
    }
}
