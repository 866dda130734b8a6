namespace Checkpoint.Cli.Views;

/// <summary>How many hosts there are, of how many there should be: whoever is missing should be.</summary>
/// <param name="There">Hosts of the view that are not missing.</param>
public readonly record struct HostCount(int There, int Missing)
{
    public static HostCount Of(SessionProtocol.NodeStatus status, IReadOnlyList<SessionProtocol.MissingRow> missing) => new(
        status.Nodes.Count(node => node.InView && !missing.Any(host => host.Host == node.Host)),
        missing.Count);

    public override string ToString() => $"{There} of {There + Missing} hosts";
}
