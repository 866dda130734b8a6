namespace Checkpoint.Trials.Limits;

/// <summary>
/// A host that believes it is in a small container is filled until it refuses. While all its sections are overwritten, it is exported and
/// joined by a second host, which is then restarted. Nothing enforces the limit:
/// the trial fails if the memory that the kernel cannot reclaim ever exceeds it.
/// </summary>
public sealed class ContainerTrial(TrialOptions options) : Trial(options)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    private readonly int _mebibytes = options.Number("mebibytes");
    private readonly byte[] _data = new byte[options.Number("bytes")];
    private readonly int _inFlight = Math.Clamp((4 << 20) / options.Number("bytes"), 1, 64);
    private readonly Lock _sampling = new();
    private long _peak;
    private long _overwrites;
    private volatile bool _isOver;

    protected override async Task RunScenarioAsync()
    {
        CreateHosts(Site.With("checkpoint.store.level=background"), TrialPlace.OnLoopback(2));
        var (first, second) = (Hosts[0], Hosts[1]);
        await StartAsync(first);
        Own(TimeProvider.System.CreateTimer(_ => Sample(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(5)));
        var client = await ConnectAsync(first.QuietOptions with { CallTimeout = CallTimeout });
        var full = await client.OpenOrCreateAsync("full", NumberedSections.AttributesOf(_data.Length), cancel: Cancel);
        var count = await FillAsync(full);
        CheckPeak($"filled with {(long)count * _data.Length >> 20} MiB in {count} sections");
        await OverwriteAsync(full, count, () => _overwrites >= count);
        CheckPeak("overwritten");
        var load = OverwriteAsync(full, count, () => _isOver);
        await ExportAsync(first, mayGiveUp: true);
        await StartAsync(second);
        _isOver = true;
        await load;
        CheckPeak("joined by a second host");
        lock (_sampling)
            second.Kill();
        await StartAsync(second);
        CheckPeak("the second host was restarted with its store");
        await ExportAsync(first, mayGiveUp: false);
        await ProgramRun.TextOfAsync(second.Socket, [Tool, "verify", "--timeout", "60s"], Cancel);
        CheckPeak("both replicas are equal");
    }

    private async Task<int> FillAsync(ICheckpoint full)
    {
        for (var count = 0; ; count += _inFlight)
        {
            try
            {
                await Task.WhenAll(Enumerable.Range(count, _inFlight).Select(id => full.SetAsync($"{id}", _data, cancel: Cancel).AsTask()));
            }
            catch (CheckpointException refused) when (refused.Status is AisStatus.NoResources or AisStatus.NoMemory)
            {
                Report.Say(refused.Message);
                return count;
            }
        }
    }

    private Task OverwriteAsync(ICheckpoint full, int count, Func<bool> isDone) =>
        Task.WhenAll(Enumerable.Range(0, _inFlight).Select(async _ =>
        {
            while (!isDone())
            {
                var since = Stopwatch.StartNew();
                try
                {
                    await full.SetAsync($"{Interlocked.Increment(ref _overwrites) % count}", _data, cancel: Cancel);
                }
                catch (CheckpointException overtaken) when (overtaken.Status == AisStatus.TryAgain && since.Elapsed < CallTimeout / 2)
                {
                    Interlocked.Decrement(ref _overwrites); // A later write found room first.
                }
            }
        }));

    private async Task ExportAsync(TrialHost host, bool mayGiveUp)
    {
        var run = await ProgramRun.OfAsync(host.Socket, [Tool, "export", "--replace", "/dev/null"], Cancel);
        if (run.ExitCode != 0 && !(mayGiveUp && run.Text.Contains("too little memory to keep a snapshot", StringComparison.Ordinal)))
            throw new TrialException(run.Text);
        CheckPeak(run.ExitCode == 0 ? "exported" : "an export was given up for lack of memory");
    }

    private void Sample()
    {
        lock (_sampling)
            _peak = Math.Max(_peak, Hosts.Max(host => host.StatusBytes("RssAnon:", "RssShmem:", "VmPTE:")));
    }

    private void CheckPeak(string step)
    {
        Report.Say($"{step}: {_overwrites} overwrites so far, peak {_peak >> 20} of {_mebibytes} MiB");
        if (_peak > (long)_mebibytes << 20)
            throw new TrialException("a host has exceeded its limit");
    }
}
