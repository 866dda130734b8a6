namespace Checkpoint.Trials.Soak;

/// <summary>Replaces checkpoints for a long time. No process may grow, and no collection may end a leader's term.</summary>
public sealed class ChurnTrial(TrialOptions options) : Trial(options)
{
    public const int JudgedFromMinutes = 60;
    public const double GrowthMaxMebibytes = 2;

    private const string LongestPause = "checkpoint_gc_pause_longest_seconds";

    private static readonly TimeSpan SampleInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<TrialHost, List<double>> _memory = [];
    private readonly int _minutes = options.Number("minutes");
    private readonly bool _isSingle = options.Has("single");
    private IReadOnlyList<int> _httpPorts = [];

    /// <summary>That of hocon/carrier.conf, or the default.</summary>
    private double LeaseSeconds => _isSingle ? 0.2 : 0.5;

    protected override async Task RunScenarioAsync()
    {
        var doors = await StartProcessesAsync();
        var load = new ChurnLoad(Options.Number("checkpoints"), [.. doors.Select(door => door.QuietOptions)], Report);
        Report.Figure("seconds to create the checkpoints", await SecondsOfAsync(() => load.FillAsync(Cancel)));

        var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var running = Task.WhenAll([load.RunAsync(Options.Number("rate"), Random, stop.Token), .. doors.Select(LeadAsync)]);
        try
        {
            for (var minute = 1; minute <= _minutes && !running.IsCompleted; minute++)
                await WatchAsync(minute);
        }
        finally
        {
            await stop.EndAsync(running);
        }

        Report.Say($"{Report.Total("steps")} steps; failed calls: [{Report.Kinds("failed")}]; ended terms: [{Report.Kinds("terms")}]");
        await JudgePausesAsync();
        JudgeMemory();

        async Task LeadAsync(TrialHost door)
        {
            await using var client = await CheckpointClient.ConnectAsync(door.QuietOptions, stop.Token);
            await client.RunAsActiveAsync(door.Name, WorkAsync, stop.Token);

            async Task WorkAsync(long fencing, CancellationToken ended)
            {
                await new TaskCompletionSource().Task.WaitAsync(ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!stop.IsCancellationRequested)
                    Report.Count("terms", door.Name);
            }
        }
    }

    /// <returns>The hosts and the relay, which programs connect to.</returns>
    private async Task<List<TrialHost>> StartProcessesAsync()
    {
        _httpPorts = LoopbackPorts.Free(_isSingle ? 1 : TrialSite.Hosts);
        var site = Site.With("checkpoint.store.level=background", "checkpoint.gateway.endpoint=0");
        await StartAsync(CreateHosts(site, TrialPlace.WithEndpoints("http", _httpPorts)));
        await ExpectOneViewAsync(Site.StartPatience);
        TrialHost[] relays = _isSingle ? [] : [Own(Hosts[0].Relay(0))];
        TrialHost[] mirrors = _isSingle ? [] : [Own(Hosts[0].Mirror(TrialPlace.OnLoopback(1)[0]))];
        await StartAsync([.. relays, .. mirrors]);
        foreach (var process in Hosts.Concat(relays).Concat(mirrors))
            _memory[process] = [];
        return [.. Hosts, .. relays];
    }

    private async Task WatchAsync(int minute)
    {
        var samples = (int)(TimeSpan.FromMinutes(1) / SampleInterval);
        for (var sample = 0; sample < samples; sample++)
        {
            await PauseAsync(SampleInterval);
            foreach (var (process, memory) in _memory)
            {
                if (process.ExitCode is { } code)
                    throw new TrialException($"{process.Name} has ended with {code}");

                // Compiled code is bounded, so it is no leak. The runtime keeps it in shared memory and in files.
                memory.Add(process.StatusBytes("RssAnon:") / (double)(1 << 20));
            }
        }

        var means = _memory.Select(entry => $"{entry.Key.Name} {entry.Value.TakeLast(samples).Average():0.0}");
        Report.Say($"minute {minute}, anonymous MiB: {string.Join(", ", means)}");
    }

    /// <summary>A busy machine can end a term by itself, so this judges the pauses. Half a lease leaves time for the renewal.</summary>
    private async Task JudgePausesAsync()
    {
        using var http = new HttpClient();
        foreach (var (host, port) in Hosts.Zip(_httpPorts))
        {
            var metrics = await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/metrics"), Cancel);
            var line = metrics.Split('\n').First(text => text.StartsWith(LongestPause, StringComparison.Ordinal));
            var pause = double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture);
            var text = $"{host.Name} has paused for at most {pause * 1000:0} ms, and a lease lasts {LeaseSeconds * 1000:0} ms";
            if (_minutes >= JudgedFromMinutes)
                Report.Check(pause < LeaseSeconds / 2 || Report.Total("terms") == 0, text);
            else
                Report.Say(text);
        }
    }

    /// <summary>It compares the last tenth of the run with the last tenth of its first half.</summary>
    private void JudgeMemory()
    {
        foreach (var (process, memory) in _memory)
        {
            var tenth = Math.Max(1, memory.Count / 10);
            var before = memory.Take(memory.Count / 2).TakeLast(tenth).Average();
            var after = memory.TakeLast(tenth).Average();
            var text = $"{process.Name} has gone from {before:0.0} to {after:0.0} MiB in the last half";
            if (_minutes >= JudgedFromMinutes)
                Report.Check(after - before < GrowthMaxMebibytes, text);
            else
                Report.Say(text);
        }
    }
}
