namespace Checkpoint.Client.Connection;

/// <summary>
/// The session in which a client claims its leaderships. It has a connection of its own, so that renewals never wait behind content and
/// the host can end it when the process is frozen. It outlives its client while a leader's work still runs.
/// </summary>
/// <param name="settled">Completes when the owner has found its first host, or has ended.</param>
/// <param name="connect">Null: the owner's own session is used.</param>
internal sealed class LeaderSession(CheckpointClient owner, Task settled, Func<CheckpointClient>? connect)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource<string> _closed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _idle = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CheckpointClient? _client;
    private Task? _ended;
    private int _working;

    /// <summary>Completes, with the reason, when the owner has ended.</summary>
    public Task<string> Closed => _closed.Task;

    /// <summary>It is closed, and no work runs.</summary>
    public bool IsIdle => _idle.Task.IsCompleted;

    /// <summary>Connects at its first use, and again if its credentials were refused.</summary>
    public async Task<CheckpointClient> ClientAsync(CancellationToken cancel = default)
    {
        if (connect is null)
            return owner;
        await settled.WaitAsync(cancel).ConfigureAwait(false);
        lock (_gate)
            return Closed.IsCompleted ? owner : _client is { Calls.Connection.Denial: null } ? _client : _client = connect();
    }

    /// <summary>The caller must check <see cref="Closed"/> afterwards.</summary>
    public void BeginWork()
    {
        lock (_gate)
            _working++;
    }

    public void EndWork()
    {
        lock (_gate)
            if (--_working == 0 && Closed.IsCompleted)
                _idle.TrySetResult();
    }

    /// <summary>Tells all work to stop, and ends the session when it has.</summary>
    public Task CloseAsync(string why)
    {
        lock (_gate)
        {
            _closed.TrySetResult(why);
            if (_working == 0 || _client is null)
                _idle.TrySetResult();
            return _ended ??= EndAsync();
        }
    }

    private async Task EndAsync()
    {
        await _idle.Task.ConfigureAwait(false);
        if (_client is not null)
            await _client.DisposeAsync().ConfigureAwait(false);
    }
}
