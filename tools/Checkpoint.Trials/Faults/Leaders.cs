using Checkpoint.Trials.Promises;

namespace Checkpoint.Trials.Faults;

/// <summary>Programs that all want to be the active one of a name, and take turns. Thread-safe.</summary>
/// <param name="fault">Is told of turns that contradict one another.</param>
public sealed class Leaders(Action<string> fault) : IAsyncDisposable
{
    private const string Role = "leader";
    private const int Programs = 3;

    /// <summary>Some are longer than a host that stands still keeps its client.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(4);

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly List<CheckpointClient> _clients = [];
    private readonly CancellationTokenSource _over = new();
    private readonly Lock _gate = new();
    private readonly TurnJudge _judge = new();
    private readonly Stopwatch _since = Stopwatch.StartNew();
    private TaskCompletionSource _next = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _work = Task.CompletedTask;

    public int Turns => _judge.Turns;

    /// <inheritdoc cref="TurnJudge.LongestOverlap"/>
    public TimeSpan LongestOverlap => _judge.LongestOverlap;

    public async Task StartAsync(IReadOnlyList<TrialHost> hosts, int seed, CancellationToken cancel)
    {
        for (var i = 1; i <= Programs; i++)
            _clients.Add(await CheckpointClient.ConnectAsync(TrialHost.ContactOf(hosts, $"lead-{i}"), cancel));
        _work = Task.WhenAll(_clients.Select((client, i) => AskAsync(client, new Random(seed + i))));
    }

    /// <summary>After a fault somebody becomes active again.</summary>
    public async Task NextAsync(CancellationToken cancel)
    {
        Task next;
        lock (_gate)
            next = _next.Task;
        if (await Task.WhenAny(next, _work, Task.Delay(Patience, TimeProvider.System, cancel)) != next)
            fault(string.Create(CultureInfo.InvariantCulture, $"no program has become active for {Patience.TotalSeconds} s"));
    }

    public async ValueTask DisposeAsync()
    {
        await _over.EndAsync(_work);
        foreach (var client in _clients)
            await client.DisposeAsync();
    }

    private async Task AskAsync(CheckpointClient client, Random random)
    {
        while (true)
            await client.RunAsActiveAsync(Role, (fencing, lost) => LeadAsync(fencing, TurnMax * random.NextDouble(), lost), _over.Token);
    }

    private async Task LeadAsync(long fencing, TimeSpan length, CancellationToken lost)
    {
        Begin(fencing);
        await Task.WhenAny(Task.Delay(length, TimeProvider.System, lost)); // Not awaited itself: that the turn is lost is no fault.
        End(fencing);
    }

    private void Begin(long fencing)
    {
        lock (_gate)
        {
            if (_judge.Begin(fencing, _since.Elapsed) is { } wrong)
                fault(wrong);
            _next.SetResult();
            _next = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    private void End(long fencing)
    {
        lock (_gate)
            if (_judge.End(fencing, _since.Elapsed) is { } wrong)
                fault(wrong);
    }
}
