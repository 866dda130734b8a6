using System.Net;
using System.Text.Json.Serialization;

namespace Checkpoint.Cli.Clusters;

/// <param name="Name">Its DNS name or IPv4 address.</param>
/// <param name="Node">The name of its host, and of its member of etcd.</param>
/// <param name="IsFounder">It was named when the cluster was created. Any other machine must find etcd running.</param>
internal sealed record ClusterMachine(string Name, string Node, bool HasEtcd, bool IsFounder)
{
    public static string PeerUrlOf(string name) => $"https://{name}:{ClusterFiles.EtcdPeerPort}";

    public static string ClientUrlOf(string name) => $"https://{name}:{ClusterFiles.EtcdClientPort}";
}

/// <summary>What a cluster consists of. Pure. A change that is not possible throws <see cref="CliFailure"/>.</summary>
/// <param name="Revision">Rises whenever the bundles are written.</param>
/// <param name="Retired">The names of former machines, whose members a joining machine removes from etcd.</param>
/// <param name="AuthoritySteps">The steps that were taken to replace the authority; a replacement has three.</param>
internal sealed record ClusterPlan(
    Guid Id, int Revision, IReadOnlyList<ClusterMachine> Machines, IReadOnlyList<string> Retired, int RedisPort, bool HasProxy, int AuthoritySteps)
{
    public const int MachinesMin = 3;

    /// <summary>A host accepts no more endpoints of etcd.</summary>
    private const int MachinesMax = 9;

    private const int CounterMax = 1_000_000_000;

    /// <summary>The checksums of all <see cref="ClusterFiles.Tracked"/> files that the directory has written. Release 0.7 kept none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Issued { get; init; }

    /// <summary>The machines at other sites that run a mirror of this cluster; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ClusterMachine>? Mirrors { get; init; }

    public static ClusterPlan Of(Guid id, IReadOnlyList<string> names, int redisPort, bool hasProxy)
    {
        if (names.Count < MachinesMin)
            throw new CliFailure(ExitCode.Usage, $"name at least {MachinesMin} machines, because etcd needs a majority after the loss of one");

        // An even number of members survives no more failures than one member fewer.
        var members = names.Count >= 5 ? 5 : 3;
        var plan = new ClusterPlan(id, Revision: 0, [], [], redisPort, hasProxy, AuthoritySteps: 0);
        foreach (var (index, name) in names.Index())
            plan = plan.Add(name, hasEtcd: index < members, isFounder: true);
        return plan;
    }

    /// <summary>Checks a plan that was read from a file. Its names become those of files, and go into settings and certificates.</summary>
    /// <returns>Null if the commands can have made it.</returns>
    public string? FindFault()
    {
        var machines = WithMirrors();
        if (machines.Any(machine => machine is null) || Retired.Concat(Issued ?? []).Any(text => text is null))
            return "a list has a null";
        if (machines.FirstOrDefault(machine => !HostNames.IsHostName(machine.Name) || !HostNames.IsNodeName(machine.Node)) is { } wrong)
            return $"'{wrong.Name}' and '{wrong.Node}' cannot name a machine and its node";
        if (machines.Any(one => machines.Count(other => other.Name == one.Name || other.Node == one.Node) > 1))
            return "two machines have the same name";
        if (EtcdMachines().Count == 0 || Machines.Count > MachinesMax)
            return $"it must have machines with etcd, and at most {MachinesMax} machines";
        if (RedisPort is < 1 or > IPEndPoint.MaxPort)
            return $"redisPort must be from 1 to {IPEndPoint.MaxPort}";
        return Revision is < 0 or > CounterMax || AuthoritySteps is < 0 or > CounterMax
            ? $"revision and authoritySteps must be from 0 to {CounterMax}"
            : null;
    }

    public IReadOnlyList<ClusterMachine> WithMirrors() => [.. Machines, .. Mirrors ?? []];

    public bool IsMirror(ClusterMachine machine) => Mirrors?.Contains(machine) == true;

    public IReadOnlyList<ClusterMachine> EtcdMachines() => [.. Machines.Where(machine => machine.HasEtcd)];

    /// <summary>Authorities are numbered from 1. A new one issues from the second step on.</summary>
    public int IssuingAuthority() => 1 + ((AuthoritySteps + 1) / 3);

    /// <summary>The first step adds the new authority, and the third removes the old one.</summary>
    public IEnumerable<int> TrustedAuthorities() => Enumerable.Range(1 + (AuthoritySteps / 3), AuthoritySteps % 3 == 0 ? 1 : 2);

    public ClusterMachine Find(string name) =>
        WithMirrors().FirstOrDefault(machine => IsSame(machine.Name, name) || IsSame(machine.Node, name))
        ?? throw new CliFailure(ExitCode.Usage, $"the cluster has no machine {name}, only {string.Join(", ", Machines.Select(one => one.Name))}");

    /// <summary>The new machine becomes the last of the list.</summary>
    public ClusterPlan Add(string name, bool hasEtcd, bool isFounder = false)
    {
        var added = NewMachine(name) with { HasEtcd = hasEtcd, IsFounder = isFounder };
        if (Machines.Count == MachinesMax)
            throw new CliFailure(ExitCode.Usage, $"these commands set up at most {MachinesMax} machines", "further machines can run a relay");
        return this with { Machines = [.. Machines, added], Retired = [.. Retired.Except([added.Name])] };
    }

    public ClusterPlan AddMirror(string name) => (Mirrors?.Count ?? 0) < Machines.Count
        ? this with { Mirrors = [.. Mirrors ?? [], NewMachine(name)] }
        : throw new CliFailure(ExitCode.Usage, "each host sends to one mirror, so there would be no sender for this one");

    /// <param name="successor">Null if it has the name of the lost machine.</param>
    public ClusterPlan Replace(ClusterMachine lost, string? successor) => successor is null || IsSame(successor, lost.Name)
        ? this with { Machines = [.. Machines.Select(machine => machine == lost ? lost with { IsFounder = false } : machine)] }
        : Succeed(lost, successor);

    public ClusterPlan FoundAgain() => this with { Machines = [.. Machines.Select(machine => machine with { IsFounder = true })] };

    public ClusterPlan Remove(ClusterMachine machine)
    {
        if (IsMirror(machine))
            return this with { Mirrors = Mirrors!.Count == 1 ? null : [.. Mirrors.Except([machine])], Retired = [.. Retired.Union([machine.Name])] };
        var smaller = Without(machine);
        return smaller.EtcdMachines().Count >= MachinesMin
            ? smaller
            : throw new CliFailure(ExitCode.Usage, $"etcd would have fewer than {MachinesMin} members", "use 'checkpoint cluster replace'");
    }

    /// <param name="step">1 to 3. The last step and the one before it may be repeated, for a machine that has missed them.</param>
    public ClusterPlan TakeAuthorityStep(int step)
    {
        var last = AuthoritySteps == 0 ? 0 : 1 + ((AuthoritySteps - 1) % 3);
        var next = 1 + (last % 3);
        if (step == next)
            return this with { AuthoritySteps = AuthoritySteps + 1 };
        if (step > 0 && (step == last || step == last - 1))
            return this with { AuthoritySteps = AuthoritySteps - (last - step) };
        throw new CliFailure(ExitCode.Usage, $"the next step of replacing the authority is {next}, not {step}");
    }

    /// <summary>Takes all steps that are left until another authority issues, and is the only one that is trusted.</summary>
    public ClusterPlan WithNewAuthority() => this with { AuthoritySteps = 3 * IssuingAuthority() };

    private static bool IsSame(string one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);

    private ClusterMachine NewMachine(string name)
    {
        name = name.ToLowerInvariant();
        if (!HostNames.IsHostName(name) || !HostNames.IsNodeName(name) || name is "authority" or "localhost")
            throw new CliFailure(ExitCode.Usage, $"'{name}' cannot name a machine: use a DNS name of up to 64 characters, or an IPv4 address");
        if (WithMirrors().Any(machine => machine.Name == name || machine.Node == name))
            throw new CliFailure(ExitCode.Usage, $"the cluster would have {name} twice");

        var label = name.Split('.')[0];
        var isLabelTaken = WithMirrors().Any(machine => machine.Node == label) || Retired.Any(old => old != name && old.Split('.')[0] == label);
        var node = isLabelTaken || IPAddress.TryParse(name, out _) ? name : label;
        return new(name, node, HasEtcd: false, IsFounder: false);
    }

    private ClusterPlan Succeed(ClusterMachine lost, string successor) =>
        IsMirror(lost) ? Remove(lost).AddMirror(successor) : Without(lost).Add(successor, lost.HasEtcd);

    private ClusterPlan Without(ClusterMachine machine) => this with { Machines = [.. Machines.Except([machine])], Retired = [.. Retired, machine.Name] };
}
