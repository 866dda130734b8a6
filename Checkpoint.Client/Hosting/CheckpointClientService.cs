using Microsoft.Extensions.Hosting;

namespace Checkpoint.Client;

/// <summary>Makes the client at the application's start. <see cref="ClientOwner"/> ends it.</summary>
/// <param name="client">Makes it. Not before the start, so that wrong options are told together with those of the application's other parts.</param>
internal sealed class CheckpointClientService(Func<ICheckpointClient> client, ConnectionLog log) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (client().Unwrap() is not { } made)
            return Task.CompletedTask;
        if (made.Options is { IsLocal: true } and ({ ContactPoints.Count: > 0 } or { Tls: not null }))
            log.UnusedOptions();
        _ = AwaitFirstHostAsync(made);
        return Task.CompletedTask;
    }

    /// <summary>Services that stop later, or are only disposed of, still need the client.</summary>
    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>A connection that never was does not change either, so nothing else would be said of it.</summary>
    private async Task AwaitFirstHostAsync(CheckpointClient joining)
    {
        if (!await joining.SettlesAsync().ConfigureAwait(false))
            log.NotConnected(joining.Options.ConnectTimeout, joining.Calls.Trouble.Why);
    }
}
