namespace Checkpoint.Cli.Clusters;

/// <summary>Plans the files of a machine's mirror, and its start. It leaves the machine's host alone.</summary>
/// <param name="tool">The path of this program.</param>
internal sealed class MirrorSetup(InstallPlan plan, string tool)
{
    public const string Unit = "checkpoint-mirror";
    public const string Folder = "/etc/checkpoint-mirror";
    public const string SettingsPath = $"{Folder}/{ClusterFiles.Settings}";
    public const string Socket = "/run/checkpoint-mirror/socket";
    public const int SenderPort = 4714;

    private const int HttpPort = 4715;

    public static string ConfigurationOf(ClusterPlan plan, ClusterMachine machine) => $$"""
        # 'checkpoint cluster install' replaces this file. Your own settings belong in {{ClusterFiles.Settings}}.
        checkpoint {
          node-name = "{{machine.Node}}"
          mirror.hosts = {{ClusterFiles.ListOf(plan.Machines.Select(host => host.Name))}}
          data-directory = "/var/lib/checkpoint-mirror"
          log.file = ""
          gateway.socket = "{{Socket}}"
          http.endpoint = "0.0.0.0:{{HttpPort}}"
          tls {
            enabled = on
            certificate = "{{Folder}}/{{machine.Name}}.pem"
            key = "{{Folder}}/{{machine.Name}}.key"
            authority = "{{Folder}}/{{ClusterFiles.Authority}}"
          }
        }

        """;

    public async Task AddAsync()
    {
        if (plan.Previous is null && plan.Exists(SettingsPath))
            throw InstallPlan.Refusal($"{SettingsPath} is from no bundle", "stop that mirror, and move the file away");
        if (plan.Previous is null)
            plan.RequireFreePorts([HttpPort]);
        foreach (var name in plan.Bundle.HostFiles)
        {
            var present = plan.ReadInstalled(name);
            if (present != plan.Bundle.Files[name] && (present is null || name != ClusterFiles.Settings))
                plan.AddFile($"{Folder}/{name}", plan.Bundle.Files[name], isSecret: name == plan.Bundle.KeyName);
        }

        plan.AddCommand("systemctl", "enable", Unit);
        var state = await plan.StateOfAsync(Unit);
        if (state == "failed")
            plan.AddCommand("systemctl", "reset-failed", Unit);
        if (state is not ("inactive" or "failed"))
            plan.AddCommand("systemctl", "stop", Unit);
        plan.AddCommand("systemctl", "start", "--no-block", Unit);
    }

    /// <summary>It waits for a join, which proves the ports and the certificates. The first copy may take much longer.</summary>
    /// <returns>The outcome, for the operator.</returns>
    public async Task<string> WaitAsync(TimeSpan timeout)
    {
        await plan.WaitForUnitAsync(Unit, HasJoinedAsync, timeout);
        return $"{plan.Bundle.Machine.Node} is installed, and has joined a host. 'checkpoint mirror status' shows its copy.";
    }

    private async Task<bool> HasJoinedAsync()
    {
        var status = await plan.Local.RunAsync(tool, "mirror", "status", "--json");
        return HasState("following") || HasState("copying");

        bool HasState(string state) => status.Output.Contains($"\"state\": \"{state}\"", StringComparison.Ordinal);
    }
}
