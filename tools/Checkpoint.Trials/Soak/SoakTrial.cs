using System.Collections.Concurrent;
using Checkpoint.Trials.Carrier;
using Checkpoint.Trials.Deployments;
using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Leases;
using Checkpoint.Trials.Pairs;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Redis;
using Checkpoint.Trials.Sickness;
using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Soak;

/// <summary>A mixed load, with faults at machines A and B. The host on C must run throughout, and must not grow.</summary>
public sealed class SoakTrial(TrialOptions options) : SupervisedTrial(options)
{
    private const int A = 1;
    private const int B = 2;
    private const int C = 3;
    private const int FarMachine = 4;
    private const int Shards = 100;
    private const int CallsPerActive = 2000;
    private const int CallWritesPerSecond = 50;
    private const int ResetsPerRound = 5;
    private const int JobsPerSecond = 100;
    private const int JobBytes = 700;
    private const int StepsPerConnection = 50;
    private const double StepPause = 0.2;

    /// <summary>A multiple of four, so that each quarter of the run has the same load.</summary>
    private const int BacklogCycles = 12;

    private readonly Stopwatch _clock = new();
    private TrialHost _mirror = null!;

    protected override IReadOnlyList<Scenario> Cases =>
        [new("soak", () => ScopeAsync(OperateAsync)) { ClientAt = C - 1, BeforeWrites = StartMirrorAsync, AfterWrites = MoveAsync }];

    private TrialHost Spared => Hosts[C - 1];

    private int Minutes => Options.Number("minutes");

    private bool IsOver => _clock.Elapsed.TotalMinutes >= Minutes;

    private static bool IsExplainedByFailover(FailedCall call) => Wait.IsTransient(call.Status) && call.Call != "last-read";

    private async Task OperateAsync()
    {
        var sparedEnd = Spared.EndedAsync(Cancel);
        var leaders = Own(new Leaders(Report.Fault));
        await leaders.StartAsync(Hosts, Options.Number("seed"), Cancel);
        var relay = await StartRelayAsync(0);
        await StartWritersAsync(relay);
        var calls = await StartCallsAsync(relay);
        var nodes = await StartShardsAsync();
        var events = new ConcurrentQueue<string[]>();
        var application = await StartApplicationAsync(events);
        var pair = Own(new SoakPair(Options, Report, [Spared, relay], Cancel));
        await pair.StartAsync();
        var sessions = new ExpiringSessions();
        var group = new GroupJobs();

        _clock.Start();
        await Task.WhenAll(
            ReportFailureAsync(WatchUsageAsync(sparedEnd)),
            ReportFailureAsync(InjectFaultsAsync(leaders, calls)),
            ReportFailureAsync(DeployAsync(application, events)),
            ReportFailureAsync(ChargeAsync(pair)),
            ReportFailureAsync(RepeatAsync(sessions.StepAsync, () => IsOver)),
            ReportFailureAsync(RepeatAsync(group.StepAsync, () => IsOver)),
            ReportFailureAsync(CycleBacklogAsync("list")),
            ReportFailureAsync(CycleBacklogAsync("zset")));

        Check(!sparedEnd.IsCompleted, $"{Spared.Name} {(sparedEnd.IsCompleted ? "has ended" : "was never restarted")}");
        Report.Say($"{Departed.Count} hosts have left in {Report.Total("faults")} faults: {Report.Kinds("faults")}");
        Check(sessions.Found > 0 && sessions.Expired > 0, $"{sessions.Found} sessions were read back, and a sample of {sessions.Expired} has expired");
        Check(leaders.Turns > 0, $"{leaders.Turns} leaders, with an overlap of at most {leaders.LongestOverlap.TotalMilliseconds:0} ms");
        Check(group.Done > 0, $"{group.Done} jobs have passed a consumer group, and none came again after its acknowledgement");
        calls.CheckMemory();
        var started = (await AkkaNode.CountAsync(nodes, "started")).Sum();
        var stopped = (await AkkaNode.CountAsync(nodes, "stopped")).Sum();
        Check(started == Shards + 1 && stopped == 0, $"leased shards and their singleton: {started} starts, {stopped} stops");
        var gaps = await TakeGapsAsync(Load);
        await EndAsync(Load);
        Report.Say($"{Report.Total("writes")} writes in C; errors during failovers: [{Report.Kinds("allowed errors")}]; longest gaps: {TextOf(Load, gaps)}");
    }

