namespace Checkpoint.Trials.Redis;

/// <summary>Kills hosts, pauses them and slows their links, under Redis clients on all three.</summary>
public sealed class RedisFaultTrial(TrialOptions options) : RedisTrial(options)
{
    /// <summary>Steps that each client makes between two faults.</summary>
    private const int StepsBetween = 20;

    private const int ClientsPerHost = 11;

    /// <summary>It is below the default lease, so that the slow host goes on serving.</summary>
    private const int SlowLinkMilliseconds = 300;

    private readonly RedisHistory _history = new();
    private readonly ExpiryHistory _expiries = new();
    private readonly ResendHistory _resends = new();
    private readonly CollectionHistory _collections = new();
    private readonly PipelineHistory _pipelines = new();
    private readonly AbandonedHistory _abandoned = new();
    private readonly StreamHistory _streams = new();
    private readonly int[] _steps = new int[ClientsPerHost * TrialSite.Hosts];
    private volatile TrialHost? _victim;
    private volatile bool _isOver;

    protected override IEnumerable<string> Users => [LineOf(RedisUser.DefaultName, "redis", "abandoned")];

    private double DetectionSeconds => Options.Number("detection") / 1000.0;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync("checkpoint.faults.enabled=on", $"checkpoint.replication.detection={Options.Number("detection")}ms");
        Task[] clients = [.. _steps.Select((_, index) => RepeatAsync(index, index / ClientsPerHost, StepOf(index % ClientsPerHost)))];
        await ProgressAsync(clients);
        for (var host = 0; host < Hosts.Count; host++)
            await GiveUpAsync(host, TimeSpan.Zero, Patience); // Each host opens that database before the first fault.
        for (var fault = 0; fault < Options.Number("faults"); fault++)
        {
            _victim = Random.Pick(Hosts);
            var isKill = fault % 3 == 0;
            var givingUp = GiveUpDuringFaultAsync();
            if (fault % 3 == 2)
                await SlowLinksAsync(_victim, Random.Seconds(3, 4));
            else
                await InterruptAsync(_victim, isKill, isKill ? Random.Seconds(0.2, 0.5) : Random.Seconds(0.2, 3 * DetectionSeconds));
            _victim.Continue();
            await ProgressAsync(clients);
            await givingUp;
        }

        _isOver = true;
        await Task.WhenAll(clients);
        for (var host = 0; host < Hosts.Count; host++)
        {
            var client = Own(await ConnectAsync(host));
            await _history.CheckAsync(client);
            await _expiries.CheckAsync(client);
            await _resends.CheckAsync(client);
            await _collections.CheckAsync(client);
            await _pipelines.CheckAsync(client);
            await _streams.CheckAsync(client);
            await _abandoned.CheckAsync(client);
        }

        Report.Say($"{Options.Number("faults")} faults: {_history}; {_expiries}; {_resends}; {_collections}; {_pipelines}; {_abandoned}; "
            + $"{_streams}; {Report.Total("errors")} errors at hosts that were left alone");
    }

    private Func<RespClient, Task> StepOf(int kind) => kind switch
    {
        0 => _history.WriteAsync,
        1 => _history.CountAsync,
        2 => _history.LockAsync,
        3 => _expiries.ExtendAsync,
        4 => _expiries.LookAsync,
        5 => _collections.ChangeAsync,
        6 => _collections.NewSubscriber(),
        7 => _resends.NewClient(),
        8 => _streams.NewClient(),
        _ => PipelineAsync,
    };

    /// <summary>One client at each host that is left alone. It waits for more than the second after which a host takes it to have given up.</summary>
    private Task GiveUpDuringFaultAsync() => Task.WhenAll(Enumerable.Range(0, Hosts.Count)
        .Where(host => Hosts[host] != _victim)
        .Select(host => GiveUpAsync(host, Random.Seconds(0.01, DetectionSeconds / 5), Random.Seconds(1.1, Math.Max(1.1, 0.8 * DetectionSeconds))))
        .ToList());

    private async Task GiveUpAsync(int host, TimeSpan delay, TimeSpan patience)
    {
        await PauseAsync(delay);
        try
        {
            await _abandoned.GiveUpAsync(() => ConnectAsync(host), patience);
        }
        catch (IOException failure)
        {
            OnFailure(host, failure);
        }
    }

    private void OnFailure(int host, IOException failure)
    {
        if (Hosts[host] == _victim || failure is GaveUpException)
            return;
        RedisHistory.Check(_victim is not null, $"{Hosts[host].Name} has failed a command before any fault: {failure.Message}");
        Report.Count("errors");
        if (Report.Total("errors") <= 10)
            Report.Say($"  at {Hosts[host].Name}: {failure.Message}");
    }

    /// <summary>The pause keeps the load of a pipeline near that of the other clients.</summary>
    private async Task PipelineAsync(RespClient client)
    {
        await _pipelines.AppendAsync(client);
        await PauseAsync(0.05);
    }

    private async Task SlowLinksAsync(TrialHost host, TimeSpan time)
    {
        Report.Say($"slow the links to {host.Name} for {time.TotalSeconds:0.0} s");
        await DelayMessagesAsync(host, SlowLinkMilliseconds);
        await PauseAsync(time);
        await DelayMessagesAsync(host, 0);
    }

    /// <summary>A host that was evicted meanwhile starts again, without the delay.</summary>
    private Task<SessionProtocol.Answer> DelayMessagesAsync(TrialHost host, int milliseconds) => Wait.RetryAsync(async () =>
    {
        await StartAsync(EndedHosts);
        await using var client = await CheckpointClient.ConnectAsync(host.LocalOptions, Cancel);
        return await client.Calls.CallAsync(new SessionProtocol.InjectFault("stall", $"{milliseconds}"), Cancel);
    }, _ => true, Patience, Cancel);

    /// <summary>Restarts hosts that have ended, until all clients have made some steps.</summary>
    private Task ProgressAsync(Task[] clients)
    {
        Array.Clear(_steps);
        return Wait.ForAsync($"{StepsBetween} steps of each client", async () =>
        {
            await StartAsync(EndedHosts);
            await Task.WhenAll(clients.Where(client => client.IsCompleted)); // A client ends early only if a check has failed.
            return _steps.Min() >= StepsBetween;
        }, 3 * Patience, Cancel);
    }

    private async Task RepeatAsync(int index, int host, Func<RespClient, Task> step)
    {
        while (!_isOver)
        {
            try
            {
                using var client = await ConnectAsync(host);
                for (; !_isOver; Interlocked.Increment(ref _steps[index]))
                {
                    await step(client);
                    await PauseAsync(0.005); // This leaves a starting host some of the processors.
                }
            }
            catch (IOException failure)
            {
                OnFailure(host, failure);
                await PauseAsync(Wait.Interval);
            }
        }
    }
}
