using Checkpoint.Protocol;

namespace Checkpoint.Cli.Clusters;

/// <summary>Plans the files of a machine's host, and its start.</summary>
/// <param name="tool">The path of this program.</param>
/// <param name="allowsMissing">The host is restarted even if only one other host holds everything.</param>
internal sealed class HostSetup(InstallPlan plan, string tool, bool allowsMissing)
{
    public const string Unit = "checkpointd";

    private const string Store = "/var/lib/checkpoint/store";

    private bool _isNew;
    private bool _needsRestart;
    private bool _replacesSettings;

    /// <summary>The operator has disabled the unit, as after a drain or for Pacemaker, so the host is not started.</summary>
    public bool IsDisabled { get; private set; }

    public async Task AddFilesAsync()
    {
        var settings = plan.ReadInstalled(ClusterFiles.Settings);
        var isPackaged = settings is not null && ClusterFiles.IsPackaged(settings);
        var isRunning = await plan.StateOfAsync(Unit) is not ("inactive" or "failed");
        if (plan.Previous is null && !isPackaged && (settings is not null || isRunning))
            throw InstallPlan.Refusal(
                $"{ClusterFiles.Folder}/{ClusterFiles.Settings} is not the package's, so this machine may belong to another cluster",
                "if nothing needs its host any more, stop it and move that file away. Its store will be kept");

        _isNew = isPackaged || (settings is null && plan.Previous is not { IsInstalled: true });
        if (_isNew)
            EndSingleHost(isRunning);
        foreach (var name in plan.Bundle.HostFiles)
            AddFile(name);
    }

    public async Task AddStartAsync()
    {
        var isFirst = _isNew || plan.Previous is not { IsInstalled: true };
        var state = _isNew ? "inactive" : await plan.StateOfAsync(Unit);
        IsDisabled = !isFirst && state != "active" && await plan.UnitPropertyAsync(Unit, "UnitFileState") == "disabled";
        if (IsDisabled)
            return;
        if (isFirst)
            plan.AddCommand("systemctl", "enable", Unit);
        if (state == "active" && !_needsRestart)
        {
            plan.AddCommand("systemctl", "reload", Unit);
            return;
        }

        if (state == "active" && _replacesSettings)
            await RequireSameSharedSettingsAsync();
        if (state == "active")
            await RequireWholeClusterAsync();
        if (_needsRestart && !_isNew)
            plan.AddCommand("systemctl", "stop", Unit);
        if (await plan.StateOfAsync(Unit) == "failed")
            plan.AddCommand("systemctl", "reset-failed", Unit);
        plan.AddCommand("systemctl", "start", "--no-block", Unit);
    }

    private void EndSingleHost(bool isRunning)
    {
        List<int> ports = [ClusterFiles.LinkPort, ClusterFiles.GatewayPort];
        if (!isRunning)
            ports.AddRange(ClusterFiles.RemotingPort, ClusterFiles.HttpPort);
        if (plan.Bundle.Files.ContainsKey(ClusterFiles.Users))
            ports.Add(plan.Bundle.Cluster.RedisPort);
        plan.RequireFreePorts(ports);

        plan.AddCommand("systemctl", "stop", Unit);
        var kept = $"{Store}.single";
        for (var number = 2; plan.Exists(kept); number++)
            kept = $"{Store}.single-{number}";
        if (isRunning || plan.Exists(Store))
            plan.Steps.Add(($"keep the single host's store as {kept}", () => RenameStoreAsync(kept)));
    }

    private Task RenameStoreAsync(string kept)
    {
        // A host that was still starting may have made none.
        if (plan.Exists(Store))
            Directory.Move(plan.Local.Root + Store, plan.Local.Root + kept);
        return Task.CompletedTask;
    }

    private void AddFile(string name)
    {
        var path = $"{ClusterFiles.Folder}/{name}";
        var text = plan.Bundle.Files[name];
        var present = plan.Read(path);
        var isOperators = name == ClusterFiles.Users || (name == ClusterFiles.Settings && !_isNew);
        var isEdited = present is not null && Bundle.ChecksumOf(present) != plan.Previous?.Checksums.GetValueOrDefault(name);
        if (isOperators && isEdited && present != text)
        {
            // A success would make the operator believe that the bundle's change applies, such as the removal of a user.
            if (plan.Changes(name))
                throw InstallPlan.Refusal(
                    $"{path} was changed on this machine, and the bundle has a new one",
                    "make that change in the cluster's directory and renew, or drop it; then move the file away, and install again");
            plan.Warnings.Add($"{path} was changed on this machine, so it stays. To get the bundle's, move it away and repeat this command");
            return;
        }

        if (present != text)
            plan.AddFile(path, text, isSecret: name == plan.Bundle.KeyName || name == ClusterFiles.Users);
        _replacesSettings |= name == ClusterFiles.Settings && present != text;
        if (name is ClusterFiles.Generated or ClusterFiles.Settings)
            _needsRestart |= plan.Changes(name) || present != text;

        // A reload would keep the open connections of the certificates that the last step of a replacement locks out.
        if (name == ClusterFiles.Authority && plan.Bundle.Cluster.TrustedAuthorities().Count() == 1)
            _needsRestart |= plan.Changes(name);
    }

    private async Task RequireSameSharedSettingsAsync()
    {
        const string Option = "--shared-settings";
        var installed = await plan.Local.RunAsync(InstallPlan.HostProgram, "--config", $"{ClusterFiles.Folder}/{ClusterFiles.Settings}", Option);
        if (installed.ExitCode != 0)
            throw InstallPlan.Refusal(
                "the running host's settings are gone or cannot be read, so the new ones cannot be compared with those that all hosts must share",
                $"check that they are those of the other machines, which '{InstallPlan.HostProgram} --config FILE {Option}' prints. "
                + $"When 'checkpoint status --expect {ClusterPlan.MachinesMin}' succeeds, run 'systemctl stop {Unit}', and repeat this command");

        var wanted = await plan.AskHostOfBundleAsync(Option);
        if (wanted.Output.Split('\n').Except(installed.Output.Split('\n')).ToList() is [_, ..] changed)
            throw InstallPlan.Refusal(
                $"with {string.Join(" and ", changed)} this host could not rejoin the running ones",
                $"take the change back; or make an export, run 'systemctl stop {Unit}' on all machines, and then install all bundles at once");
    }

    /// <summary>A bundle is the remedy for the ignored alarms, and a restart of the host leaves etcd running.</summary>
    private async Task RequireWholeClusterAsync()
    {
        string[] ignored = [Alarm.UsersDiffer, Alarm.JournalDegraded, Alarm.CertificateExpired];
        string[] expected = allowsMissing ? ["--expect", "2", "--ignore", "missing"] : ["--expect", $"{ClusterPlan.MachinesMin}"];
        var status = await plan.Local.RunAsync(
            [tool, "status", .. expected, .. ignored.Select(kind => $"--ignore={kind}"), "--socket", "/run/checkpoint/checkpoint.sock"]);
        if (status.ExitCode != 0)
            throw new CliFailure(
                ExitCode.HostsMissing,
                "the bundle needs a restart of this host, and the cluster cannot spare it now; nothing was changed",
                $"'checkpoint status {string.Join(' ', expected)}' says why"
                + (allowsMissing ? "" : ". If a missing host needs these settings to return, add --allow-missing: one host may then serve alone"));
    }
}
