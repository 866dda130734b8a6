using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>
/// Knows the hosts of the mirrored cluster: those of the file, and those of the last view that one has named. Only the file says which
/// cluster is meant, because the names in a view may lead to other hosts at the mirror's own site. Thread-safe.
/// </summary>
internal sealed class HostFinder(HostClientOptions options, HostConnector connector, TimeProvider clock)
{
    private const int DeletionsAtOnce = 4096;

    private volatile View _view = new(Guid.Empty, []);

    /// <summary>The address of the last sender, which may still have the snapshots that the mirror has.</summary>
    public string? Sender { get; set; }

    /// <summary>Sentinel sends Redis clients to the first host of the view, so that one comes after the others.</summary>
    public List<string> Candidates => [.. _view.Addresses.Reverse().Concat(options.Hosts).Prepend(Sender).OfType<string>().Distinct()];

    /// <inheritdoc cref="HostSession(HostConnector, string, string, TimeProvider)"/>
    public HostSession Open(string address)
    {
        var session = new HostSession(connector, address, options.Name, clock);
        try
        {
            var isMeant = options.Hosts.Contains(address) || ClusterOf(session) == _view.Cluster;
            return isMeant ? session : throw new IOException("at this site, that name leads to a host of another cluster");
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    /// <summary>Opens a session at the first host that serves, and learns the view from it.</summary>
    /// <exception cref="IOException">There is none; the message has each host's cause.</exception>
    public HostSession OpenAny()
    {
        List<string> causes = [];
        foreach (var address in Candidates)
        {
            HostSession? session = null;
            try
            {
                session = Open(address);
                var hosts = ((NodeHosts)session.Call(new GetNodeHosts())!).Rows;
                var cluster = ClusterOf(session);
                if (cluster == Guid.Empty || hosts.All(host => host.Readiness == HostReadiness.Unknown))
                    throw new IOException("it does not serve");
                _view = new(cluster, [.. hosts.Select(host => host.Host.Address)]);
                return session;
            }
            catch (Exception e) when (HostSession.Ends(e))
            {
                session?.Dispose();
                causes.Add($"{address}: {HostSession.CauseOf(e)}");
            }
        }

        throw new IOException(string.Join("; ", causes));
    }

    /// <summary>Asks one host after another, because each knows only the deletions since its own start.</summary>
    /// <param name="onFailure">Gets the cause if a host cannot be asked.</param>
    /// <returns>Those whose deletion a host has recorded.</returns>
    public List<IncarnationId> FindDeletions(List<IncarnationId> gone, Action<string> onFailure)
    {
        List<IncarnationId> deleted = [];
        foreach (var address in Candidates.TakeWhile(_ => deleted.Count < gone.Count))
        {
            try
            {
                using var session = Open(address);
                foreach (var batch in gone.Except(deleted).ToList().Chunk(DeletionsAtOnce))
                    deleted.AddRange(((KnownDeletions)session.Call(new FindDeletions(batch))!).Checkpoints);
            }
            catch (Exception e) when (HostSession.Ends(e))
            {
                onFailure($"{address}: {HostSession.CauseOf(e)}");
            }
        }

        return deleted;
    }

    private static Guid ClusterOf(HostSession session) => ((NodeMirrors)session.Call(new GetMirrors())!).Cluster;

    private sealed record View(Guid Cluster, IReadOnlyList<string> Addresses);
}
