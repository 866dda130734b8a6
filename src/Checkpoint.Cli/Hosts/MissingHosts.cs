namespace Checkpoint.Cli.Hosts;

/// <summary>What <c>status</c> and <c>doctor</c> advise for hosts that are missing from a cluster that serves.</summary>
internal static class MissingHosts
{
    /// <summary>Machines that a repair has left out must stay off, because their members of etcd would form a second cluster.</summary>
    public static string AdviceFor(params IReadOnlyList<string> names) =>
        $"start {string.Join(" and ", names)} again, unless you have given the machine up. In that case leave it off, "
        + $"and use 'checkpoint cluster replace' or 'checkpoint drain {names[0]}'";
}
