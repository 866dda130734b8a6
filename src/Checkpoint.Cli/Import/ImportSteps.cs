namespace Checkpoint.Cli.Export;

/// <summary>
/// Runs the steps of an import: those of one checkpoint in their order, and several checkpoints side by side. A step's failure comes out of a
/// later call. Not thread-safe.
/// </summary>
internal sealed class ImportSteps
{
    /// <summary>Of the data and ids in flight, unless one section is larger. The smallest hosts take that much.</summary>
    public const int BytesMax = 512 * 1024;

    /// <summary>A small checkpoint has three steps, so 16 of them are made at a time.</summary>
    private const int StepsMax = 48;

    private readonly Queue<(Task Step, long Bytes)> _running = new();
    private Task _last = Task.CompletedTask;
    private long _bytes;

    /// <summary>Ends when the first step of a checkpoint has begun.</summary>
    public Task StartAsync(Func<Task> step)
    {
        _last = Task.CompletedTask;
        return ContinueAsync(bytes: 0, step);
    }

    /// <summary>Ends when the step has its place behind the one before it. It is skipped if that one fails.</summary>
    public async Task ContinueAsync(long bytes, Func<Task> step)
    {
        while (_running.Count >= StepsMax || (_running.Count > 0 && _bytes + bytes > BytesMax))
            await TakeOldest();
        _last = RunAfterAsync(_last, step);
        _running.Enqueue((_last, bytes));
        _bytes += bytes;
    }

    public async Task FinishAsync()
    {
        while (_running.Count > 0)
            await TakeOldest();
    }

    /// <summary>Waits for the steps that have begun, so that an undo finds all that they make. The first failure is reported already.</summary>
    public async Task AbandonAsync() => await Task.WhenAll(_running.Select(running => running.Step)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

    private static async Task RunAfterAsync(Task before, Func<Task> step)
    {
        await before;
        await step();
    }

    private Task TakeOldest()
    {
        var (step, bytes) = _running.Dequeue();
        _bytes -= bytes;
        return step;
    }
}
