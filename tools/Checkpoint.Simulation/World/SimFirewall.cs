using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>Which hosts a firewall cuts off from Akka's gossip.</summary>
public enum FirewallKind
{
    None,
    One,
    All,

    /// <summary>One host after another, until it has reached all.</summary>
    InTurn,
}

/// <summary>
/// A firewall that drops the gossip of some addresses and lets replication through. A host that starts at such an address cannot join. It
/// begins when the cluster has formed, and ends with the other faults.
/// </summary>
public sealed class SimFirewall(SimWorld world)
{
    private readonly HashSet<int> _blocked = [];
    private readonly HashSet<HostId> _outside = [];
    private bool _hasBegun;

    /// <summary>Only without other faults can a missing host be blamed on the firewall.</summary>
    private bool IsOnlyFault => world.Profile is { Firewall: not FirewallKind.None, IsCalm: true };

    public bool IsMember(SimHost host) => !_outside.Contains(host.Id);

    public bool Separates(SimHost one, SimHost other) => one != other && (_blocked.Contains(one.Slot) || _blocked.Contains(other.Slot));

    public void OnStarted(SimHost host)
    {
        if (_blocked.Contains(host.Slot))
            _outside.Add(host.Id);
    }

    public void OnRow(View row)
    {
        if (IsOnlyFault && _hasBegun && row.Hosts.Length < Math.Max(2, world.Profile.Hosts - 1))
            world.Checker.Fail("L2", $"the firewall has left only {row}");
        if (row.GossipEviction is { } eviction && row.Previous.Contains(eviction.Host) && row.Hosts.Length < 2)
            world.Checker.Fail("L2", $"gossip's verdict has left only {row}");
        if (_hasBegun || world.Profile.Firewall == FirewallKind.None || row.Hosts.Length < world.Profile.Hosts)
            return;
        _hasBegun = true;
        var first = world.Random.Below(world.Profile.Hosts);
        world.At(world.Random.Between(100, 300) * Millisecond, () => Block(first));
    }

    /// <summary>Checks what the firewall has led to, and removes it.</summary>
    public void End()
    {
        if (IsOnlyFault)
            CheckOutcome();
        var wasOn = _blocked.Count > 0;
        _blocked.Clear();
        _outside.Clear();
        if (wasOn)
            world.TellMembership();
    }

    private void CheckOutcome()
    {
        var hosts = world.Profile.Hosts;
        var row = world.Journal.Newest!;
        var expected = world.Profile.Firewall switch
        {
            FirewallKind.One => Math.Max(2, hosts - 1),
            FirewallKind.All => hosts,
            _ => row.Hosts.Length,
        };
        if (row.Hosts.Length != expected)
            world.Checker.Fail("L2", $"a firewall of the kind {world.Profile.Firewall} among {hosts} hosts has left {row}");
    }

    private void Block(int slot)
    {
        if (!world.IsFaulty || !_blocked.Add(slot))
            return;
        if (world.Profile.Firewall == FirewallKind.All)
            _blocked.UnionWith(Enumerable.Range(0, world.Profile.Hosts));
        if (world.Profile.Firewall == FirewallKind.InTurn)
            world.At(world.Random.Between(300, 1500) * Millisecond, () => Block((slot + 1) % world.Profile.Hosts));
        world.TellMembership();
    }
}
