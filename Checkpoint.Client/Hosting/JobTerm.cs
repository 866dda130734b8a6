using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Client;

/// <summary>Starts, stops and disposes of one leader job as .NET's host does. It returns only when the job has ended.</summary>
internal sealed partial class JobTerm(BackgroundService job, string name, ILogger logger, TimeProvider clock)
{
    /// <summary>The default shutdown timeout of .NET's host. It applies when the application itself is not stopping.</summary>
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(30);

    private readonly IHostedLifecycleService? _lifecycle = job as IHostedLifecycleService;

    /// <param name="lost">The leadership has ended. This cancels the job's token at once.</param>
    /// <param name="stopping">The application stops. The job's <c>StopAsync</c> then decides when its token is cancelled.</param>
    /// <param name="overdue">The application's shutdown timeout has passed.</param>
    public async Task RunAsync(CancellationToken lost, CancellationToken stopping, CancellationToken overdue)
    {
        using var abort = CancellationTokenSource.CreateLinkedTokenSource(lost, overdue);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(lost, stopping);
        try
        {
            await using (stopping.Register(abort.Cancel))
            {
                await (_lifecycle?.StartingAsync(abort.Token) ?? Task.CompletedTask).ConfigureAwait(false);
                await job.StartAsync(abort.Token).ConfigureAwait(false);
                await (_lifecycle?.StartedAsync(abort.Token) ?? Task.CompletedTask).ConfigureAwait(false);
            }

            await (job.ExecuteTask ?? Task.CompletedTask).WaitAsync(over.Token).ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, clock, over.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            // The job's own outcome is reported below.
        }
        finally
        {
            await StopAsync(abort, stopping.IsCancellationRequested ? Timeout.InfiniteTimeSpan : StopTimeout, overdue).ConfigureAwait(false);
        }

        if (job.ExecuteTask is { IsFaulted: true } failed)
            await failed.ConfigureAwait(false);
    }

    private async Task StopAsync(CancellationTokenSource abort, TimeSpan timeout, CancellationToken overdue)
    {
        // This may be the thread that cancels the job's token, which a StopAsync that blocks must not hold up.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        using var late = new CancellationTokenSource(timeout, clock);
        await using var linked = overdue.Register(late.Cancel);
        await using var warning = late.Token.Register(() => StillRuns(name));
        await TryAsync(() => _lifecycle?.StoppingAsync(late.Token)).ConfigureAwait(false);
        await TryAsync(() => job.StopAsync(late.Token)).ConfigureAwait(false);
        await TryAsync(abort.CancelAsync).ConfigureAwait(false);
        await (job.ExecuteTask ?? Task.CompletedTask).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await TryAsync(() => _lifecycle?.StoppedAsync(late.Token)).ConfigureAwait(false);
        await TryAsync(() => (job as IAsyncDisposable)?.DisposeAsync().AsTask()).ConfigureAwait(false);
    }

    /// <summary>A step that fails must not skip the wait for the job's end.</summary>
    private async Task TryAsync(Func<Task?> step)
    {
        try
        {
            await (step() ?? Task.CompletedTask).ConfigureAwait(false);
        }
        catch (Exception failure)
        {
            StopFailed(failure, name);
        }
    }

    [LoggerMessage(24, LogLevel.Warning, "Leader job '{Name}' has not stopped in time. Its claim is kept until it or its process ends")]
    private partial void StillRuns(string name);

    [LoggerMessage(25, LogLevel.Error, "Leader job '{Name}' failed while it was being stopped")]
    private partial void StopFailed(Exception failure, string name);
}
