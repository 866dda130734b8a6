using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// Gives each run of a host a release, and plays an operator who asks which hosts are ready and tries to raise the protocol. Most hosts
/// speak the last two protocols, and some only one of them. An old host does not exit when it reads a newer view, so only the others can
/// keep it out.
/// </summary>
public sealed class SimUpgrades(SimWorld world)
{
    /// <summary>The protocol with which the cluster is founded.</summary>
    public const int Earlier = HostProtocol.Version - 1;

    private static readonly HostRelease Old = new("old", Earlier, Earlier);
    private static readonly HostRelease Both = new("both", Earlier, HostProtocol.Version);

    private readonly HashSet<HostId> _old = [];

    /// <summary>These speak only the newest protocol. They report both, because an old host may ignore what they report.</summary>
    private readonly HashSet<HostId> _new = [];
    private int _protocol;

    /// <summary>Requests that were not refused.</summary>
    private int _requests;

    /// <summary>A host that speaks only the newest protocol has raised the cluster while it was stopped.</summary>
    public bool WasMigrated { get; private set; }

    /// <summary>How many hosts have found a running cluster whose protocol they do not speak.</summary>
    public int Refusals { get; private set; }

    public HostRelease ReleaseOf(HostId host) => _old.Contains(host) ? Old : Both;

    public int DrawOldestProtocol(HostId host)
    {
        if (!world.Profile.Upgrades || !world.IsFaulty || _protocol == 0 || !world.Random.Chance(0.3))
            return HostProtocol.Oldest;
        _new.Add(host);
        return HostProtocol.Version;
    }

    public void OnStarted(SimHost host)
    {
        if (!world.Profile.Upgrades)
            return;
        world.Step(host, MachineInput.Arrived.Instance);
        if (world.IsFaulty && !_new.Contains(host.Id) && world.Random.Chance(0.2))
            _old.Add(host.Id);
        Operate(host);
    }

    public void OnOutput(SimHost host, MachineOutput output)
    {
        if (!_new.Contains(host.Id))
            return;
        if (output is MachineOutput.Adopted { View.Protocol: Earlier } adopted)
            world.Checker.Fail("U2", $"{host.Id} has adopted {adopted.View}, whose protocol it does not speak");
        if (output is not MachineOutput.Publish { Event: OlderClusterRuns })
            return;
        Refusals++;
        world.At(world.Random.Between(5, 500) * Millisecond, () => world.Do(host, () => world.Crash(host)));
    }

    public void OnReply(ReplicaAgentProtocol.IReply reply)
    {
        if (reply.Status is not (AisStatus.Ok or AisStatus.Timeout))
            _requests--;
        if (reply.Status == AisStatus.Ok ? _protocol != HostProtocol.Version : _protocol == HostProtocol.Version && !MayBeRaised)
            world.Checker.Fail("S16", $"an upgrade ended in {reply.Status}, and the protocol is {_protocol}");
    }

    public void OnRow(View row)
    {
        var hasStopped = row.Previous.All(previous => !world.Alive.Any(host => host.Id == previous));
        WasMigrated |= _protocol == Earlier && hasStopped && _new.Contains(row.Proposer);
        if (_new.Contains(row.Proposer) && row.Protocol == Earlier)
            world.Checker.Fail("U2", $"{row.Proposer} has proposed {row}, whose protocol it does not speak");
        if (row.Protocol < _protocol || (row.Protocol > world.Profile.FirstProtocol && !MayBeRaised))
            world.Checker.Fail("U1", $"{row} changes the protocol from {_protocol} to {row.Protocol}");
        _protocol = row.Protocol;

        // A real old host cannot read the view before its own, so it would not have proposed one.
        if (_protocol == HostProtocol.Version && row.Hosts is [var founder] && row.Since[0] == row.Number)
            _old.Remove(founder);
        if (row.Hosts.FirstOrDefault(host => !ReleaseOf(host).Speaks(row.Protocol)) is { } old)
            world.Checker.Fail("U2", $"{old} does not speak the protocol of {row}");
    }

    private bool MayBeRaised => _requests > 0 || WasMigrated;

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
