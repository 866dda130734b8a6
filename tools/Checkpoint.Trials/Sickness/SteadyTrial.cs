using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Sickness;

/// <summary>Loads and faults for which no single host is to blame, so none may leave.</summary>
public sealed class SteadyTrial(TrialOptions options) : SupervisedTrial(options)
{
    private const int OutageSeconds = 10;
    private const int SetsPerRound = 51_200;

    /// <summary>Long enough for a verdict that an outage has caused.</summary>
    private const int AfterOutageSeconds = 35;

    protected override IReadOnlyList<Scenario> Cases =>
    [
        new("overloaded", () => LoadAsync(hosts: [0, 1, 2], spinners: Environment.ProcessorCount)),
        new("far", DelayAllAsync),
        new("one-loaded", () => LoadAsync(hosts: [2], spinners: 0)),
        new("restarts", RestartUnderBulkWritesAsync),
        new("switch", StopSwitchAsync),
        new("pause", PauseAllAsync),
        new("forget-akka", () => ForgetAsync("( sport = :4711 or dport = :4711 )")),
        new("forget-etcd", () => ForgetAsync($"dport = :2379 and not dst {PartitionNetwork.AddressOf(3)}")),
        new("forget-clients", ForgetClientsAsync),
    ];

    private TimeSpan Length => TimeSpan.FromSeconds(Options.Number("seconds"));

    private async Task LoadAsync(int[] hosts, int spinners)
    {
        await ScopeAsync(async () =>
        {
            for (var count = 0; count < spinners; count++)
                Own(new ChildProgram(["sha256sum", "/dev/zero"]));
            await Task.WhenAll(hosts.Select(LoadHostAsync));
        });
        Check(Report.Total("SETs") > 0, $"at least {Report.Total("SETs")} SETs; an error has ended {Report.Total("errors")} rounds");
        ExpectNobodyLeft();
    }

    /// <summary>An overloaded host may answer TRYAGAIN, at which redis-benchmark exits.</summary>
    private async Task LoadHostAsync(int host)
    {
        string[] command =
        [
            "redis-benchmark", "-h", PartitionNetwork.AddressOf(host + 1), "-a", Password, "--tls", "--cacert", Options.Certificates.FileOf("authority"),
            "-c", "100", "-P", "64", "-n", $"{SetsPerRound}", "-r", "100000", "--csv", "SET", $"{host}:__rand_int__", new string('x', 64),
        ];
        for (var since = Stopwatch.StartNew(); since.Elapsed < Length;)
        {
            var round = await ProgramRun.OfAsync("", command, Cancel);
            if (round.ExitCode == 0)
                Report.Count("SETs", count: SetsPerRound);
            else
                Report.Count("errors");
        }
    }

    /// <summary>One link turns slow after the other, as it would in a real network.</summary>
    private async Task DelayAllAsync()
    {
        for (var machine = 1; machine <= Hosts.Count; machine++)
            await InjectAsync(BadLinks.DelayAsync(machine, milliseconds: 20, Site.Directory));
        await PauseAsync(Length);
        ExpectNobodyLeft();
    }

    private async Task RestartUnderBulkWritesAsync()
    {
        var restarts = 0;
        for (var since = Stopwatch.StartNew(); since.Elapsed < Length; restarts++)
        {
            var restart = RestartAsync(Hosts[restarts % Hosts.Count]);
            await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => WriteBulkAsync((restarts + 1) % Hosts.Count, restart)));
            await restart;
        }

        var isAnySlow = LogLines.Any(line => line.Contains("slows the cluster", StringComparison.Ordinal));
        Check(Departed.Count == restarts && !isAnySlow, $"{Departed.Count} hosts have left in {restarts} restarts, under {Report.Total("MB")} MB of writes");
    }

    private async Task RestartAsync(TrialHost host)
    {
        await LeaveAsync(host);
        await Keeper.AllServeAsync(Cancel);
        await PauseAsync(20);
    }

    private async Task WriteBulkAsync(int host, Task until)
    {
        using var client = await ConnectAsync(host);
        var value = new string('x', 1_000_000);
        while (!until.IsCompleted)
        {
            var reply = await client.CallAsync("SET", $"bulk{Report.Total("MB") % 200}", value);
            Report.Count(reply.Kind == '+' ? "MB" : "refused");
        }
    }

    private async Task StopSwitchAsync()
    {
        await InjectAsync(BadLinks.StopSwitchAsync(Hosts.Count));

        // The primary's links for large messages then recover later than all others.
        var large = TrySetLargeAsync();
        await PauseAsync(OutageSeconds);
        await RepairAsync();
        await large;
        await PauseAsync(AfterOutageSeconds);
        ExpectNobodyLeft();
    }

    private async Task PauseAllAsync()
    {
        foreach (var host in Hosts)
            host.Stop();
        await PauseAsync(OutageSeconds);
        foreach (var host in Hosts)
            host.Continue();
        await PauseAsync(AfterOutageSeconds);
        ExpectNobodyLeft();
    }

    private async Task ForgetClientsAsync()
    {
        var relay = Own(Hosts[2].Relay(0, Options.Certificates.SettingOf("peer"), $"checkpoint.relay.hosts=[\"{Hosts[2].Address}\"]"));
        await StartAsync(relay);
        CheckpointClientOptions[] ways =
        [
            relay.QuietOptions,
            Hosts[2].ClientOptions with { Transport = ClientTransport.Tcp },
            Hosts[2].ClientOptions with { Transport = ClientTransport.Akka },
        ];
        List<ICheckpoint> opened = [];
        foreach (var way in ways)
        {
            var client = await ConnectAsync(way);
            opened.Add(await client.OpenOrCreateAsync("safCkpt=idle", new() { Retention = Patience }, cancel: Cancel));
        }

        await ForgetAsync($"dst {PartitionNetwork.OwnAddress}");
        foreach (var (way, checkpoint) in ways.Zip(opened))
        {
            var seconds = await SecondsOfAsync(async () => await checkpoint.SetAsync("section", new byte[1], cancel: Cancel));
            Report.Say($"{Report.Step}: the next write over {way.Transport} takes {seconds:0.000} s");
        }
    }

    /// <summary>A firewall forgets these connections of the third machine.</summary>
    private async Task ForgetAsync(string filter)
    {
        var forgotten = await BadLinks.ConnectionsAsync(3, filter);
        await InjectAsync(BadLinks.ForgetAsync(3, forgotten));
        var seconds = await SecondsOfAsync(() => Wait.ForAsync("new connections", AreReplacedAsync, Patience, Cancel));
        Check(forgotten.Count > 0, $"{forgotten.Count} connections are replaced after {seconds:0.0} s");
        await PauseAsync(AfterOutageSeconds);
        var alarms = await Hosts[2].AskAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), Cancel);
        Check(alarms.Rows.Count == 0, $"alarms: [{string.Join("; ", alarms.Rows.Select(alarm => alarm.What))}]");
        ExpectNobodyLeft();

        async Task<bool> AreReplacedAsync() => await BadLinks.ConnectionsAsync(3, filter) is { Count: > 0 } open && !open.Intersect(forgotten).Any();
    }
}
