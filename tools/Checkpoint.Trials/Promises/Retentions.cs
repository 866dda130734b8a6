namespace Checkpoint.Trials.Promises;

/// <summary>
/// S9. One checkpoint after the other is held open for longer than its retention, closed, and watched until it is gone, regardless of windows. Each move of its
/// entity may put the end off by <c>reattach-grace</c>, so one that stays is only wrong when the faults are over.
/// </summary>
public sealed class Retentions(Action<string> wrong)
{
    private const string Held = "held beyond their retention";
    private const string Ended = "ended";

    private static readonly TimeSpan Retention = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan Hold = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(1);

    public Tally Tally { get; } = new("S9", wrong, Held, Ended);

    /// <param name="calm">The faults are over: it ends when all that were closed are gone.</param>
    public async Task WorkAsync(IReadOnlyList<ICheckpointClient> clients, CancellationToken calm, CancellationToken cancel)
    {
        List<Task> closed = [];
        for (var life = 1; !calm.IsCancellationRequested; life++)
        {
            var (client, name, unused) = (clients[life % clients.Count], $"safCkpt=faults-retained-{life}", Stopwatch.StartNew());
            ICheckpoint? handle = null;
            await Attempt.OnceAsync(async () => handle = await client.OpenOrCreateAsync(name, new CheckpointAttributes { Retention = Retention }, cancel: cancel));
            if (handle is null)
                await Attempt.PauseAsync(Look, calm);
            else if (await HoldAsync(client, handle, unused, calm, cancel) is { } sinceOpen)
                closed.Add(CloseAsync(client, handle, sinceOpen, calm, cancel));
        }

        await Task.WhenAll(closed);
    }

    /// <returns>The time since it was certainly open; null when it is gone, or the faults are over.</returns>
    private async Task<Stopwatch?> HoldAsync(ICheckpointClient client, ICheckpoint handle, Stopwatch unused, CancellationToken calm, CancellationToken cancel)
    {
        for (var held = Stopwatch.StartNew(); !calm.IsCancellationRequested; await Attempt.PauseAsync(Look, calm))
        {
            var asked = Stopwatch.StartNew();
            switch (await Attempt.OnceAsync(() => UseAsync(client, handle, cancel), AisStatus.NotExist, AisStatus.BadHandle))
            {
                case AisStatus.Ok when held.Elapsed > Hold:
                    Tally.Add(Held);
                    return asked;
                case AisStatus.Ok:
                    unused = asked;
                    break;
                case AisStatus.NotExist or AisStatus.BadHandle:
                    Tally.Judged(Ended, Judges.Gone($"{handle.Name}, not closed,", Retention, unused.Elapsed));
                    await handle.DisposeAsync();
                    return null;
            }
        }

        return null;
    }

    /// <summary>The name too: a retention that ends while somebody may still come back takes only that.</summary>
    private static async Task UseAsync(ICheckpointClient client, ICheckpoint handle, CancellationToken cancel)
    {
        await handle.GetStatusAsync(cancel);
        await client.DescribeAsync(handle.Name, cancel);
    }

    private async Task CloseAsync(ICheckpointClient client, ICheckpoint handle, Stopwatch unused, CancellationToken calm, CancellationToken cancel)
    {
        var (name, sinceCalm, isClosed) = (handle.Name.ToString(), new Stopwatch(), false);
        for (; ; await Task.Delay(Look, TimeProvider.System, cancel))
        {
            isClosed = isClosed || await Attempt.OnceAsync(async () => await handle.CloseAsync(cancel), AisStatus.BadHandle) is AisStatus.Ok or AisStatus.BadHandle;
            if (calm.IsCancellationRequested)
                sinceCalm.Start();
            var overdue = Judges.StillThere(name, Retention, sinceCalm.Elapsed);
            var isGone = await Attempt.OnceAsync(async () => await client.DescribeAsync(handle.Name, cancel), AisStatus.NotExist) == AisStatus.NotExist;
            if (isGone || overdue is not null)
            {
                Tally.Judged(Ended, isGone ? Judges.Gone(name, Retention, unused.Elapsed) : overdue);
                return;
            }
        }
    }
}
