namespace Checkpoint.Cli.Views;

/// <summary>How many hosts there are, of how many there should be: whoever is missing should be.</summary>
/// <param name="There">Hosts of the view that are not missing.</param>
/// <param name="Missing">Null: the host that answers is older than the question.</param>
public readonly record struct HostCount(int There, int? Missing)
{
    public static HostCount Of(SessionProtocol.NodeStatus status, IReadOnlyList<SessionProtocol.MissingRow>? missing) => new(
        status.Nodes.Count(node => node.InView && missing?.Any(host => host.Host == node.Host) != true),
        missing?.Count);

    public override string ToString() => Missing is { } missing ? $"{There} of {There + missing} hosts" : $"{There} hosts";
}
