namespace Checkpoint.Trials.Redis;

/// <summary>Kills and pauses hosts under Redis clients on all three.</summary>
public sealed class RedisFaultTrial(TrialOptions options) : RedisTrial(options)
{
    /// <summary>Steps that each client makes between two faults.</summary>
    private const int StepsBetween = 20;

    private readonly RedisHistory _history = new();
    private readonly int[] _steps = new int[3 * TrialSite.Hosts];
    private volatile TrialHost? _victim;
    private volatile bool _isOver;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync();
        Func<RespClient, Task>[] kinds = [_history.WriteAsync, _history.CountAsync, _history.LockAsync];
        Task[] clients = [.. _steps.Select((_, index) => RepeatAsync(index, index / kinds.Length, kinds[index % kinds.Length]))];
        await ProgressAsync(clients);
        for (var fault = 0; fault < Options.Number("faults"); fault++)
        {
            var isKill = fault % 2 == 0;
            _victim = Random.Pick(Hosts);
            await InterruptAsync(_victim, isKill, Random.Seconds(0.2, isKill ? 0.5 : 3));
            _victim.Continue();
            await ProgressAsync(clients);
        }

        _isOver = true;
        await Task.WhenAll(clients);
        for (var host = 0; host < Hosts.Count; host++)
            await _history.CheckAsync(Own(await ConnectAsync(host)));
        Report.Say($"{Options.Number("faults")} faults: {_history}; {Report.Total("errors")} errors at hosts that were left alone");
    }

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
                if (Hosts[host] != _victim)
                {
                    Report.Count("errors");
                    if (Report.Total("errors") <= 10)
                        Report.Say($"  at {Hosts[host].Name}: {failure.Message}");
                }

                await PauseAsync(Wait.Interval);
            }
        }
    }
}