    private Task StartMirrorAsync()
    {
        _mirror = Own(Hosts[0].Mirror(PartitionNetwork.Places(FarMachine, Options.Certificates)[^1]));
        return StartAsync(_mirror);
    }

    private async Task MoveAsync()
    {
        var ports = LoopbackPorts.Free(1);
        var target = await StartSecondSiteAsync(ports);
        await Wait.ForAsync("a planned promotion", () => TryPromoteAsync(target), Patience, Cancel);
        var keys = AcknowledgedKeys;
        var lost = await CountMissingAsync(RespClient.ConnectAsync(ports[0], RedisUser.DefaultName, Password), keys);
        Check(lost == 0, $"the second site lacks {lost} of {keys.Count} writes");
    }

    /// <summary>The command refuses until the hosts have closed the handles of the programs that have just ended.</summary>
    private async Task<bool> TryPromoteAsync(TrialHost target)
    {
        try
        {
            Report.Say(await PromoteAsync(_mirror, target));
            return true;
        }
        catch (TrialException refused) when (refused.Message.Contains("SA_AIS_ERR_BUSY", StringComparison.Ordinal))
        {
            return false;
        }
    }

    /// <summary>The leases outlast the longest stall that a fault may cause, so no shard has a reason to stop.</summary>
    private async Task<ChildProgram[]> StartShardsAsync()
    {
        var ports = LoopbackPorts.Free(TrialSite.Hosts);
        string[] shared =
        [
            "--shards", $"{Shards}", "--remember", "ddata", "--lease", "heartbeat-timeout = 60s", "--socket", Spared.Socket,
            "--first-port", $"{ports[0]}",
        ];
        var nodes = ports.Select(port => Own(AkkaNode.Start(AppContext.BaseDirectory, LogOf(port), [.. shared, "--port", $"{port}"]))).ToArray();
        await Task.WhenAll(nodes.Select(node => node.ReadLineAsync(Patience)));
        await Wait.ForAsync("the Akka cluster", async () => (await AkkaNode.CountAsync(nodes, "members")).Min() == nodes.Length, Patience, Cancel);
        await AkkaNode.AskAsync(nodes[0], "start");
        await Wait.ForAsync("the shards", async () => (await AkkaNode.CountAsync(nodes, "started")).Sum() > Shards, Patience, Cancel);
        return nodes;

        string LogOf(int port) => Path.Combine(Site.Directory, $"akka{port}.log");
    }

    /// <summary>A failure is printed at once, and the other parts of the trial go on.</summary>
    private async Task ReportFailureAsync(Task part)
    {
        try
        {
            await part;
        }
        catch (Exception failure) when (failure is TrialException or TimeoutException or IOException)
        {
            Report.Fault(failure.Message);
        }
    }

    private async Task<TrialHost> StartRelayAsync(int index)
    {
        var contacts = $"checkpoint.relay.hosts=[\"{Hosts[A - 1].Address}\",\"{Hosts[B - 1].Address}\"]";
        var relay = Own(Spared.Relay(index, Options.Certificates.SettingOf("peer"), contacts));
        await StartAsync(relay);
        return relay;
    }

    /// <summary>
    /// No active has its own host killed, so no write may be lost. The standby uses the faulty hosts through a relay, because a program
    /// at an evicted host gets UNAVAILABLE and has to begin again.
    /// </summary>
    private async Task<CallLoad> StartCallsAsync(TrialHost relay)
    {
        var standbyRelay = await StartRelayAsync(1);
        var calls = Own(new CallLoad(Options, Report, [Spared, relay], standbyRelay)
        {
            Sections = CallsPerActive,
            Rate = CallWritesPerSecond,
        });
        await calls.StartAsync();
        return calls;
    }

    private async Task<AkkaApplication> StartApplicationAsync(ConcurrentQueue<string[]> events)
    {
        var connection = $"Transport=Socket;SocketPath={Spared.Socket}";
        var application = Own(new AkkaApplication(Options, Report, connection, hasLeases: true, events)
        {
            Shards = Shards,
            Pause = TimeSpan.FromSeconds(1),
        });
        await application.StartAsync();
        return application;
    }

