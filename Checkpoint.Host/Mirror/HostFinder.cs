using Checkpoint.Host.Relay;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Knows the hosts of the mirrored cluster: those of the file, and those of the last view that one has named. Thread-safe.</summary>
internal sealed class HostFinder(RelayOptions options, HostConnector connector, TimeProvider clock)
{
    private volatile IReadOnlyList<string> _view = [];

    /// <summary>The address of the last sender, which may still have the snapshots that the mirror has.</summary>
    public string? Sender { get; set; }

    /// <summary>Sentinel sends Redis clients to the first host of the view, so that one comes after the others.</summary>
    public List<string> Candidates => [.. _view.Reverse().Concat(options.Hosts).Prepend(Sender).OfType<string>().Distinct()];

    /// <inheritdoc cref="HostSession(HostConnector, string, string, TimeProvider)"/>
    public HostSession Open(string address) => new(connector, address, options.Name, clock);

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
                if (hosts.All(host => host.Readiness == HostReadiness.Unknown))
                    throw new IOException("it does not serve");
                _view = [.. hosts.Select(host => host.Host.Address)];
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
}
