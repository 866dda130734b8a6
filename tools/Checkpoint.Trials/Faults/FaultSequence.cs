namespace Checkpoint.Trials.Faults;

/// <summary>
/// What fails in one window: the next fault strikes as soon as the service is back after the last one, whether that is over or not, and hosts that have ended
/// are still starting. <see cref="FaultPlan"/> has the rule that spares the content.
/// </summary>
public sealed class FaultSequence(FaultPlan plan, IReadOnlyList<TrialHost> hosts, Recorder recorder, TrialReport report)
{
    /// <summary>What was decided about a silent host before it was heard again has come true by then.</summary>
    private static readonly TimeSpan Settling = TimeSpan.FromSeconds(1);

    /// <summary>The third of three hosts waits until one is back, and a start takes a minute on a busy machine.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly List<(FaultPart Part, Fault Fault, Task Over)> _underWay = [];
    private long _silentUntil;

    /// <exception cref="TrialException">The service does not come back, or hosts do not.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        plan.BeginWindow();
        var sinceLast = Stopwatch.StartNew();
        while (plan.HasMore)
        {
            await TakeEndedAsync();
            var ready = hosts.Except(_underWay.SelectMany(each => each.Fault.Hosts)).Where(host => host.IsReady).ToList();
            IReadOnlyList<TrialHost> whole = Next(ready.Count) is null ? [] : await ClusterView.WholeAsync(ready, cancel);
            if (Next(whole.Count) is { } kind)
            {
                plan.Strikes(kind);
                await StrikeAsync(kind, kind.Make(whole), cancel);
                sinceLast.Restart();
            }
            else if (sinceLast.Elapsed > Patience)
            {
                throw new TrialException($"for {Patience.TotalMinutes} minutes too few hosts have come back for another fault");
            }
            else
            {
                await Task.Delay(Wait.Interval, TimeProvider.System, cancel);
            }
        }

        await Task.WhenAll(_underWay.Select(each => each.Over));
    }

    private FaultKind? Next(int whole) => plan.Next(whole, [.. _underWay.Select(each => each.Part)], IsSettled());

    private bool IsSettled() => !_underWay.Exists(each => each.Fault.MaySilence) && (_silentUntil == 0 || Stopwatch.GetElapsedTime(_silentUntil) > Settling);

    private async Task TakeEndedAsync()
    {
        foreach (var ended in _underWay.Where(each => each.Over.IsCompleted).ToList())
        {
            await ended.Over;
            _underWay.Remove(ended);
            if (ended.Fault.MaySilence)
                _silentUntil = Stopwatch.GetTimestamp();
        }
    }

    private async Task StrikeAsync(FaultKind kind, Fault fault, CancellationToken cancel)
    {
        var others = _underWay.Count(each => !each.Over.IsCompleted);
        var clock = Stopwatch.StartNew();
        await fault.StrikeAsync(cancel);
        var (at, since) = (TimeProvider.System.GetUtcNow(), Stopwatch.StartNew());
        _underWay.Add((kind.Part, fault, MendAsync(fault, clock, cancel)));
        try
        {
            await recorder.Service.NextAsync().WaitAsync(Patience, cancel);
        }
        catch (TimeoutException)
        {
            throw new TrialException($"no change was acknowledged for {Patience.TotalMinutes} minutes after: {fault.Text}");
        }

        report.Count("faults", kind.Name);
        report.Say($"  {at:HH:mm:ss.f} {fault.Text}{(others > 0 ? ", meanwhile" : "")}: served {since.Elapsed.TotalSeconds:0.00} s later");
    }

    private async Task MendAsync(Fault fault, Stopwatch since, CancellationToken cancel)
    {
        await fault.MendAsync(cancel);
        if (fault.ClockShift > TimeSpan.Zero)
            recorder.AddWrongClock(fault.ClockShift, since.Elapsed);
    }
}
