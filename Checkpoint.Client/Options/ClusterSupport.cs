using System.Diagnostics.CodeAnalysis;

namespace Checkpoint.Client.Connection;

/// <summary>
/// Whether hosts can be found through the cluster. That takes Akka.NET, which makes its parts by reflection: a program that is trimmed, or compiled ahead of time, has none of
/// it (<c>Checkpoint.Client.targets</c>), and the trimmer then leaves out all that only <see cref="ClusterWay"/> needs.
/// </summary>
internal static class ClusterSupport
{
    private const string Switch = "Checkpoint.Client.IsClusterSupported";

    [FeatureSwitchDefinition(Switch)]
    public static bool IsThere => !AppContext.TryGetSwitch(Switch, out var isThere) || isThere;
}
