namespace Checkpoint.Trials.Pairs;

/// <summary>The sample Charging as one part of a mixed load, while others cause the faults of the hosts.</summary>
internal sealed class SoakPair : IDisposable
{
    private const int Sessions = 2000;
    private const int RequestsPerSecond = 100;

    /// <summary>A takeover can meet the longest outage of the hosts.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    private static readonly Signal[] Signals = [Signal.Kill, Signal.Term, Signal.Stop];

    private readonly ChargeLedger _ledger = new(Sessions);
    private readonly Dictionary<ChargingInstance, TrialHost> _places;
    private readonly ChargeCallers _callers;
    private readonly TrialReport _report;
    private readonly CancellationToken _cancel;

    /// <param name="places">The host or relay of each of the two instances.</param>
    public SoakPair(TrialOptions options, TrialReport report, TrialHost[] places, CancellationToken cancel)
    {
        _places = places.ToDictionary(place =>
            new ChargingInstance($"charging-{place.Name}", options, host => $"Transport=Socket;SocketPath={host.Socket}"));
        _callers = new(Sessions, [.. _places.Keys.Select(instance => instance.Url)], _ledger, report);
        _report = report;
        _cancel = cancel;
    }

    private ChargingInstance Active => _places.Keys.MaxBy(instance => instance.LastWork?.Fencing ?? 0)!;

    private long LastFencing => Active.LastWork?.Fencing ?? 0;

    public async Task StartAsync()
    {
        foreach (var (instance, place) in _places)
            instance.Start(place);
        await WorkAfterAsync(0);
        await _callers.FillAsync(_cancel);
    }

    /// <summary>Runs until <see cref="EndCalls"/>.</summary>
    public Task CallAsync(Random random) => _callers.RunAsync(RequestsPerSecond, random, _cancel);

    public void EndCalls() => _callers.End();

    /// <summary>The active is killed, deployed or frozen, in turn. It returns when both instances run again.</summary>
    public async Task TakeOverAsync(int round)
    {
        await Task.WhenAll(_places.Keys.Select(instance => instance.Loaded)).WaitAsync(Patience, _cancel);
        var signal = Signals[round % Signals.Length];
        var active = Active;
        var fencing = LastFencing;
        active.Send(signal);
        await WorkAfterAsync(fencing);
        _report.Count("takeovers");
        if (signal == Signal.Stop)
        {
            active.Send(Signal.Cont);
            return;
        }

        await active.ExitCodeAsync(Patience);
        active.Start(_places[active]);
    }

    /// <summary>To be called when the calls have ended.</summary>
    public async Task JudgeAsync(CheckpointClient client)
    {
        var faults = await new StoredCharges(client, _cancel).JudgeEndAsync(_ledger, Sessions);
        faults.ForEach(_report.Fault);
        _report.Check(
            faults.Count == 0,
            $"the .NET pair has answered {_ledger.Answered.Requests} requests through {_report.Total("takeovers")} takeovers, "
            + $"and {faults.Count} of its totals are wrong");
    }

    public void Dispose()
    {
        _callers.Dispose();
        foreach (var instance in _places.Keys)
            instance.Dispose();
    }

    private Task WorkAfterAsync(long fencing) =>
        Wait.ForAsync("the next leader of the .NET pair", () => Task.FromResult(LastFencing > fencing), Patience, _cancel);
}
