namespace Checkpoint.Trials.Promises;

/// <summary>The properties that the history of one synchronous checkpoint does not show. Each has a few calls a second on checkpoints of its own, and a judge.</summary>
/// <param name="wrong">Is told what breaks one.</param>
public sealed class PromiseWatch(IReadOnlyList<TrialHost> hosts, Action<string> wrong) : IAsyncDisposable
{
    private readonly AsynchronousWriter[] _writers = [new("S2", CreationFlags.WriteActiveReplica, wrong), new("S3", CreationFlags.WriteActiveReplicaWeak, wrong)];
    private readonly CrowdedCheckpoint _crowded = new(wrong);
    private readonly Retentions _retentions = new(wrong);
    private readonly OpenerCount _openers = new(wrong);
    private readonly HostComparison _comparison = new(hosts, wrong);
    private readonly CancellationTokenSource _calm = new();
    private readonly CancellationTokenSource _disposed = new();
    private Task _retaining = Task.CompletedTask;

    /// <param name="clients">Five at least, which move to another host when their own fails.</param>
    public async Task StartAsync(IReadOnlyList<ICheckpointClient> clients, CancellationToken cancel)
    {
        await Task.WhenAll([.. _writers.Select((writer, i) => writer.StartAsync(clients[i], cancel)), _crowded.StartAsync(clients.Skip(_writers.Length), cancel), _openers.StartAsync(clients, cancel)]);
        _retaining = WatchAsync("retentions", _retentions.WorkAsync(clients, _calm.Token, _disposed.Token));
    }

    /// <summary>While the faults of a window strike.</summary>
    public Task WorkAsync(int window, CancellationToken over) =>
        Task.WhenAll([.. _writers.Select(writer => WatchAsync(writer.Name, writer.WorkAsync(window, over))), WatchAsync(CrowdedCheckpoint.Name, _crowded.WorkAsync(over))]);

    /// <summary>All hosts serve, and nobody writes.</summary>
    /// <param name="checkpoint">Is compared too.</param>
    public Task AtRestAsync(string checkpoint, CancellationToken cancel)
    {
        string[] names = [checkpoint, CrowdedCheckpoint.Name, .. _writers.Select(writer => writer.Name)];
        return Task.WhenAll([.. names.Select(name => WatchAsync($"{name} at rest", _comparison.AtRestAsync(name, cancel))), WatchAsync("openers", _openers.AtRestAsync(cancel))]);
    }

    /// <summary>After the last window: what takes longer than windows wait.</summary>
    public async Task EndAsync(CancellationToken cancel)
    {
        await _calm.CancelAsync();
        await Task.WhenAll(_retaining, _openers.EndAsync(cancel)).WaitAsync(cancel);
    }

    public async ValueTask DisposeAsync()
    {
        await _disposed.CancelAsync();
        await _calm.CancelAsync();
        await _retaining;
        _calm.Dispose();
        _disposed.Dispose();
    }

    /// <summary>How much each has judged, in one line.</summary>
    public override string ToString() =>
        string.Join<Tally>("; ", [.. _writers.Select(writer => writer.Tally), _retentions.Tally, _crowded.Iterations, _openers.Tally, _crowded.Races, _comparison.Tally]);

    private async Task WatchAsync(string what, Task work)
    {
        try
        {
            await work;
        }
        catch (Exception fault) when (fault is CheckpointException or OperationCanceledException && _disposed.IsCancellationRequested)
        {
            // The run has broken off, has said why, and takes the clients away.
        }
        catch (CheckpointException fault)
        {
            wrong($"a call was refused as none should ({what}): {fault.Message}");
        }
    }
}
