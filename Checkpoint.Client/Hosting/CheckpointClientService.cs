using Microsoft.Extensions.Hosting;

namespace Checkpoint.Client;

/// <summary>Ties the client's life to the application's: made at the start, disposed of at the stop.</summary>
/// <param name="client">Makes it. Not before the start, so that wrong options are told together with those of the application's other parts.</param>
internal sealed class CheckpointClientService(Func<CheckpointClient> client, ConnectionLog log) : IHostedService
{
    private CheckpointClient? _client;
    private Task _firstHost = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _client = client();
        if (_client.Options is { IsLocal: true } and ({ ContactPoints.Count: > 0 } or { Tls: not null }))
            log.UnusedOptions();
        _firstHost = AwaitFirstHostAsync(_client);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_client is null)
            return; // The start did not come so far.
        if (!_client.Kept.IsCompleted)
            return; // Whoever needs it is stopped after this. The application's services dispose of it when all have stopped.
        await _client.DisposeAsync().ConfigureAwait(false);
        await _firstHost.ConfigureAwait(false);
    }

    /// <summary>A connection that never was does not change either, so nothing else would be said of it.</summary>
    private async Task AwaitFirstHostAsync(CheckpointClient joining)
    {
        if (!await joining.SettlesAsync().ConfigureAwait(false))
            log.NotConnected(joining.Options.ConnectTimeout, joining.Calls.Trouble.Why);
    }
}
