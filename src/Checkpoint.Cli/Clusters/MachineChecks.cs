using System.Net;
using System.Net.Sockets;

namespace Checkpoint.Cli.Clusters;

/// <summary>Checks that a bundle is meant for this machine, and that the machine has what it needs.</summary>
internal sealed class MachineChecks(InstallPlan plan)
{
    private const string NameAdvice = "correct DNS or /etc/hosts";

    private ClusterMachine Machine => plan.Bundle.Machine;

    public async Task RunAsync()
    {
        CheckPrevious();
        if (!plan.IsMirror)
            CheckOwnName(); // Nobody connects to a mirror.
        CheckOtherNames();
        await CheckPackagesAsync();
        await CheckConfigurationAsync();
    }

    private void CheckPrevious()
    {
        if (plan.Previous is not { } previous)
            return;
        if (previous.Cluster.Id != plan.Bundle.Cluster.Id)
            throw InstallPlan.Refusal(
                $"this machine belongs to another cluster, as {previous.Machine.Name}",
                plan.IsMirror ? "MIRROR.md, \"Remove a mirror\", says how to end the mirror that it has"
                    : "use a bundle from that cluster's directory, or follow \"Reuse a machine\" in THREE-MACHINES.md");
        if (previous.Machine.Name != Machine.Name)
            throw InstallPlan.Refusal($"the bundle is for {Machine.Name}, and this is {previous.Machine.Name}", "use this machine's own bundle");
        if (previous.Cluster.Revision > plan.Bundle.Cluster.Revision)
            throw InstallPlan.Refusal(
                $"the bundle has revision {plan.Bundle.Cluster.Revision}, and {previous.Cluster.Revision} is installed",
                "copy the newest bundle. If the cluster's directory is from a backup, see TROUBLESHOOTING.md");
        foreach (var name in ClusterFiles.Tracked)
            CheckKnown(name, previous.Checksums.GetValueOrDefault(name));
    }

    /// <summary>A directory from an older backup reaches any revision after a few renewals, but has never written the newer files.</summary>
    private void CheckKnown(string name, string? installed)
    {
        if (installed is null || plan.Bundle.Cluster.Issued?.Contains(installed) != false || plan.ReadInstalled(name) is null)
            return;
        var repair = name == ClusterFiles.Generated ? "repeat the later changes of machines in that directory" : "copy it to that directory";
        throw InstallPlan.Refusal(
            $"{plan.Folder}/{name} is newer than the bundle's directory, which may be from an older backup",
            $"{repair}, and run 'checkpoint cluster renew' there. To give up this machine's file instead, move it away");
    }

    private void CheckOwnName()
    {
        var addresses = plan.Local.AddressesOf(Machine.Name);
        if (addresses.Count == 0)
            throw InstallPlan.Refusal($"the bundle is for {Machine.Name}, and that name does not resolve", NameAdvice);
        if (!addresses.Any(IsOwn))
            throw InstallPlan.Refusal(
                $"the bundle is for {Machine.Name}, and this machine does not have its address {addresses[0]}",
                $"use this machine's own bundle, or {NameAdvice}");
        if (addresses.All(address => address.AddressFamily == AddressFamily.InterNetworkV6))
            plan.Warnings.Add($"{Machine.Name} has no IPv4 address, so the endpoints of HTTP and Redis must be \"[::]:PORT\" in {ClusterFiles.Settings}, "
                + "and each new file for HAProxy needs ipv6@ for ipv4@");
    }

    private void CheckOtherNames()
    {
        foreach (var other in plan.Bundle.Cluster.Machines.Where(other => other != Machine))
        {
            var addresses = plan.Local.AddressesOf(other.Name);
            if (addresses.Any(IsOwn))
                throw InstallPlan.Refusal($"both {Machine.Name} and {other.Name} resolve to this machine", NameAdvice);
            if (addresses.Count > 0)
                continue;

            // Later, a lost machine may have taken its name with it.
            if (plan.Previous is null && Machine.IsFounder)
                throw InstallPlan.Refusal($"{other.Name} does not resolve", NameAdvice);
            plan.Warnings.Add($"{other.Name} does not resolve");
        }
    }

    /// <summary>Debian maps a machine's own name to 127.0.1.1. The host then listens on all addresses.</summary>
    private bool IsOwn(IPAddress address) => IPAddress.IsLoopback(address) || plan.Local.HasAddress(address);

    private async Task CheckPackagesAsync()
    {
        if (!plan.Exists("/run/systemd/system"))
            throw InstallPlan.Refusal("systemd does not run here", "install the bundle's files as THREE-MACHINES.md, \"With your own tools\", says");
        await RequireUnitAsync(plan.IsMirror ? MirrorSetup.Unit : HostSetup.Unit, "checkpointd");
        if (Machine.HasEtcd)
            await RequireUnitAsync(EtcdSetup.Unit, "etcd-server");
    }

    private async Task RequireUnitAsync(string unit, string package)
    {
        var state = await plan.UnitPropertyAsync(unit, "LoadState");
        if (state != "loaded")
            throw InstallPlan.Refusal($"the unit {unit} is {state}", $"install the package {package}, or unmask its unit");
    }

    private async Task CheckConfigurationAsync()
    {
        var check = await plan.AskHostOfBundleAsync("--check");
        if (check.ExitCode != 0)
            throw InstallPlan.Refusal(
                $"the host refuses the bundle's files: {check.Output.ReplaceLineEndings(" ")}",
                "correct them in the cluster's directory, and run 'checkpoint cluster renew' there");
    }
}
