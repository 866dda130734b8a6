using System.Threading.Channels;
using Checkpoint.Client;

namespace Checkpoint.Tests.Replicated;

/// <summary>One instance of an application with the replicated state "counts", whose terms the test gets.</summary>
internal sealed class Instance : IAsyncDisposable
{
    private readonly Channel<(LeaderState<Count> State, Task Ended)> _terms = Channel.CreateUnbounded<(LeaderState<Count>, Task)>();
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    public Instance(ICheckpointClient client, CheckpointAttributes? attributes = null) =>
        _running = client.RunReplicatedAsync("counts", Counts.Codec, LeadAsync, attributes, _stop.Token);

    public bool HasStopped => _running.IsCompleted;

    public async Task<(LeaderState<Count> State, Task Ended)> NextTermAsync()
    {
        var next = _terms.Reader.ReadAsync().AsTask();
        await await Task.WhenAny(next, _running).WaitAsync(Counts.Patience);
        return await next;
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.WaitAsync(Counts.Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task LeadAsync(LeaderState<Count> state, CancellationToken ended)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var registration = ended.Register(end.SetResult);
        _terms.Writer.TryWrite((state, end.Task));
        await end.Task;
    }
}