    /// <summary>The period differs from that of the faults, so that deployments meet them in different phases.</summary>
    private async Task DeployAsync(AkkaApplication application, ConcurrentQueue<string[]> events)
    {
        var period = Options.Number("every") * 0.9;
        for (var round = 0; round * period < Minutes * 60 && !IsOver; round++)
        {
            await PauseUntilAsync(round * period);
            var node = application.Nodes[round % AkkaApplication.Size];
            var (shards, seconds) = await application.ReplaceAsync(node);
            Report.Say($"{TimeProvider.System.GetUtcNow():HH:mm:ss} {node.Name} has handed off {shards} shards in {seconds:0.0} s");
        }

        await PauseUntilAsync(Minutes * 60);
        await application.CheckActorsAsync();
        await application.CheckSingletonAsync();
        var unreachable = events.Where(words => words[0] == "unreachable").Select(words => string.Join(' ', words[1..])).ToList();
        Check(
            unreachable.Count == 0,
            $"Akka nodes that were marked unreachable in {Report.Total("replaced")} deployments: [{string.Join(", ", unreachable)}]");
        Check(Report.Total("lost") == 0, $"{Report.Total("lost")} of {Report.Total("acknowledged")} changes of deployed actors are lost");
    }

    private async Task ChargeAsync(SoakPair pair)
    {
        await Task.WhenAll(pair.CallAsync(new Random(Options.Number("seed"))), TakeOverAsync(pair));
        await pair.JudgeAsync(await ConnectAsync(Spared.QuietOptions));
    }

    /// <summary>This period too differs from that of the faults.</summary>
    private async Task TakeOverAsync(SoakPair pair)
    {
        var period = Options.Number("every") * 0.7;
        try
        {
            for (var round = 0; round * period < Minutes * 60 && !IsOver; round++)
            {
                await PauseUntilAsync(round * period);
                await pair.TakeOverAsync(round);
            }

            await PauseUntilAsync(Minutes * 60);
        }
        finally
        {
            pair.EndCalls();
        }
    }

    private async Task StartWritersAsync(TrialHost relay)
    {
        foreach (var host in new[] { Spared, relay })
        {
            var writer = Own(new NativeWriter($"c-{host.Name}", host, Report) { Allows = IsExplainedByFailover });
            await writer.StartAsync(Options.Program("writer"), "relayed");
            Load.Add(writer);
        }
    }

    private async Task WatchUsageAsync(Task sparedEnd)
    {
        var usage = new UsageHistory(Report);
        for (var minute = 1; minute <= Minutes; minute++)
        {
            await PauseUntilAsync(minute * 60);
            if (sparedEnd.IsCompleted)
                throw new TrialException($"{Spared.Name} has ended in minute {minute}; see {Spared.LogFile}");
            usage.Add(await UsageWithoutRelayedAsync());
        }

        usage.Judge();
    }

