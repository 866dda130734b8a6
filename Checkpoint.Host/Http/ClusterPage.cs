using Checkpoint.Actors;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Http;

/// <summary><c>/cluster</c>: hosts, links and takeovers as one host sees them, for the live page. Nothing in it comes from a user. Times are milliseconds.</summary>
public static class ClusterPage
{
    public static HttpAnswer Answer(NodeServices node, ReplicaAgentProtocol.AgentFigures agent, IReadOnlyList<HostHello> hellos)
    {
        var missing = node.Counters.Missing;
        var addresses = agent.ViewHosts.Append(node.Self).Concat(missing.Select(row => row.Host)).Select(host => host.Address).Distinct().OrderBy(NameOf, StringComparer.Ordinal);
        return HttpAnswer.Json(new
        {
            node.Self.Address,
            node.Self.Uid,
            agent.Serving,
            agent.Hosts.Protocol,
            PossibleProtocol = agent.Hosts.PossibleProtocol(missing.Count),
            Hosts = addresses.Select(address => new
            {
                Address = address,
                Name = NameOf(address),
                Page = HelloOf(address) is { } hello ? PageOrigins.Of(hello) : null,
                Release = ReportOf(address)?.Release?.Version,
                NotReady = ReportOf(address) is { Readiness: not (HostReadiness.Ready or HostReadiness.Unknown) } late ? late.Text : null,
                InView = agent.ViewHosts.Any(host => host.Address == address),
                Linked = agent.Links.Any(link => link.Row.Host.Address == address && !agent.Unheard.Contains(link.Row.Host)
                    && link.Row.Control == (SessionProtocol.LinkEnds.In | SessionProtocol.LinkEnds.Out)),
            }),
            node.Counters.Relays,
            Takeovers = (node.Machine?.Takeovers.Read() ?? []).Select(row => new
            {
                row.View,
                Without = NameOf(row.Without.Address),
                At = row.At / AisTime.NanosecondsPerMillisecond,
                Decided = row.Decided / AisTime.NanosecondsPerMillisecond,
                Served = row.Served / AisTime.NanosecondsPerMillisecond,
            }),
        });

        HostReport? ReportOf(string address) => agent.Hosts.Rows.FirstOrDefault(row => row.Host.Address == address);

        HostHello? HelloOf(string address) => hellos.FirstOrDefault(hello => hello.Sender.Address == address);

        string NameOf(string address) => HelloOf(address)?.NodeName ?? missing.FirstOrDefault(row => row.Host.Address == address)?.NodeName ?? address;
    }
}
