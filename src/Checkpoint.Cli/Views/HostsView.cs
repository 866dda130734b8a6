using Checkpoint.Cli.Output;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Views;

/// <summary>The part of <c>status</c> about the cluster's protocol, and the release and readiness of its hosts.</summary>
public sealed class HostsView(NodeStatus status, NodeHosts hosts, int missing)
{
    private const int CommitDigits = 8;

    /// <summary>Null while the host has no view.</summary>
    public int? Protocol => hosts.Protocol > 0 ? hosts.Protocol : null;

    public int? PossibleProtocol => Protocol is null ? null : hosts.PossibleProtocol(missing);

    public int Ready => status.Nodes.Count(node => ReportOf(node).Readiness == HostReadiness.Ready);

    /// <summary>How many hosts are not ready, but have no known content left to copy.</summary>
    public int Settling => hosts.Rows.Count(row =>
        row is { Readiness: HostReadiness.Saving or HostReadiness.Unknown or HostReadiness.CatchingUp, CheckpointsLeft: 0 });

    /// <summary>The hosts of the view that are not known to hold everything, each with the reason.</summary>
    public IEnumerable<string> NotReady => status.Nodes
        .Where(node => node.InView && ReportOf(node).Readiness != HostReadiness.Ready)
        .Select(node => $"{node.NodeName} ({ReportOf(node).Text})");

    public HostReport ReportOf(NodeRow node) =>
        hosts.Rows.FirstOrDefault(row => row.Host == node.Host) ?? new(node.Host, null, HostReadiness.Unknown);

    public string ReleaseOf(NodeRow node) => ReportOf(node).Release?.Version.Split('+', 2) switch
    {
        [var version, var commit] => $"{version}+{commit[..Math.Min(commit.Length, CommitDigits)]}",
        [var version] => version,
        _ => "-",
    };

    public void WriteText(TextWriter to, Style style)
    {
        if (Protocol is null)
            return;
        to.WriteLine($"protocol {hosts.Protocol}{UpgradeText(hosts)}");
        foreach (var host in status.Serving ? NotReady : [])
            to.WriteLine($"{style.Bad("not ready")} {host}");
    }

    private string UpgradeText(NodeHosts known)
    {
        if (known.PossibleProtocol(missing) is var possible && possible > known.Protocol)
            return $"; 'checkpoint upgrade' can raise it to {possible}";
        if (known.Rows.Max(row => row.Release?.NewestProtocol) is not { } newest || newest == known.Protocol)
            return "";
        var older = status.Nodes.Where(node => ReportOf(node).Release?.NewestProtocol < newest).Select(node => node.NodeName).ToList();
        return $"; it can rise to {newest} {(older.Count > 0 ? $"after the upgrade of {string.Join(", ", older)}" : "when all hosts are back")}";
    }
}
