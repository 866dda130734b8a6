namespace Checkpoint.Cli.Hosts;

/// <summary>What <c>status</c> and <c>doctor</c> advise for hosts that are missing from a cluster that serves.</summary>
internal static class MissingHosts
{
    /// <summary>Machines that a repair has left out must stay off, because their members of etcd would form a second cluster.</summary>
    public static string AdviceFor(params IReadOnlyList<string> names)
    {
        var drain = names is [var name] ? $"'checkpoint drain {name}'" : "'checkpoint drain' with the name of its host";
        return $"start {string.Join(" and ", names)} again, but no machine that you have given up. "
            + $"Leave such a machine off, and use 'checkpoint cluster replace' or {drain}";
    }
}
