using System.Diagnostics;
using Checkpoint.Client;

namespace Checkpoint.Trials.Relays;

/// <summary>Kills and pauses relays and hosts, under a C writer at each relay and .NET programs that compete for one leadership.</summary>
public sealed class RelayTrial(string ring, int seed, TextWriter output)
{
    private const int Candidates = 4;
    private const int WarmUpParts = 5;

    private readonly Random _random = new(seed);
    private readonly List<RingWriter> _writers = [];
    private readonly List<TimeSpan> _delays = [];
    private readonly Lock _gate = new();
    private (int Relay, long Fencing, CancellationToken Lost) _leader = (0, 0, new(canceled: true));
    private int _terms;
    private int _overlaps;

    /// <summary>Runs each kind of fault at least once.</summary>
    /// <returns>The slowest write at another relay while a relay was killed or paused.</returns>
    /// <exception cref="TrialException">A write was lost or reordered, a handle has ended, or there were two leaders.</exception>
    public async Task<TimeSpan> RunAsync(TrialSite site, int count, TimeSpan time, CancellationToken cancel)
    {
        await using var cluster = await TrialCluster.StartAsync(site, "c", cancel);
        await using var relays = new RelayGroup(cluster, count);
        await RelayGroup.StartAsync(relays.All, cancel);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        var leading = Task.WhenAll(relays.All.Take(Candidates).Select((relay, index) => LeadAsync(relay, index, stop.Token)));
        try
        {
            _writers.AddRange(relays.All.Select(relay => new RingWriter(ring, relay)));
            await WarmUpAsync(time / 10, cancel);
            var (watch, faults) = (Stopwatch.StartNew(), 0);

            // Hosts are left alone at first, so that a delay can be put down to the relay.
            for (var round = 0; round < 2 || watch.Elapsed < time / 4; round++, faults++)
                await DisturbRelayAsync(relays.All, isKill: round % 2 == 0, cancel);
            for (var round = 0; round < 2 || watch.Elapsed < time; round++, faults += 2)
                await DisturbBothAsync(cluster.Hosts, relays.All, isKill: round % 2 == 0, cancel);
            await ProgressAsync(cancel);
            await Task.WhenAll(_writers.Select(writer => writer.EndAsync()));
            await stop.CancelAsync();
            await leading;
            output.WriteLine($"{faults} faults in {watch.Elapsed.TotalMinutes:0.0} minutes; {_writers.Sum(writer => writer.Writes)} writes, "
                + $"none lost or reordered; {_terms} leaders, {_overlaps} beside another");
            return _overlaps == 0 && _terms > 0 ? _delays.Max() : throw new TrialException("there was not exactly one leader");
        }
        finally
        {
            _writers.ForEach(writer => writer.Dispose());
        }
    }

    private Task ProgressAsync(CancellationToken cancel) => Task.WhenAll(_writers.Select(writer => writer.ProgressAsync(cancel)));

    private int NextRelay() => _random.Next(2) == 0 ? _leader.Relay : _random.Next(_writers.Count);

    /// <summary>New processes delay writes while they compile, also without a fault.</summary>
    private async Task WarmUpAsync(TimeSpan time, CancellationToken cancel)
    {
        await ProgressAsync(cancel);
        _writers.ForEach(writer => writer.TakeSlowest());
        for (var part = 0; part < WarmUpParts; part++)
        {
            await Task.Delay(time / WarmUpParts, TimeProvider.System, cancel);
            output.WriteLine($"warm-up without a fault, slowest write: {_writers.Max(writer => writer.TakeSlowest()).TotalMilliseconds:0} ms");
        }
    }

    private async Task DisturbRelayAsync(IReadOnlyList<TrialHost> relays, bool isKill, CancellationToken cancel)
    {
        await ProgressAsync(cancel);
        _writers.ForEach(writer => writer.TakeSlowest());
        var victim = NextRelay();
        var others = _writers.Where((_, index) => index != victim).ToList();
        await InterruptAsync(relays[victim], isKill, cancel);
        var away = others.Max(writer => writer.TakeSlowest());
        await ResumeAsync(relays[victim], isKill, cancel);
        await ProgressAsync(cancel);
        var back = others.Max(writer => writer.TakeSlowest());
        _delays.AddRange(away, back);
        output.WriteLine($"  slowest write at another relay: {away.TotalMilliseconds:0} ms, and {back.TotalMilliseconds:0} ms during its return");
    }

    private async Task DisturbBothAsync(IReadOnlyList<TrialHost> hosts, IReadOnlyList<TrialHost> relays, bool isKill, CancellationToken cancel)
    {
        var relay = DisturbAsync(relays[NextRelay()], _random.Next(2) == 0, cancel);
        await Task.WhenAll(relay, DisturbAsync(hosts[_random.Next(hosts.Count)], isKill, cancel));
        await ProgressAsync(cancel);
        await Task.Delay(TimeSpan.FromSeconds(2), TimeProvider.System, cancel); // Whether a paused host exits shows only by waiting.
        await RelayGroup.StartAsync(hosts.Where(host => host.ExitCode is not null), cancel);
    }

    private async Task DisturbAsync(TrialHost process, bool isKill, CancellationToken cancel)
    {
        await InterruptAsync(process, isKill, cancel);
        await ResumeAsync(process, isKill, cancel);
    }

    private async Task InterruptAsync(TrialHost process, bool isKill, CancellationToken cancel)
    {
        var time = TimeSpan.FromMilliseconds(_random.Next(200, 3000));
        output.WriteLine($"{(isKill ? "kill" : "pause")} {process.Name} for {time.TotalSeconds:0.0} s");
        if (isKill)
            process.Kill();
        else
            process.Stop();
        await Task.Delay(time, TimeProvider.System, cancel);
    }

    private static async Task ResumeAsync(TrialHost process, bool isKill, CancellationToken cancel)
    {
        if (isKill)
            await RelayGroup.StartAsync([process], cancel);
        else
            process.Continue();
    }

    private async Task LeadAsync(TrialHost relay, int index, CancellationToken stop)
    {
        await using var client = await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = relay.Socket }, stop);
        try
        {
            await client.RunAsActiveAsync("relays", WorkAsync, stop);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The trial is over.
        }

        Task WorkAsync(long fencing, CancellationToken lost)
        {
            lock (_gate)
            {
                if (!lost.IsCancellationRequested)
                {
                    _overlaps += _leader.Lost.IsCancellationRequested && fencing >= _leader.Fencing ? 0 : 1;
                    (_leader, _terms) = ((index, fencing, lost), _terms + 1);
                }
            }

            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
        }
    }
}
