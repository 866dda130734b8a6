namespace Checkpoint.Trials.Pairs;

/// <summary>Takes the sample Charging through takeovers under load. No total may be wrong, and no timer may be lost.</summary>
public sealed class PairTrial(TrialOptions options) : Trial(options)
{
    private const int ReadsAtOnce = 16;

    /// <summary>A standby on the socket of a frozen host cannot take over before that host has woken and restarted.</summary>
    private static readonly TimeSpan FreezeMax = TimeSpan.FromSeconds(15);

    /// <summary>In this order, any three in a row have each signal, and the first four have each choice both ways.</summary>
    private static readonly Takeover[] Kinds =
    [
        .. Enumerable.Range(0, 12).Select(index =>
            new Takeover(((Signal[])[Signal.Kill, Signal.Stop, Signal.Term])[index % 3], index % 4 is 1 or 2, index % 4 >= 2)),
    ];

    private readonly int _sections = options.Number("sections");
    private readonly ChargeLedger _ledger = new(options.Number("sections"));
    private ChargingInstance[] _instances = [];
    private ChargeCallers _callers = null!;
    private StoredCharges _stored = null!;

    private ChargingInstance Active => _instances.MaxBy(instance => instance.LastWork?.Fencing ?? 0)!;

    private long LastFencing => Active.LastWork?.Fencing ?? 0;

    protected override async Task RunScenarioAsync()
    {
        await StartPairAsync();
        Report.Figure($"seconds to charge {_sections} sessions", await SecondsOfAsync(() => _callers.FillAsync(Cancel)));

        var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var load = _callers.RunAsync(Options.Number("rate"), Random, stop.Token);
        var takeovers = Options.Number("takeovers");
        try
        {
            for (var number = 1; number <= takeovers && Report.Faults.Count == 0 && !load.IsCompleted; number++)
            {
                var kind = Kinds[(number - 1) % Kinds.Length];
                await StepAsync($"takeover {number}, {kind}", () => TakeOverAsync(kind));
            }

            _callers.End();
            await load;
        }
        finally
        {
            await stop.EndAsync(load);
        }

        await StepAsync("", JudgeEndAsync);
    }

    private async Task StartPairAsync()
    {
        await StartAsync(CreateHosts(Site.With("checkpoint.gateway.endpoint=0")));
        await ExpectOneViewAsync(Site.StartPatience);
        _stored = new(await ConnectAsync(TrialHost.ContactOf(Hosts, "judge") with { BusyPoll = TimeSpan.Zero }), Cancel);
        _instances =
        [
            Own(new ChargingInstance("socket", Options, host => $"Transport=Socket;SocketPath={host.Socket}")),
            Own(new ChargingInstance("tcp", Options, host => $"{host.Address};Transport=Tcp;SecretFile={host.ClientOptions.SecretFile}")),
        ];
        _callers = Own(new ChargeCallers(_sections, [.. _instances.Select(instance => instance.Url)], _ledger, Report));
        foreach (var (instance, host) in _instances.Zip(Hosts))
            instance.Start(host);
        await WorkAfterAsync(0);
    }

    private async Task TakeOverAsync(Takeover kind)
    {
        await StartAsync([.. EndedHosts]);
        await Task.WhenAll(_instances.Select(instance => instance.Loaded)).WaitAsync(Patience, Cancel);
        await PauseAsync(Random.Seconds(0.5, 1));
        var (active, host) = await FindActiveAsync();
        var standby = _instances.Single(instance => instance != active);
        if (kind.HasNewStandby)
        {
            standby.Start(OtherThan(host));
            await standby.Listening.WaitAsync(Patience, Cancel);
        }

        var successor = Array.IndexOf(_instances, standby);
        _callers.TakeFirstAnswer(successor);
        var timers = _callers.SpareRunningTimers();
        var (fencing, faulted) = (LastFencing, TimeProvider.System.GetUtcNow());
        var working = WorkAfterAsync(fencing);
        var ending = InjectAsync(kind, active, kind.HasHost ? host : null, working);
        await Task.WhenAny(working, ending).Unwrap();
        var work = await working;
        var newHost = await TimeAsync(kind, work, faulted);

        // The next process starts while its predecessor's host does, since that takes most of the trial's time.
        if (kind.Signal == Signal.Term && await active.ExitCodeAsync(Patience) is not 0 and var code)
            Report.Fault($"{active.Name} has exited with {code}");
        if (kind.Signal != Signal.Stop)
            active.Start(OtherThan(newHost));
        await ending;
        await JudgeTakeoverAsync(timers, work);

        // In a freeze, the callers are still waiting for the former leader when its successor begins.
        if (kind is { Signal: not Signal.Stop, HasNewStandby: false } && _callers.TakeFirstAnswer(successor) is { } first)
            Report.Sample("ms from work to first answer, warm standby", (first - work.Began).TotalMilliseconds);
    }