    /// <summary>Each session behind a relay takes a thread and a descriptor, and a fault decides which host has it from then on.</summary>
    private async Task<Usage> UsageWithoutRelayedAsync()
    {
        var usage = Usage.Of(Spared);
        var status = await Wait.RetryAsync(
            () => Spared.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), Cancel),
            Wait.IsOutage,
            Patience,
            Cancel);
        var relayed = status.Sessions.Count(session => session.ClientName.Contains(" at relay", StringComparison.Ordinal));
        return usage with { Threads = usage.Threads - relayed, Descriptors = usage.Descriptors - relayed };
    }

    private async Task InjectFaultsAsync(Leaders leaders, CallLoad calls)
    {
        var every = Options.Number("every");
        for (var round = 0; round < Minutes * 60 / every && !IsOver; round++)
        {
            await PauseUntilAsync((round + (Random.NextDouble() / 4)) * every);
            var began = Probe.Now;
            var departed = Departed.Count;
            await (round % 2 == 0 ? KillAsync(round) : MakeSickAsync(round));
            await leaders.NextAsync(Cancel);
            Report.Say($"  all serve after {Probe.Now - began:0} s; {Departed.Count - departed} had left; longest gap {Probe.LongestGap(began):0.00} s");
            await ResetLinksAsync();
            await calls.CheckCheckpointsAsync();
            await calls.CheckCopyAsync();
            await calls.ResumeAsync();
        }
    }

    private async Task ResetLinksAsync()
    {
        for (var count = 0; count < ResetsPerRound; count++)
        {
            Report.Count("faults", "reset");
            await ResetAsync(count % 2 == 0 ? A : B, LinkPort);
            await PauseAsync(1 + Random.NextDouble());
        }
    }

    /// <summary>A C program writes at full speed at that host, and must find its writes when the host is back.</summary>
    private async Task KillAsync(int round)
    {
        var host = Hosts[round / 2 % 2];
        using var writer = new NativeWriter($"c-{round}", host, Report) { Allows = IsExplainedByFailover };
        await writer.StartAsync(Options.Program("writer"));
        await PauseAsync(2);
        Announce("kill", host);
        host.Kill();
        await AllReturnAsync();
        await ReportFailureAsync(writer.ProgressAsync());
        await TakeGapsAsync(writer);
        await writer.EndAsync();
    }

    /// <summary>
    /// Only B is slow, because the hosts send away only one slow host per hour. Every second fault is too short to make a host leave,
    /// because each departure lengthens the next probation.
    /// </summary>
    private Task MakeSickAsync(int round)
    {
        if (round % 4 == 3)
            return HarmAsync("short stutter", B, seconds: 6, StutterAsync);
        return (round / 4 % 5) switch
        {
            0 => HarmAsync("delay", B, seconds: 60, machine => BadLinks.DelayAsync(machine, milliseconds: 100, Site.Directory)),
            1 => HarmAsync("hang", A, seconds: 10, HangAsync),
            2 => HarmAsync("stutter", B, seconds: 60, StutterAsync),
            3 => HarmAsync("cut", A, seconds: 10, machine => CutAsync(Partition.Between([machine], [B, C]))),
            _ => HarmAsync("large packets dropped", A, seconds: 30, BadLinks.DropLargePacketsAsync),
        };
    }

    /// <param name="seconds">The fault is repaired after this time, or as soon as the host has exited.</param>
    private async Task HarmAsync(string kind, int machine, int seconds, Func<int, Task<BadLinks.Repair>> fault)
    {
        var host = Hosts[machine - 1];
        var end = host.EndedAsync(Cancel);
        Announce(kind, host);
        await InjectAsync(fault(machine));
        await Task.WhenAny(end, PauseAsync(seconds));
        await RepairAsync();
        await AllReturnAsync();
    }

    private Task<BadLinks.Repair> StutterAsync(int machine) => Stutter.BeginAsync(Hosts[machine - 1].Stop, Hosts[machine - 1].Continue);

    private Task<BadLinks.Repair> HangAsync(int machine)
    {
        var host = Hosts[machine - 1];
        host.Stop();
        return Task.FromResult<BadLinks.Repair>(() => Task.Run(host.Continue));
    }

    private void Announce(string kind, TrialHost host)
    {
        Report.Count("faults", kind);
        Report.Say($"{TimeProvider.System.GetUtcNow():HH:mm:ss} {host.Name}: {kind}");
    }

    private async Task CycleBacklogAsync(string type)
    {
        var backlog = new Backlog(type, type, JobBytes);
        await RepeatAsync(client => backlog.ApproachAsync(client, PlannedBacklog(), JobsPerSecond), () => IsOver && backlog.Length == 0);
        Check(backlog.Popped > 0, $"{backlog.Popped} jobs have passed the {type}, once and in order");
    }

    private long PlannedBacklog()
    {
        var period = Minutes * 60.0 / BacklogCycles;
        var phase = _clock.Elapsed.TotalSeconds % period;
        return IsOver ? 0 : (long)(JobsPerSecond * Math.Min(phase, period - phase));
    }

    /// <summary>Connections come and go, so that the host would grow if it kept anything of them.</summary>
    private async Task RepeatAsync(Func<RespClient, Task> step, Func<bool> isDone)
    {
        var sinceServed = Stopwatch.StartNew();
        while (!isDone())
        {
            try
            {
                using var client = await ConnectAsync(ClientAt);
                for (var count = 0; count < StepsPerConnection && !isDone(); count++)
                {
                    await step(client);
                    sinceServed.Restart();
                    await PauseAsync(StepPause);
                }
            }
            catch (IOException) when (sinceServed.Elapsed < Patience)
            {
                Report.Count("allowed errors", "Redis");
                await PauseAsync(StepPause);
            }
        }
    }

    private Task PauseUntilAsync(double second) => PauseAsync(Math.Max(0, second - _clock.Elapsed.TotalSeconds));
}
