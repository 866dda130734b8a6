using Microsoft.Extensions.Hosting;

namespace Checkpoint.Client;

/// <summary>
/// Opens an application's own checkpoint at its start, if it exists. The first call may come too late, because the earlier retention runs
/// until then. The application's start does not wait for this.
/// </summary>
/// <param name="client">Null in a test that has replaced the checkpoint and registers no client.</param>
/// <param name="open">Opens the checkpoint as its owner.</param>
internal sealed class OwnerStart(ICheckpointClient? client, CheckpointName name, Func<CancellationToken, Task> open)
    : IHostedService, IDisposable
{
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Ends when nothing is left to do.</summary>
    public Task Completion { get; private set; } = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (client is not null)
            Completion = RunAsync(client, _stop.Token);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => _stop.CancelAsync();

    /// <summary>The source has no timer to free, and a test server may stop its services after it has disposed of them.</summary>
    public void Dispose() => _stop.Cancel();

    private async Task RunAsync(ICheckpointClient connected, CancellationToken stop)
    {
        while (true)
        {
            try
            {
                await connected.DescribeAsync(name, stop).ConfigureAwait(false);
                await open(stop).ConfigureAwait(false);
                return;
            }
            catch (CheckpointException outage) when (outage.Status.IsOutageOrShortage())
            {
                await Task.Delay(OwnerRaise.RetryInterval, OwnerRaise.ClockOf(connected), stop).ConfigureAwait(false);
            }
            catch (CheckpointException refused)
            {
                // The first call creates a checkpoint that is absent, and a closed client has logged its own end.
                if (refused.Status != AisStatus.NotExist && refused.Status != AisStatus.BadHandle)
                    CheckpointClient.Warn(connected, $"Could not open checkpoint '{name}': {refused.Reason}.");
                return;
            }
        }
    }
}