    /// <summary>Signals the active and its host. It ends when both run again, or the active has ended.</summary>
    /// <param name="host">Null if the host is spared.</param>
    /// <param name="working">Ends when the next leader works. A frozen active wakes then, and finds requests waiting.</param>
    private async Task InjectAsync(Takeover kind, ChargingInstance active, TrialHost? host, Task working)
    {
        if (kind.Signal == Signal.Stop)
            host?.Stop();
        active.Send(kind.Signal);
        if (kind.Signal == Signal.Stop)
        {
            await Task.WhenAny(working, PauseAsync(FreezeMax));
            active.Send(Signal.Cont);
            host?.Continue();
        }

        if (host is null)
            return;
        if (kind.Signal == Signal.Kill)
            host.Kill();
        else if (kind.Signal == Signal.Term)
            await LeaveAsync(host);
        else
            await host.EndedAsync(Cancel).WaitAsync(Patience, Cancel); // It finds that it was evicted.
        await StartAsync(host);
    }

    /// <returns>The host of the new leader.</returns>
    private async Task<TrialHost> TimeAsync(Takeover kind, ChargingInstance.Work work, DateTimeOffset faulted)
    {
        var (owner, elected) = await LeaderAsync();
        var line = $"{Report.Step}: {Active.Name} works after {(work.Began - faulted).TotalSeconds:0.00} s";
        Report.Sample($"s to work after {kind.Fault}", (work.Began - faulted).TotalSeconds);
        if (owner.Fencing == work.Fencing)
        {
            var delay = (work.Began - elected).TotalMilliseconds;
            Report.Sample($"ms from election to work, {(kind.HasNewStandby ? "new" : "warm")} standby", delay);
            line += $", {delay:0} ms after its election";
        }

        Report.Say(line);
        return HostOf(owner);
    }

    private async Task JudgeTakeoverAsync(List<(int Session, long Used)> timers, ChargingInstance.Work work)
    {
        var since = Stopwatch.StartNew();
        await ForAsync(0, timers.Count, ReadsAtOnce, async (index, cancel) =>
        {
            var (session, used) = timers[index];
            var lost = await Wait.UntilAsync(LookAsync, StoredCharges.TimerLimit - since.Elapsed, cancel);
            if (lost is not null)
                Report.Fault(lost);

            async Task<string?> LookAsync()
            {
                var (counters, written) = await _stored.SessionAsync(session);
                if (counters.Billed < used)
                    return $"the timer of session {session} is lost: {counters}";
                if (written > work.Began)
                    Report.Count("timers");
                return null;
            }
        });
        _callers.SpareNone();

        var answered = _ledger.Answered;
        if (_ledger.JudgeTotal(answered, await _stored.TotalAsync()) is { } fault)
            Report.Fault(fault);
        Report.Count("takeovers");
    }

    private async Task JudgeEndAsync()
    {
        (await _stored.JudgeEndAsync(_ledger, _sections)).ForEach(Report.Fault);
        Report.Check(
            Report.Faults.Count == 0,
            $"{Report.Total("takeovers")} takeovers, {_ledger.Answered.Requests} requests, {Report.Total("repeated")} repeated, "
            + $"{Report.Total("timers")} timers fired by a successor, {Report.Faults.Count} faults");
    }

    private async Task<ChargingInstance.Work> WorkAfterAsync(long fencing)
    {
        await Wait.ForAsync("the next leader's work", () => Task.FromResult(LastFencing > fencing), Patience, Cancel);
        return Active.LastWork!;
    }

    /// <summary>A busy machine can end a term by itself, so this waits until the hosts and the instances agree.</summary>
    private async Task<(ChargingInstance Active, TrialHost Host)> FindActiveAsync()
    {
        SectionOwner? owner = null;
        await Wait.ForAsync(
            "a leader that works", async () => (owner = (await LeaderAsync()).Owner).Fencing == LastFencing, Patience, Cancel);
        return (Active, HostOf(owner!));
    }

    private async Task<(SectionOwner Owner, DateTimeOffset Elected)> LeaderAsync()
    {
        (SectionOwner, DateTimeOffset)? leader = null;
        await Wait.ForAsync("a leader", async () => (leader = await _stored.LeaderAsync()) is not null, Patience, Cancel);
        return leader!.Value;
    }

    private TrialHost HostOf(SectionOwner owner) => Hosts.Single(host => host.Address == owner.Host.Address);

    /// <summary>The instances wander over the hosts, so that the faults hit primaries and backups.</summary>
    private TrialHost OtherThan(TrialHost used) => Random.Pick([.. Hosts.Where(host => host != used)]);

    /// <param name="HasHost">The active's host gets the signal too.</param>
    /// <param name="HasNewStandby">The standby has only just started.</param>
    private sealed record Takeover(Signal Signal, bool HasHost, bool HasNewStandby)
    {
        public string Fault => (Signal switch { Signal.Kill => "kill", Signal.Stop => "freeze", _ => "deployment" })
            + (HasHost ? " with host" : "");

        public override string ToString() => $"{Fault}, {(HasNewStandby ? "new" : "warm")} standby";
    }
}
