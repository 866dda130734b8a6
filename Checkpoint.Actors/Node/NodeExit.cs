namespace Checkpoint.Actors.Node;

/// <summary>Why a node can no longer serve. The process is to end.</summary>
/// <param name="Reason">What an operator reads.</param>
public abstract record NodeExit(string Reason)
{
    /// <summary>A view left this host out. It has begun to leave the cluster by itself; what it held is elsewhere.</summary>
    public sealed record LeftOut(long ViewNumber, string Reason) : NodeExit(Reason);

    /// <summary>
    /// The other hosts have removed this one from the cluster, and no view's word of it has come (yet): it was taken for unreachable, or had no view.
    /// </summary>
    public sealed record Removed() : NodeExit("the other hosts have removed this one from the cluster");

    /// <summary>Hosts of an older release have started a view since this host checked the journal.</summary>
    internal sealed record OlderCluster(int Protocol) : NodeExit($"other hosts run a cluster of host protocol {Protocol}");

    /// <summary>An actor that the host cannot work without stopped: a broken invariant, or the Replicator.</summary>
    public sealed record PartFailed(string Part) : NodeExit($"{Part} stopped");
}
