using System.Diagnostics;
using System.Globalization;
using Checkpoint.Client;

namespace Checkpoint.Trials.Limits;

/// <summary>
/// A host that believes it is in a small container is filled until it refuses. While all its sections are overwritten, it is exported and
/// joined by a second host, which is then restarted. Nothing enforces the limit:
/// the trial fails if the memory that the kernel cannot reclaim ever exceeds it.
/// </summary>
/// <param name="bytes">Of each section.</param>
public sealed class ContainerTrial(int mebibytes, int bytes, string tool, TrialSite site, TextWriter output)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromMinutes(2);

    private readonly byte[] _data = new byte[bytes];
    private readonly int _inFlight = Math.Clamp((4 << 20) / bytes, 1, 64);
    private readonly List<Process> _processes = [];
    private long _peak;
    private long _overwrites;
    private volatile bool _isOver;

    /// <exception cref="TrialException">The limit was exceeded, or content was lost.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        var hosts = TrialHost.Of(site with { OnStarted = _processes.Add, Settings = ["checkpoint.store.level=background"] }, 2);
        await using var first = hosts[0];
        await using var second = hosts[1];
        first.Start();
        await first.ReadyAsync(cancel);
        await using var sampler = TimeProvider.System.CreateTimer(_ => Sample(), null, TimeSpan.Zero, TimeSpan.FromMilliseconds(5));
        var options = LimitCluster.LocalTo(first) with { CallTimeout = CallTimeout };
        await using var client = await CheckpointClient.ConnectAsync(options, cancel);
        await using var full = await client.OpenOrCreateAsync("full", new() { MaxSections = int.MaxValue, MaxSectionSize = bytes }, cancel: cancel);
        var count = await FillAsync(full, cancel);
        Report($"filled with {(long)count * bytes >> 20} MiB in {count} sections");
        await OverwriteAsync(full, count, () => _overwrites >= count, cancel);
        Report("overwritten");
        var load = OverwriteAsync(full, count, () => _isOver, cancel);
        await ExportAsync(first, mayGiveUp: true, cancel);
        second.Start();
        await second.ReadyAsync(cancel);
        _isOver = true;
        await load;
        Report("joined by a second host");
        lock (_processes)
            second.Kill();
        second.Start();
        await second.ReadyAsync(cancel);
        Report("the second host was restarted with its store");
        await ExportAsync(first, mayGiveUp: false, cancel);
        if (await ProgramRun.OfAsync(second.Socket, [tool, "verify", "--timeout", "60s"], cancel) is { ExitCode: not 0 } differs)
            throw new TrialException(differs.Text);
        Report("both replicas are equal");
    }

    private async Task<int> FillAsync(ICheckpoint full, CancellationToken cancel)
    {
        for (var count = 0; ; count += _inFlight)
        {
            try
            {
                await Task.WhenAll(Enumerable.Range(count, _inFlight).Select(id => full.SetAsync($"{id}", _data, cancel: cancel).AsTask()));
            }
            catch (CheckpointException refused) when (refused.Status is AisStatus.NoResources or AisStatus.NoMemory)
            {
                output.WriteLine(refused.Message);
                return count;
            }
        }
    }

    private Task OverwriteAsync(ICheckpoint full, int count, Func<bool> isDone, CancellationToken cancel) =>
        Task.WhenAll(Enumerable.Range(0, _inFlight).Select(async _ =>
        {
            while (!isDone())
            {
                var since = Stopwatch.StartNew();
                try
                {
                    await full.SetAsync($"{Interlocked.Increment(ref _overwrites) % count}", _data, cancel: cancel);
                }
                catch (CheckpointException overtaken) when (overtaken.Status == AisStatus.TryAgain && since.Elapsed < CallTimeout / 2)
                {
                    Interlocked.Decrement(ref _overwrites); // A later write found room first.
                }
            }
        }));

    private async Task ExportAsync(TrialHost host, bool mayGiveUp, CancellationToken cancel)
    {
        var run = await ProgramRun.OfAsync(host.Socket, [tool, "export", "--replace", "/dev/null"], cancel);
        if (run.ExitCode != 0 && !(mayGiveUp && run.Text.Contains("too little memory to keep a snapshot", StringComparison.Ordinal)))
            throw new TrialException(run.Text);
        Report(run.ExitCode == 0 ? "exported" : "an export was given up for lack of memory");
    }

    private void Sample()
    {
        lock (_processes)
            foreach (var process in _processes.ToArray().Where(process => process is { HasExited: false }))
                _peak = Math.Max(_peak, File.ReadLines($"/proc/{process.Id}/status").Sum(line => line.Split() switch
                {
                    ["RssAnon:" or "RssShmem:" or "VmPTE:", .., var size, _] => long.Parse(size, CultureInfo.InvariantCulture) << 10,
                    _ => 0,
                }));
    }

    private void Report(string step)
    {
        output.WriteLine($"{step}: {_overwrites} overwrites so far, peak {_peak >> 20} of {mebibytes} MiB");
        if (_peak > (long)mebibytes << 20)
            throw new TrialException("a host has exceeded its limit");
    }
}
