namespace Checkpoint.Trials.Promises;

/// <summary>Calls while things fail.</summary>
public static class Attempt
{
    public static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(200);

    /// <summary>As long as the trial waits for the service after a fault.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <returns>OK, what any call may end in while hosts fail, or one of <paramref name="expected"/>.</returns>
    /// <exception cref="CheckpointException">Any other refusal.</exception>
    public static async Task<AisStatus> OnceAsync(Func<Task> calls, params AisStatus[] expected)
    {
        try
        {
            await calls();
            return AisStatus.Ok;
        }
        catch (CheckpointException fault) when (Wait.IsOutage(fault.Status) || expected.Contains(fault.Status))
        {
            return fault.Status;
        }
    }

    /// <summary>For what does no harm when it is done twice.</summary>
    /// <exception cref="CheckpointException">It is refused, or nobody serves for minutes.</exception>
    public static Task<T> UntilServedAsync<T>(Func<ValueTask<T>> call, CancellationToken cancel) =>
        Wait.RetryAsync(call, Wait.IsOutage, Patience, cancel);

    /// <summary>A handle for each client.</summary>
    public static Task<ICheckpoint[]> OpenAsync(IEnumerable<ICheckpointClient> clients, string name, CheckpointAttributes attributes, CancellationToken cancel) =>
        Task.WhenAll(clients.Select(client => UntilServedAsync(() => client.OpenOrCreateAsync(name, attributes, cancel: cancel), cancel)));

    /// <summary>Is cut short by <paramref name="over"/>.</summary>
    public static Task PauseAsync(TimeSpan length, CancellationToken over) => Task.WhenAny(Task.Delay(length, TimeProvider.System, over));
}
