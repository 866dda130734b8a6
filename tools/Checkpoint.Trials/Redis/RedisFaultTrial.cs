namespace Checkpoint.Trials.Redis;

/// <summary>Kills and pauses hosts under Redis clients on all three.</summary>
public sealed class RedisFaultTrial(RedisHosts cluster, int seed, TextWriter output)
{
    /// <summary>Steps that each client makes between two faults.</summary>
    private const int StepsBetween = 20;

    /// <summary>Leaves a starting host some of the processors.</summary>
    private static readonly TimeSpan Pace = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan ReconnectPause = TimeSpan.FromMilliseconds(100);

    private readonly Random _random = new(seed);
    private readonly RedisHistory _history = new();
    private readonly int[] _steps = new int[3 * TrialSite.Hosts];
    private volatile int _victim = -1;
    private volatile bool _isOver;
    private int _errorsElsewhere;

    /// <exception cref="TrialException">The history is wrong.</exception>
    public async Task RunAsync(int faults, CancellationToken cancel)
    {
        await RedisHosts.StartAsync(cluster.Hosts, cancel);
        Func<RespClient, Task>[] kinds = [_history.WriteAsync, _history.CountAsync, _history.LockAsync];
        Task[] clients = [.. _steps.Select((_, index) => RepeatAsync(index, index / kinds.Length, kinds[index % kinds.Length], cancel))];
        await ProgressAsync(clients, cancel);
        for (var fault = 0; fault < faults; fault++)
        {
            await DisturbAsync(cluster.Hosts[_victim = _random.Next(TrialSite.Hosts)], isKill: fault % 2 == 0, cancel);
            await ProgressAsync(clients, cancel);
        }

        _isOver = true;
        await Task.WhenAll(clients);
        for (var host = 0; host < TrialSite.Hosts; host++)
        {
            using var client = await cluster.ConnectAsync(host);
            await _history.CheckAsync(client);
        }

        output.WriteLine($"{faults} faults: {_history}; {_errorsElsewhere} errors at hosts that were left alone");
    }

    private async Task DisturbAsync(TrialHost host, bool isKill, CancellationToken cancel)
    {
        var time = TimeSpan.FromMilliseconds(_random.Next(200, isKill ? 500 : 3000));
        output.WriteLine($"{(isKill ? "kill" : "pause")} {host.Name} for {time.TotalSeconds:0.0} s");
        if (isKill)
            host.Kill();
        else
            host.Stop();
        await Task.Delay(time, TimeProvider.System, cancel);
        if (!isKill)
            host.Continue();
    }

    /// <summary>Restarts hosts that have ended, until all clients have made some steps.</summary>
    private async Task ProgressAsync(Task[] clients, CancellationToken cancel)
    {
        var began = TimeProvider.System.GetTimestamp();
        for (Array.Clear(_steps); _steps.Min() < StepsBetween;)
        {
            await RedisHosts.StartAsync(cluster.Hosts.Where(host => host.ExitCode is not null), cancel);
            await await Task.WhenAny([.. clients, Task.Delay(ReconnectPause, TimeProvider.System, cancel)]);
            if (TimeProvider.System.GetElapsedTime(began) > TimeSpan.FromMinutes(3))
                throw new TrialException($"the clients have made only {string.Join(", ", _steps)} steps");
        }
    }

    private async Task RepeatAsync(int index, int host, Func<RespClient, Task> step, CancellationToken cancel)
    {
        while (!_isOver)
        {
            try
            {
                using var client = await cluster.ConnectAsync(host);
                for (; !_isOver; Interlocked.Increment(ref _steps[index]))
                {
                    await step(client);
                    await Task.Delay(Pace, TimeProvider.System, cancel);
                }
            }
            catch (IOException failure)
            {
                if (host != _victim && Interlocked.Increment(ref _errorsElsewhere) <= 10)
                    output.WriteLine($"  at {cluster.Hosts[host].Name}: {failure.Message}");
                await Task.Delay(ReconnectPause, TimeProvider.System, cancel);
            }
        }
    }
}
