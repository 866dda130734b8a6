using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Takeovers;

/// <summary>
/// One host after the other is killed, or paused and killed only after the failover. It is the primary of the checkpoint, is the home of
/// its name, and serves the leader. Every second victim is the oldest host, which has Sharding's coordinator. The others are the primary
/// of <see cref="ActiveNames"/>, unless the oldest is. A standby at another host opens the checkpoint by its name, reads it and becomes
/// the leader, and a third client writes all the time.
/// </summary>
public sealed class TakeoverTrial(TrialOptions options, bool pauses) : Trial(options)
{
    private const string Role = "takeover";
    private const string Overlap = "two leaders at once, s";

    protected override string Summary => $"two programs took themselves for the leader {Report.Samples(Overlap).Count()} times; "
        + $"{Report.Total("allowed errors")} calls asked again; {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        var count = Options.Number("hosts");
        await StartInTurnAsync(
            CreateHosts(Site, Options.Has("postgresql") ? PartitionNetwork.Places(count) : TrialPlace.OnLoopback(count)));
        var byAge = Hosts.ToList();
        for (var kill = 1; kill <= Options.Number("rounds"); kill++)
        {
            // Before that checkpoint exists, the first leader will create it at the first host.
            var primary = await PrimaryOfAsync(ActiveNames.Checkpoint) ?? Hosts[0];
            var victim = kill % 2 == 1 ? byAge[0] : primary == byAge[0] ? byAge[^1] : primary;
            byAge = [.. byAge.Except([victim]), victim];
            await StepAsync($"kill {kill}, {victim.Name}", () => TakeOverAsync(victim));
        }

        ExpectNoErrorInLogs();
    }

    private async Task TakeOverAsync(TrialHost victim)
    {
        var at = Hosts.ToList().IndexOf(victim);
        var active = await ConnectAsync(victim.LocalOptions);
        var standby = await ConnectAsync(Hosts[(at + 1) % Hosts.Count].LocalOptions);
        var third = await ConnectAsync(Hosts[(at + Hosts.Count - 1) % Hosts.Count].LocalOptions);
        var name = NewNameAt(victim);
        var ring = new NumberRing("state");
        await ring.CreateAsync(Own(await active.OpenOrCreateAsync(name, cancel: Cancel)), Cancel);

        var first = new Turn();
        var second = new Turn();
        using var over = new CancellationTokenSource();
        var leading = LeadAsync(active, Role, first.RunAsync, over.Token);
        await first.Began.WaitAsync(Patience, Cancel);
        var following = LeadAsync(standby, Role, second.RunAsync, over.Token);
        var written = Own(await third.OpenAsync(name, cancel: Cancel));
        var writer = Start(new NumberedWriter(third, written, ring, Report) { Allows = call => Wait.IsTransient(call.Status) });
        await PauseAsync(0.5);
        await TakeGapsAsync(writer);

        var killed = TimeProvider.System.GetUtcNow();
        if (pauses)
            victim.Stop();
        else
            victim.Kill();
        var opened = await ReadAsStandbyAsync(standby, name, ring) - killed;
        var led = await second.Began.WaitAsync(Patience, Cancel) - killed;
        await PauseAsync(0.5);
        var gap = (await TakeGapsAsync(writer))[0].Longest;
        var told = await first.Lost.WaitAsync(Patience, Cancel) - killed;
        victim.Kill();
        if (second.Fencing <= first.Fencing)
            Report.Fault($"fencing number {second.Fencing} after {first.Fencing}");

        await over.CancelAsync();
        await Task.WhenAll(leading, following, writer.EndAsync());
        await standby.UnlinkAsync(name, Cancel);
        var takeover = (await standby.Calls.CallAsync<SessionProtocol.Takeovers>(new SessionProtocol.GetTakeovers(), Cancel)).Rows[^1];
        Record(opened, gap, led, told, found: AisTime.ToUtc(takeover.At + takeover.Found) - killed);
        await StartAsync(victim);
    }

    /// <summary>As a standby does that takes over: it asks again at once where it is told to.</summary>
    /// <returns>When it had read the checkpoint.</returns>
    private async Task<DateTimeOffset> ReadAsStandbyAsync(CheckpointClient standby, CheckpointName name, NumberRing ring)
    {
        while (true)
        {
            try
            {
                await using var found = await standby.OpenAsync(name, cancel: Cancel);
                var written = ring.Acknowledged.LastOrDefault().Number;
                var state = (await ring.ReadAsync(found, Cancel)).Max();
                if (state < written)
                    Report.Fault($"the standby read {state} after {written} was acknowledged");
                return TimeProvider.System.GetUtcNow();
            }
            catch (CheckpointException busy) when (busy.Status == AisStatus.TryAgain)
            {
                Report.Count("allowed errors");
            }
        }
    }

    private void Record(TimeSpan opened, TimeSpan gap, TimeSpan led, TimeSpan told, TimeSpan found)
    {
        Report.Sample("open by name and read, s", opened.TotalSeconds);
        Report.Sample("without a write, s", gap.TotalSeconds);
        Report.Sample("until the next is active, s", led.TotalSeconds);
        Report.Sample("until the loss is found, s", found.TotalSeconds);
        Report.Sample("until its program is told, s", told.TotalSeconds);
        if (told > led)
            Report.Sample(Overlap, (told - led).TotalSeconds);

        // compare_failovers in lib/steps.bash reads the three numbers of this line.
        Report.Say($"{Report.Step}: opened and read after {opened.TotalMilliseconds:0} ms, {gap.TotalMilliseconds:0} ms without a write, "
            + $"active after {led.TotalMilliseconds:0} ms");
    }

    /// <summary>One turn of a program as the leader, and when it began and ended.</summary>
    private sealed class Turn
    {
        private readonly TaskCompletionSource<DateTimeOffset> _began = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly TaskCompletionSource<DateTimeOffset> _lost = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task<DateTimeOffset> Began => _began.Task;

        public Task<DateTimeOffset> Lost => _lost.Task;

        public long Fencing { get; private set; }

        public async Task RunAsync(long fencing, CancellationToken lost)
        {
            if (Began.IsCompleted)
                return; // Its host is back, and it may lead again.
            await using var registration = lost.Register(() => _lost.TrySetResult(TimeProvider.System.GetUtcNow()));
            Fencing = fencing;
            _began.SetResult(TimeProvider.System.GetUtcNow());
            await Lost;
        }
    }
}
