namespace Checkpoint.Trials.Redis;

/// <summary>A cache at full speed, and then a user who misbehaves beside one who must not notice.</summary>
public sealed class NeighborTrial(TrialOptions options) : RedisTrial(options)
{
    private const string Quiet = "quiet";
    private const string Cache = "cache";
    private const int QuietKeys = 100;

    private static readonly string Value = new('v', 200);

    private readonly long _limit = (long)options.Number("mebibytes") << 16;
    private long _peak;
    private volatile bool _isLimited = true;

    protected override IEnumerable<string> Users =>
    [
        LineOf(Quiet, Quiet), LineOf(Cache, Cache), LineOf(NoisyUser.Name, NoisyUser.Databases),
        new DatabaseLimit(Cache, _limit, IsCache: true).Line, new DatabaseLimit(NoisyUser.Databases[0], _limit, IsCache: false).Line,
    ];

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync();
        await ExpectOneViewAsync(Patience);
        var view = (await StatusAsync()).ViewNumber;
        Own(TimeProvider.System.CreateTimer(_ => SampleMemory(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(50)));
        await StepAsync("the cache", WriteCacheAsync);
        await StepAsync("the noisy user", MisbehaveAsync);

        Report.Step = "";
        Report.Check(!EndedHosts.Any() && (await StatusAsync()).ViewNumber == view, "no host has ended or was evicted");
        Report.Check(_peak <= (long)Options.Number("mebibytes") << 20, $"the hosts took at most {_peak >> 20} of {Options.Number("mebibytes")} MiB");
        Report.Say($"{Report.Faults.Count} faults");
    }

    private ValueTask<SessionProtocol.NodeStatus> StatusAsync() =>
        Hosts[2].AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), Cancel);

    private void SampleMemory() => _peak = Math.Max(_peak, Hosts.Max(host => host.StatusBytes("RssAnon:", "RssShmem:", "VmPTE:")));

    private async Task WriteCacheAsync()
    {
        var time = PauseAsync(Options.Number("cache"));
        var writers = Task.WhenAll(Enumerable.Range(0, 2 * Hosts.Count).Select(async writer =>
        {
            using var client = await ConnectAsync(writer % Hosts.Count, Cache);
            for (var round = 0; !time.IsCompleted || Report.Total("samples") == 0; round++)
            {
                var replies = await client.PipelineAsync([.. Enumerable.Range(0, 100).Select(key => new[] { "SET", $"{writer}:{round}:{key}", Value })]);
                Report.Count("cache writes", count: replies.Count);
                if (replies.Find(reply => reply.Kind == '-') is { } error)
                    throw new TrialException($"{error}");
            }
        }));

        // The samples count from the first eviction, because the cache is filling before.
        var lowest = long.MaxValue;
        var highest = 0L;
        await using var observer = await CheckpointClient.ConnectAsync(Hosts[0].QuietOptions, Cancel);
        while (!writers.IsCompleted)
        {
            var redis = await observer.Calls.CallAsync<SessionProtocol.NodeRedis>(new SessionProtocol.GetNodeRedis(), Cancel);
            if (redis.Databases.FirstOrDefault(row => row.Name == Cache) is { Evicted: > 0 } cache)
            {
                Report.Count("samples");
                lowest = Math.Min(lowest, cache.Usage.Bytes);
                highest = Math.Max(highest, cache.Usage.Bytes);
            }

            await PauseAsync(0.05);
        }

        await writers;
        Report.Check(
            lowest >= _limit * 0.9 && highest <= _limit * 1.1,
            $"{Report.Total("cache writes")} writes without OOM; in {Report.Total("samples")} samples the cache had "
            + $"{100.0 * lowest / _limit:0.0} to {100.0 * highest / _limit:0.0}% of its {_limit >> 20} MiB");
    }

    private async Task MisbehaveAsync()
    {
        var leader = Own(StartJob(Hosts[0]));
        await leader.ReadLineAsync(Patience);
        using (var client = await ConnectAsync(0, Quiet))
            await client.PipelineAsync([.. Enumerable.Range(0, QuietKeys).Select(key => new[] { "SET", $"k{key}", Value })]);
        var noisy = Own(new NoisyUser(password => ConnectAsync(0, NoisyUser.Name, password), Report));
        await noisy.StartAsync();
        using var over = new CancellationTokenSource();
        var quiet = Task.WhenAll(WorkQuietlyAsync(0, over.Token), WorkQuietlyAsync(1, over.Token));
        try
        {
            var time = PauseAsync(Options.Number("seconds"));
            await PauseAsync(Options.Number("seconds") / 2.0);
            await FillHostsAsync();
            var standby = Own(StartJob(Hosts[1]));
            await PauseAsync(3);
            leader.Dispose();
            Report.Figure("seconds until the standby ran the job", await SecondsOfAsync(() => standby.ReadLineAsync(Patience)));
            await time;
            Report.Say(await ProgramRun.TextOfAsync(Hosts[0].Socket, [Tool, "status", "--timeout", "60s"], Cancel));
        }
        finally
        {
            await over.CancelAsync();
            await quiet;
        }

        var slowest = Report.Samples("SET of the other user, ms").Max();
        Report.Say($"the noisy user: {Report.Kinds(NoisyUser.Name)}");
        Report.Check(slowest < Options.Number("slowest"), $"the slowest SET of the other user took {slowest:0} ms");
    }

    private ChildProgram StartJob(TrialHost host) =>
        new([Tool, "run", "--socket", host.Socket, "--active", "job", "--", "sh", "-c", "echo leading; exec sleep 86400"]);

    private async Task FillHostsAsync()
    {
        _isLimited = false;
        await ProgramRun.TextOfAsync(Hosts[0].Socket, [Tool, "users", "limit", UsersPath, NoisyUser.Databases[0], "none"], Cancel);
        await Wait.ForAsync("the alarm of a full host", async () =>
        {
            await PauseAsync(1);
            var alarms = await Hosts[0].AskAsync<SessionProtocol.NodeAlarms>(new SessionProtocol.GetNodeAlarms(), Cancel);
            return alarms.Rows.Any(alarm => alarm.Kind == Alarm.MemoryFull);
        }, 3 * Patience, Cancel);
    }

    /// <summary>It logs in again and again. It makes new keys only while the other has a limit, since full hosts have room for nobody.</summary>
    private async Task WorkQuietlyAsync(int host, CancellationToken over)
    {
        for (var round = 0; !over.IsCancellationRequested; round++)
        {
            try
            {
                using var client = await ConnectAsync(host, Quiet);
                for (var key = 0; key < QuietKeys / 2 && !over.IsCancellationRequested; key++)
                {
                    await SetAsync(client, $"k{(2 * key) + host}");
                    if (_isLimited)
                        await SetAsync(client, $"new:{host}:{round}:{key}");
                    await PauseAsync(0.02);
                }
            }
            catch (IOException failure)
            {
                Report.Fault($"the other user at {Hosts[host].Name}: {failure.Message}");
                await PauseAsync(Wait.Interval);
            }
        }
    }

    private async Task SetAsync(RespClient client, string key)
    {
        var since = Stopwatch.StartNew();
        var reply = await client.CallAsync("SET", key, Value);
        Report.Sample("SET of the other user, ms", since.Elapsed.TotalMilliseconds);
        var read = await client.CallAsync("GET", key);
        if (reply.Text != "OK" || read.Text != Value)
            throw new IOException($"SET {key}: {reply}; GET: {read}");
    }
}
