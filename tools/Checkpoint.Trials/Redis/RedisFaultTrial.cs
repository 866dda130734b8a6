namespace Checkpoint.Trials.Redis;

/// <summary>Kills hosts, pauses them and slows their links, under Redis clients on all three.</summary>
public sealed class RedisFaultTrial(TrialOptions options) : RedisTrial(options)
{
    /// <summary>Steps that each client makes between two faults.</summary>
    private const int StepsBetween = 20;

    private const int ClientsPerHost = 10;

    /// <summary>It is below the default lease, so that the slow host goes on serving.</summary>
    private const int SlowLinkMilliseconds = 300;

    private readonly RedisHistory _history = new();
    private readonly ExpiryHistory _expiries = new();
    private readonly ResendHistory _resends = new();
    private readonly CollectionHistory _collections = new();
    private readonly PipelineHistory _pipelines = new();
    private readonly int[] _steps = new int[ClientsPerHost * TrialSite.Hosts];
    private volatile TrialHost? _victim;
    private volatile bool _isOver;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync("checkpoint.faults.enabled=on");
        Task[] clients = [.. _steps.Select((_, index) => RepeatAsync(index, index / ClientsPerHost, StepOf(index % ClientsPerHost)))];
        await ProgressAsync(clients);
        for (var fault = 0; fault < Options.Number("faults"); fault++)
        {
            _victim = Random.Pick(Hosts);
            var isKill = fault % 3 == 0;
            if (fault % 3 == 2)
                await SlowLinksAsync(_victim, Random.Seconds(3, 4));
            else
                await InterruptAsync(_victim, isKill, Random.Seconds(0.2, isKill ? 0.5 : 3));
            _victim.Continue();
            await ProgressAsync(clients);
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
        }

        Report.Say($"{Options.Number("faults")} faults: {_history}; {_expiries}; {_resends}; {_collections}; {_pipelines}; "
            + $"{Report.Total("errors")} errors at hosts that were left alone");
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
        _ => PipelineAsync,
    };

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
                if (Hosts[host] != _victim && failure is not GaveUpException)
                {
                    RedisHistory.Check(_victim is not null, $"{Hosts[host].Name} has failed a command before any fault: {failure.Message}");
                    Report.Count("errors");
                    if (Report.Total("errors") <= 10)
                        Report.Say($"  at {Hosts[host].Name}: {failure.Message}");
                }

                await PauseAsync(Wait.Interval);
            }
        }
    }
}
