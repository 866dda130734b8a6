using System.Collections.Concurrent;

namespace Checkpoint.Trials.Deployments;

/// <summary>Replaces the processes of an Akka cluster and of a web application under load, and then kills a node at full hosts.</summary>
public sealed class DeploymentTrial(TrialOptions options) : Trial(options)
{
    private const int Servers = 2;
    private const int WaitMaxMilliseconds = 1000;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private readonly ConcurrentQueue<string[]> _events = [];
    private AkkaApplication _akka = null!;
    private CheckpointClient _client = null!;

    protected override string Summary => $"{Report.Total("replaced")} replacements, {Report.Faults.Count} faults";

    private string Connection => $"{string.Join(',', Hosts.Select(host => host.Address))};SecretFile={Hosts[0].ClientOptions.SecretFile}";

    private int Unreachable => _events.Count(words => words[0] == "unreachable");

    private long LongestWait => NumbersOf("waited").DefaultIfEmpty().Max();

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site.With("checkpoint.replication.memory-max=64MiB")));
        _client = await ConnectAsync(Hosts[0].QuietOptions);
        await StepAsync("without leases", MeasureWithoutLeasesAsync);
        _events.Clear();

        Report.Step = "with leases";
        await StartNodesAsync(hasLeases: true);
        var servers = await StartServersAsync();
        for (var round = 0; round < Options.Number("rounds"); round++)
        {
            foreach (var node in _akka.Nodes)
                await ReplaceNodeAsync(node);
            foreach (var server in servers)
                await ReplaceServerAsync(server);
        }

        await JudgeReplacementsAsync();
        Report.Step = "full hosts";
        await KillAtFullHostsAsync();
        JudgeChanges();
    }

    private async Task MeasureWithoutLeasesAsync()
    {
        await StartNodesAsync(hasLeases: false);
        foreach (var node in _akka.Nodes)
            await ReplaceNodeAsync(node);
        Report.Say($"without leases, an actor outside the shards has waited for at most {LongestWait} ms");
    }

    private Task StartNodesAsync(bool hasLeases)
    {
        _akka = Own(new AkkaApplication(Options, Report, Connection, hasLeases, _events)
        {
            Shards = Options.Number("shards"),
            Pause = Pause,
        });
        return _akka.StartAsync();
    }

    private async Task<DeployedProcess[]> StartServersAsync()
    {
        DeployedProcess[] servers = [.. Enumerable.Range(1, Servers).Select(DeployServer)];
        await Task.WhenAll(servers.Select(server => server.StartAsync(Patience)));
        foreach (var user in Enumerable.Range(0, Servers))
        {
            var browser = Own(new CounterClient(servers, Report, "session"));
            Repeat(cancel => browser.AddAsync($"{user}", "page", cancel));
        }

        return servers;
    }

    private DeployedProcess DeployServer(int number) =>
        Own(DeployedProcess.Of(Options, $"web{number}", Connection, ["--Role=server"], _events.Enqueue));

    /// <summary>Does the work again and again, until the present scope ends.</summary>
    private void Repeat(Func<CancellationToken, Task> work) => Own(new RepeatedWork(work, Pause));

    private async Task ReplaceNodeAsync(DeployedProcess node)
    {
        var (shards, seconds) = await _akka.ReplaceAsync(node);
        Report.Say($"{Report.Step}: {node.Name} has handed off {shards} shards in {seconds:0.0} s");
        Report.Sample($"handoff {Report.Step}, s", seconds);
    }

    private Task ReplaceServerAsync(DeployedProcess server)
    {
        server.Send(Signal.Term);
        return server.RestartAsync(Report, Patience);
    }

    private async Task JudgeReplacementsAsync()
    {
        Report.Check(Unreachable == 0, $"{Unreachable} nodes were marked unreachable");
        Report.Check(LongestWait <= WaitMaxMilliseconds, $"an actor outside the shards has waited for at most {LongestWait} ms");

        var plain = Report.Samples("handoff without leases, s").Average();
        var longest = Report.Samples("handoff with leases, s").Max();
        Report.Check(
            longest <= (2 * plain) + 2, $"the longest handoff took {longest:0.0} s, and the mean one without leases {plain:0.0} s");

        var saves = await _client.OpenOrCreateAsync("stopped-servers", cancel: Cancel);
        var stopped = await saves.SectionsAsync().CountAsync(Cancel);
        Report.Check(stopped == Servers * Options.Number("rounds"), $"{stopped} servers have saved at their disposal");
    }

    private async Task KillAtFullHostsAsync()
    {
        var filler = new HostFiller(await _client.OpenOrCreateAsync("filler", cancel: Cancel));
        await filler.FillAsync(Cancel);
        Repeat(filler.FillAsync);
        var shards = await Task.WhenAll(_akka.Nodes.Select(_akka.CountShardsAsync));
        var victim = _akka.Nodes[Array.IndexOf(shards, shards.Max())];

        var seconds = await SecondsOfAsync(async () =>
        {
            victim.Send(Signal.Kill);
            await _akka.UntilMembersAsync(AkkaApplication.Size - 1);
            await _akka.CheckActorsAsync();
            await _akka.CheckSingletonAsync();
        });

        await _akka.UntilMembersAsync(AkkaApplication.Size - 1);
        Report.Say($"{victim.Name} was killed with {shards.Max()} shards. The others are up, and all actors answer after {seconds:0.0} s");
        Report.Check(Unreachable > 0, $"the killed node was marked unreachable by {Unreachable} others");
        Report.Check(Report.Total("refused") > 0, $"the full hosts have refused {Report.Total("refused")} saves");
    }

    private void JudgeChanges()
    {
        var steps = NumbersOf("job").ToList();
        var repeated = steps.Count - steps.Distinct().Count();
        Report.Check(steps.Count > 0 && repeated == 0, $"the leader job has saved {steps.Count} steps, and repeated {repeated}");
        Report.Say($"requests without an answer: {Report.Total("unanswered")} ({Report.Kinds("unanswered")})");
        Report.Check(Report.Total("lost") == 0, $"{Report.Total("lost")} acknowledged changes are lost ({Report.Kinds("acknowledged")})");
    }

    private IEnumerable<long> NumbersOf(string kind) =>
        _events.Where(words => words[0] == kind).Select(words => long.Parse(words[1], CultureInfo.InvariantCulture));
}
