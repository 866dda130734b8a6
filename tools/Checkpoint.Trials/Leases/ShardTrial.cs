namespace Checkpoint.Trials.Leases;

/// <summary>Leased shards in a real Akka cluster, through faults that must stop none of them.</summary>
public sealed class ShardTrial(TrialOptions options) : AkkaTrial(options)
{
    private static readonly string[] Lease = ["--lease", "heartbeat-timeout = 15s"];

    private ChildProgram[] _nodes = [];

    /// <summary>The singleton counts too.</summary>
    private int Actors => Options.Number("shards") + 1;

    private bool IsOld => Options.Has("old");

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site));
        await ScopeAsync(() => MeasureAsync("without leases"));
        await ScopeAsync(InjectFaultsAsync);

        // A cluster's own work varies by more than its leases cost.
        _nodes = [await StartNodeAsync(IsOld, [.. Lease, .. WayTo(Hosts[0])])];
        var since = Stopwatch.StartNew();
        var taken = await AskAsync(_nodes[0], $"take {Actors}");
        Report.Check(taken == $"{Actors}", $"one node without a cluster has acquired {taken} leases in {since.Elapsed.TotalSeconds:0.0} s");
        await MeasureIdleAsync("that node");
    }

    private async Task InjectFaultsAsync()
    {
        await MeasureAsync("with leases", Lease);
        await ScopeAsync(ExpectReservationsAsync);

        foreach (var host in Hosts)
        {
            await LeaveAsync(host);
            await StartAsync(host);
        }

        await ExpectAllAsync("a rolling restart of the hosts");

        var primary = await PrimaryOfAsync("akka-leases") ?? throw new TrialException("the leases have no checkpoint");
        await InterruptAsync(primary, isKill: true, TimeSpan.FromSeconds(1));
        await StartAsync(primary);
        await ExpectAllAsync("kill -9 of the primary");

        // The first node has the singleton and the coordinator.
        _nodes[0].Send(Signal.Stop);
        await PauseAsync(4);
        _nodes[0].Send(Signal.Cont);
        await PauseAsync(15);
        await ExpectAllAsync("a node's pause of 4 s, and a whole heartbeat-timeout");
    }

    private async Task MeasureAsync(string kind, params string[] lease)
    {
        var ports = LoopbackPorts.Free(Hosts.Count);
        string[] shared = ["--shards", Options.Text("shards"), "--remember", Options.Text("remember"), "--first-port", $"{ports[0]}"];
        var settings = Hosts.Zip(ports, string[] (host, port) => [.. shared, .. lease, .. WayTo(host), "--port", $"{port}"]);
        _nodes = await Task.WhenAll(settings.Select(one => StartNodeAsync(IsOld, one)));
        await Wait.ForAsync("the Akka cluster", async () => (await CountAsync("members")).Min() == _nodes.Length, Patience, Cancel);

        var since = Stopwatch.StartNew();
        await AskAsync(_nodes[0], "start");
        await Wait.ForAsync($"{Actors} actors", async () => (await CountAsync("started")).Sum() >= Actors, Patience, Cancel);
        var started = string.Join(" + ", await CountAsync("started"));
        Report.Say($"{kind}: {started} actors run after {since.Elapsed.TotalSeconds:0.0} s");
        await MeasureIdleAsync(kind);
    }

    private async Task MeasureIdleAsync(string kind)
    {
        // The work of the start has to end first.
        await PauseAsync(Options.Number("idle") / 2.0);
        var before = await CountAsync("cpu");
        var seconds = await SecondsOfAsync(() => PauseAsync(Options.Number("idle")));
        var shares = before.Zip(await CountAsync("cpu"), (first, last) => $"{(last - first) / seconds / 1000:0.0%}");
        Report.Say($"{kind}, idle: {string.Join(", ", shares)} of a core");
    }

    private async Task ExpectReservationsAsync()
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        var leases = await client.OpenAsync("akka-leases", Cancel);
        var count = await leases.SectionsAsync().CountAsync(one => one.Id.Bytes.Span.StartsWith("lease/"u8), Cancel);
        Report.Check(count >= Actors, $"{count} leases are reserved");
    }

    private string[] WayTo(TrialHost host) => Options.Has("socket")
        ? ["--socket", host.Socket]
        : ["--contacts", string.Join(',', Hosts.Select(one => one.Address)), "--secret", host.ClientOptions.SecretFile];

    private Task<int[]> CountAsync(string what) => AkkaNode.CountAsync(_nodes, what);

    private async Task ExpectAllAsync(string fault)
    {
        var started = (await CountAsync("started")).Sum();
        var stopped = (await CountAsync("stopped")).Sum();
        Report.Check(started == Actors && stopped == 0, $"after {fault}: {started} starts, {stopped} stops");
    }
}
