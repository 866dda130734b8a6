using Akka.Actor;
using Akka.Cluster;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Probes;
using Checkpoint.Actors.Views;
using Checkpoint.Host.Configuration;
using Checkpoint.Protocol;
using Checkpoint.Transport;

namespace Checkpoint.Host.Lifecycle;

/// <summary>What a starting host asks the hosts of the journal's newest view, which need not be among its seeds.</summary>
internal sealed class JoinChecks(ActorSystem system, HostConfiguration configuration, View? newest, TimeProvider clock)
{
    /// <summary>The upgrade needs <c>--force</c>, because this host is missing from the cluster.</summary>
    public const string OlderClusterAdvice = "If all other hosts run 0.10, run 'checkpoint upgrade --force' there. "
        + "Otherwise stop all hosts, and install this release on each. "
        + "Only saved checkpoints survive that stop, so first run 'checkpoint export' with the command line of those hosts. "
        + "To avoid a stop, install 0.10 on this machine, and then on the others: see docs/UPGRADING.md";

    private static readonly TimeSpan ProbeInterval = TimeSpan.FromMilliseconds(250);

    private readonly Address _self = Cluster.Get(system).SelfAddress;

    private IEnumerable<HostId> Others => newest?.Hosts.Where(host => host.Address != HostIds.Of(_self)) ?? [];

    /// <summary>Hosts are configured alike, so only one whose limit was lowered can be smaller than the others.</summary>
    private bool IsSmall => configuration.Node.Machine.BytesMax < configuration.Node.MapBytes;

    private string JournalKey => configuration.Options.Journal switch
    {
        { Etcd: { } etcd } => $"checkpoint.journal.etcd.prefix = {etcd.Prefix}",
        { Kubernetes: { } kubernetes } => $"the ConfigMap {kubernetes.Namespace}/{kubernetes.ConfigMap}",
        { IsSqlite: true, File: var file } => $"checkpoint.journal.file = {file}",
        _ => "the database in checkpoint.journal.connection-string",
    };

    public async Task<bool> IsClusterRunningAsync() => (await ProbeAsync()).Contains(ProbeOutcome.Admitted);

    /// <summary>For a host that has no content of this cluster. <see cref="SeedRules"/> judges a view that has one of its seeds.</summary>
    /// <exception cref="StartFailedException">The view's hosts run, and do not accept this one.</exception>
    public async Task RefuseForeignJournalAsync(CancellationToken cancel)
    {
        if (newest is null || newest.Hosts.Any(host => configuration.Seeds.Append(_self).Any(seed => HostIds.Of(seed) == host.Address)))
            return;
        for (var round = 0; round < SeedRules.ProbesToConfirm; round++)
        {
            var outcomes = await ProbeAsync();
            if (outcomes.Contains(ProbeOutcome.Admitted) || !outcomes.Any(outcome => outcome is ProbeOutcome.Refused or ProbeOutcome.Closed))
                return;
            await Task.Delay(ProbeInterval, clock, cancel);
        }

        throw new StartFailedException(
            $"{JournalKey} is the journal of a running cluster that does not accept this host: "
            + $"{string.Join(", ", Others.Select(host => host.Address))}. Give each cluster its own; or, to join that one, use its secret or "
            + "certificates",
            ExitCode.BadConfiguration);
    }

    /// <summary>Call it before the first write to the journal, and again before the store is opened.</summary>
    /// <exception cref="StartFailedException">The view's hosts run, with a protocol that this release does not speak.</exception>
    public async Task RefuseOlderClusterAsync(CancellationToken cancel)
    {
        if (await FindOlderClusterAsync(cancel) is { } older)
            throw new StartFailedException($"{older}. {OlderClusterAdvice}", ExitCode.BadConfiguration);
    }

    /// <summary>A new process at the address of one of the view's hosts has another uid, and is no part of that cluster.</summary>
    /// <returns>Null unless the view's protocol is too old for this release, and one of its hosts answers.</returns>
    public async Task<string?> FindOlderClusterAsync(CancellationToken cancel)
    {
        if (newest is not { Protocol: < HostProtocol.Oldest })
            return null;
        var question = HostHellos.Own(system, configuration);
        var answers = await Task.WhenAll(Others.Select(host => AskAsync(host, question, cancel)));
        return answers.OfType<HostHello>().FirstOrDefault(hello => newest.Contains(hello.Sender)) is { } running
            ? $"{running.NodeName} runs a cluster of host protocol {newest.Protocol}, and this release needs {HostProtocol.Oldest}"
            : null;
    }

    /// <exception cref="StartFailedException">This host could not hold the content, so no write would succeed once it had joined.</exception>
    public async Task RefuseIfTooSmallAsync(CancellationToken cancel)
    {
        if (!IsSmall)
            return;
        var question = HostHellos.Own(system, configuration);
        await foreach (var answer in Task.WhenEach(Others.Select(host => AskAsync(host, question, cancel)).ToList()))
            if (await answer is { } hello && hello.Cluster == newest!.Cluster
                && hello.ContentBytes is { } bytes && bytes > configuration.Node.Machine.BytesMax)
                throw new StartFailedException(
                    $"the cluster holds {bytes >> 20} MiB, and this host has room for {configuration.Node.Machine.BytesMax >> 20} MiB: "
                    + "give it more memory, or delete content",
                    ExitCode.BadConfiguration);
    }

    private async Task<HostHello?> AskAsync(HostId host, HostHello question, CancellationToken cancel) =>
        await HandshakeProbe.RunAsync(system, host) == ProbeOutcome.Admitted
            ? await SeedHellos.AskAsync(system, HostIds.AddressOf(host, _self), question, cancel)
            : null;

    private Task<ProbeOutcome[]> ProbeAsync() => Task.WhenAll(Others.Select(host => HandshakeProbe.RunAsync(system, host)));
}
