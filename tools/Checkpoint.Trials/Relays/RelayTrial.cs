using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Relays;

/// <summary>
/// Kills and pauses relays and hosts, under a C writer at each relay and .NET programs that compete for one leadership. Each kind of
/// fault runs at least once.
/// </summary>
public sealed class RelayTrial(TrialOptions options) : Trial(options)
{
    private const int Candidates = 4;
    private const int WarmUpParts = 5;
    private const string Delay = "slowest write at another relay, ms";

    private readonly Lock _gate = new();
    private List<TrialHost> _relays = [];
    private (int Relay, long Fencing, CancellationToken Lost) _leader = (0, 0, new(canceled: true));

    protected override async Task RunScenarioAsync()
    {
        var time = TimeSpan.FromMinutes(Options.Number("minutes"));
        await StartAsync(CreateHosts(Site));
        _relays = [.. Enumerable.Range(0, Options.Number("relays")).Select(index => Hosts[0].Relay(index)).Select(Own)];
        await StartInTurnAsync(_relays);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var leading = Task.WhenAll(_relays.Take(Candidates).Select((relay, index) => CompeteAsync(relay, index, over.Token)));
        await Task.WhenAll(_relays.Select(StartWriterAsync));
        await WarmUpAsync(time / 10);

        // Hosts are left alone at first, so that a delay can be put down to the relay.
        var since = Stopwatch.StartNew();
        for (var round = 0; round < 2 || since.Elapsed < time / 4; round++)
            await DisturbRelayAsync(isKill: round % 2 == 0);
        for (var round = 0; round < 2 || since.Elapsed < time; round++)
            await DisturbBothAsync(isKill: round % 2 == 0);
        await ProgressAsync();
        await TakeGapsAsync(Load);
        await EndAsync(Load);
        await over.CancelAsync();
        await leading;

        Report.Say($"{Report.Total("faults")} faults in {since.Elapsed.TotalMinutes:0.0} minutes");
        Report.Check(
            Report.Faults.Count == 0 && Report.Total("leaders") > 0 && Report.Total("overlaps") == 0,
            $"{Report.Total("writes")} writes, {(Report.Faults.Count == 0 ? "none lost or reordered" : "with the faults above")}; "
            + $"{Report.Total("leaders")} leaders, {Report.Total("overlaps")} beside another");
        var slowest = Report.Samples(Delay).Max();
        var allowed = Options.Number("gap");
        Report.Check(slowest <= allowed, $"the slowest write beside a relay's fault took {slowest:0} ms, and {allowed} are allowed");
    }

    private Task StartWriterAsync(TrialHost relay)
    {
        var writer = Own(new NativeWriter(relay.Name, relay, Report));
        writer.Allows = call => Wait.IsTransient(call.Status) && call.Call != "last-read";
        Load.Add(writer);
        return writer.StartAsync(Options.Program("writer"), "relayed");
    }

    private Task ProgressAsync() => Task.WhenAll(Load.OfType<NativeWriter>().Select(writer => writer.ProgressAsync()));

    private async Task<double> TakeSlowestAsync(IEnumerable<Writer> writers) =>
        (await TakeGapsAsync(writers)).Max(gap => gap.Slowest.TotalMilliseconds);

    private TrialHost NextRelay() => Random.Pick([_relays[_leader.Relay], Random.Pick(_relays)]);

    /// <summary>New processes delay writes while they compile, also without a fault.</summary>
    private async Task WarmUpAsync(TimeSpan time)
    {
        await ProgressAsync();
        await TakeGapsAsync(Load);
        for (var part = 0; part < WarmUpParts; part++)
        {
            await PauseAsync(time / WarmUpParts);
            Report.Say($"warm-up without a fault, slowest write: {await TakeSlowestAsync(Load):0} ms");
        }
    }

    private async Task DisturbRelayAsync(bool isKill)
    {
        await ProgressAsync();
        await TakeGapsAsync(Load);
        var victim = NextRelay();
        var others = Load.FindAll(writer => writer.HostName != victim.Name);
        await InterruptAsync(victim, isKill, Random.Seconds(0.2, 3));
        var away = await TakeSlowestAsync(others);
        await ResumeAsync(victim, isKill);
        await ProgressAsync();
        var back = await TakeSlowestAsync(others);
        Report.Sample(Delay, Math.Max(away, back));
        Report.Say($"  slowest write at another relay: {away:0} ms, and {back:0} ms during its return");
    }

    private async Task DisturbBothAsync(bool isKill)
    {
        await Task.WhenAll(DisturbAsync(NextRelay(), Random.Next(2) == 0), DisturbAsync(Random.Pick(Hosts), isKill));
        await ProgressAsync();
        await PauseAsync(2); // Whether a paused host exits shows only by waiting.
        await StartInTurnAsync(EndedHosts);
    }

    private async Task DisturbAsync(TrialHost process, bool isKill)
    {
        await InterruptAsync(process, isKill, Random.Seconds(0.2, 3));
        await ResumeAsync(process, isKill);
    }

    private async Task ResumeAsync(TrialHost process, bool isKill)
    {
        Report.Count("faults");
        if (isKill)
            await StartAsync(process);
        else
            process.Continue();
    }

    private async Task CompeteAsync(TrialHost relay, int index, CancellationToken over)
    {
        await using var client = await CheckpointClient.ConnectAsync(relay.LocalOptions, over);
        await LeadAsync(client, "relays", WorkAsync, over);

        Task WorkAsync(long fencing, CancellationToken lost)
        {
            lock (_gate)
            {
                if (!lost.IsCancellationRequested)
                {
                    Report.Count("leaders");
                    if (!_leader.Lost.IsCancellationRequested || fencing < _leader.Fencing)
                        Report.Count("overlaps");
                    _leader = (index, fencing, lost);
                }
            }

            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
        }
    }
}
