using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;

namespace Checkpoint.Trials.Pairs;

/// <summary>
/// The load of the trial pair. Each caller has sessions of its own, and charges them in turn. It sends a request to either instance until
/// one answers. Whenever another instance answers than before, it repeats its previous request too, as if that answer had been lost.
/// </summary>
internal sealed class ChargeCallers(int sessions, IReadOnlyList<Uri> instances, ChargeLedger ledger, TrialReport report) : IDisposable
{
    public const int Count = 32;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(25);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(1) };
    private readonly ConcurrentDictionary<int, bool> _spared = new();
    private readonly (long At, long Used)[] _lastAnswers = new (long, long)[sessions];
    private readonly Lock _gate = new();
    private readonly DateTimeOffset?[] _firstAnswers = new DateTimeOffset?[instances.Count];
    private volatile bool _isEnding;

    public static string IdOf(int session) => $"s{session}";

    /// <summary>Charges each session once, as fast as the instance answers.</summary>
    public Task FillAsync(CancellationToken cancel) => Task.WhenAll(Enumerable.Range(0, Count).Select(async caller =>
    {
        var instance = 0;
        for (var session = caller; session < sessions; session += Count)
            instance = await ChargeAsync(ledger.Begin(session, units: 1), instance, cancel);
    }));

    /// <summary>Runs until <see cref="End"/>, and leaves no request without an answer.</summary>
    /// <param name="rate">Requests per second of all callers.</param>
    public Task RunAsync(int rate, Random random, CancellationToken cancel) => Task.WhenAll(
        [.. Enumerable.Range(0, Count).Select(caller => CallAsync(caller, rate, new Random(random.Next()), cancel))]);

    public void End() => _isEnding = true;

    /// <summary>Stops charging the sessions whose timers run, since a new request would replace a lost timer.</summary>
    /// <returns>Those sessions with their units. They are at most half of all, so that the load goes on.</returns>
    public List<(int Session, long Used)> SpareRunningTimers()
    {
        List<(int Session, long Used)> running = [];
        lock (_gate)
        {
            var since = Stopwatch.GetTimestamp() - (long)(ChargingInstance.Idle.TotalSeconds * Stopwatch.Frequency);
            var recent = Enumerable.Range(0, sessions).Where(session => _lastAnswers[session].At > since);
            running.AddRange(recent.Take(sessions / 2).Select(session => (session, _lastAnswers[session].Used)));
        }

        foreach (var (session, _) in running)
            _spared[session] = true;
        return running;
    }

    public void SpareNone() => _spared.Clear();

    /// <summary>When that instance has first answered since the last call of this; null if it has not.</summary>
    public DateTimeOffset? TakeFirstAnswer(int instance)
    {
        lock (_gate)
        {
            var first = _firstAnswers[instance];
            _firstAnswers[instance] = null;
            return first;
        }
    }

    public void Dispose() => _http.Dispose();

    private async Task CallAsync(int caller, int rate, Random random, CancellationToken cancel)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds((double)Count / rate));
        var (session, instance) = (caller, 0);
        ChargeRequest? previous = null;
        while (!_isEnding && await pace.WaitForNextTickAsync(cancel))
        {
            session = session + Count < sessions ? session + Count : caller;
            if (_spared.ContainsKey(session))
                continue;
            var request = ledger.Begin(session, random.Next(1, 1000));
            var answering = await ChargeAsync(request, instance, cancel);
            if (answering != instance && previous is { } repeated)
            {
                await ChargeAsync(repeated, answering, cancel);
                report.Count("repeated");
            }

            (previous, instance) = (request, answering);
        }
    }

    /// <returns>The instance that has answered.</returns>
    private async Task<int> ChargeAsync(ChargeRequest request, int instance, CancellationToken cancel)
    {
        for (var since = Stopwatch.StartNew(); since.Elapsed < Patience; instance = (instance + 1) % instances.Count)
        {
            if (await TrySendAsync(request, instances[instance], cancel) is { } answer)
            {
                if (ledger.JudgeAnswer(request, answer) is { } fault)
                    report.Fault(fault);
                lock (_gate)
                {
                    _lastAnswers[request.Session] = (Stopwatch.GetTimestamp(), answer.Used);
                    _firstAnswers[instance] ??= TimeProvider.System.GetUtcNow();
                }

                return instance;
            }

            await Task.Delay(RetryPause, TimeProvider.System, cancel);
        }

        throw new TrialException($"no instance has answered {request} for {Patience.TotalSeconds} s");
    }

    /// <returns>Null if the instance is dead, frozen or a standby.</returns>
    private async Task<ChargeCounters?> TrySendAsync(ChargeRequest request, Uri instance, CancellationToken cancel)
    {
        var url = new Uri(instance, $"{IdOf(request.Session)}/{request.Number}?units={request.Units}");
        try
        {
            using var response = await _http.PutAsync(url, null, cancel);
            if (response.StatusCode is HttpStatusCode.OK or HttpStatusCode.Conflict)
                return await response.Content.ReadFromJsonAsync<ChargeCounters>(cancel);
            if (response.StatusCode != HttpStatusCode.ServiceUnavailable)
                report.Fault($"{url} got {response.StatusCode}");
            return null;
        }
        catch (Exception away) when (away is HttpRequestException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            return null;
        }
    }
}
