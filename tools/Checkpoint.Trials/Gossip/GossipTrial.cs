using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Histories;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Gossip;

/// <summary>
/// A firewall drops Akka's connections between hosts, and lets replication through. A C program on each machine calls one shared checkpoint,
/// and the history of each step must be linearizable.
/// </summary>
public sealed class GossipTrial(TrialOptions options) : Trial(options)
{
    private const string Shared = "safCkpt=history";

    /// <summary>Longer than gossip's verdict takes, so that a wrong eviction would have happened.</summary>
    private static readonly TimeSpan Watch = TimeSpan.FromSeconds(35);

    private readonly List<NativeClient> _callers = [];
    private int _step;

    protected override string Summary => $"{_step} steps, {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site with { ClientAddress = PartitionNetwork.OwnAddress }, PartitionNetwork.Places(3)));
        var creator = Own(await RemoteClient.StartAsync("net", Hosts, Shared, Cancel));
        await creator.CreateAsync(Cancel);
        _callers.AddRange(Hosts.Select(host => Own(new NativeClient($"c-{host.Name}", host, Options.Program("caller"), Shared, RemoteClient.CallTimeout))));

        // Each step ends with the firewall's removal, because the program beside an evicted host waits until that host is back.
        await UnderLoadAsync("one host after another", async () =>
        {
            await CutOneAsync();
            await CutNextAsync();
            await HealAsync();
        });
        await UnderLoadAsync("all hosts", async () =>
        {
            await CutAllAsync();
            await HealAsync();
        });
    }

    private async Task CutOneAsync()
    {
        var cut = Hosts[2];
        await PartitionNetwork.BlockAkkaAsync(3, Cancel);
        var seconds = await SecondsOfAsync(() => Task.WhenAny(cut.EndedAsync(Cancel), PauseAsync(Patience)));
        Report.Check(cut.ExitCode is not null, $"{cut.Name} was evicted after {seconds:0} s, with exit code {cut.ExitCode}");
        Report.Check(cut.LineWith($"cannot reach its port at {cut.Address}") is not null, "its log names the port");
        await ExpectAdviceAsync("status");
        await ExpectAdviceAsync("doctor");

        // The evicted host keeps restarting, as under a service manager, while another one leaves and joins.
        cut.Start();
        await LeaveAsync(Hosts[1]);
        cut.Kill();
        cut.Start();
        await StartAsync(Hosts[1]);
        cut.Kill();
        cut.Start();
        await ExpectServingAsync(Hosts[0], Hosts[1]);
    }

    private async Task CutNextAsync()
    {
        await PartitionNetwork.BlockAkkaAsync(2, Cancel);
        await PauseAsync(Watch);
        await ExpectServingAsync(Hosts[0], Hosts[1]);
        await ExpectAdviceAsync("status");
    }

    private async Task CutAllAsync()
    {
        for (var host = 1; host <= Hosts.Count; host++)
            await PartitionNetwork.BlockAkkaAsync(host, Cancel);
        await PauseAsync(Watch);
        await ExpectServingAsync([.. Hosts]);
        await ExpectAdviceAsync("status");
    }

    private async Task HealAsync()
    {
        for (var host = 1; host <= Hosts.Count; host++)
            await PartitionNetwork.InsideAsync(host, ["nft", "flush", "ruleset"], Cancel);
        var obstacle = await Wait.UntilAsync(async () =>
        {
            await StartInTurnAsync(EndedHosts);
            var status = await ProgramRun.OfAsync(Hosts[0].Socket, [Tool, "status", "--expect", "3"], Cancel);
            return status.ExitCode == 0 && !status.Text.Contains("gossip", StringComparison.Ordinal) ? null : status.Text;
        }, 2 * Patience, Cancel);
        Report.Check(obstacle is null, obstacle ?? "all three serve, without an alarm");
    }

    private async Task ExpectServingAsync(params TrialHost[] hosts)
    {
        var disagreement = await ClusterView.DisagreementAsync(hosts, Patience, Cancel);
        Report.Check(disagreement is null, disagreement ?? $"{string.Join(", ", hosts.Select(host => host.Name))} serve");
    }

    private async Task ExpectAdviceAsync(string command)
    {
        var run = await ProgramRun.OfAsync(Hosts[0].Socket, [Tool, command], Cancel);
        var advice = run.Text.Split('\n').FirstOrDefault(line => line.Contains("let TCP port 4711 through", StringComparison.Ordinal));
        Report.Check(advice is not null, $"{command} says: {advice?.Trim() ?? run.Text}");
    }

    private Task UnderLoadAsync(string name, Func<Task> act) => StepAsync(name, async () =>
    {
        _step++;
        var recorder = new Recorder();
        foreach (var create in CallPlan.CreateAll(_step))
            await recorder.CallAsync(_callers[0], create);
        var writer = await StartNativeWriterAsync($"writer-{_step}", Hosts[0]);
        writer.Allows = call => Wait.IsTransient(call.Status);
        var acting = Task.Run(act, Cancel);
        await Task.WhenAll(_callers.Select((caller, index) => CallUntilAsync(recorder, caller, index, acting)));
        await acting;
        var gap = (await TakeGapsAsync(writer))[0];
        await EndAsync(writer);

        var history = recorder.Operations();
        var verdict = HistoryChecker.Check(history);
        Report.Check(verdict.Answer == Answer.Linearizable, $"{name}: {history.Count} calls, {verdict.Answer}");
        Report.Check(gap.Writes > 0 && gap.Longest < Watch / 2, $"{gap.Writes} writes, at most {gap.Longest.TotalSeconds:0.00} s without one");
    });

    private async Task CallUntilAsync(Recorder recorder, NativeClient caller, int index, Task end)
    {
        var plan = new CallPlan(_step, index, onlyReads: false, new Random(Random.Next()));
        for (; !end.IsCompleted; await PauseAsync(0.05))
            await recorder.CallAsync(caller, plan.Next(TimeProvider.System.GetUtcNow()));
    }
}
