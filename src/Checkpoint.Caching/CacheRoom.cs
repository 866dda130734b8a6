using Checkpoint.Client.Connection;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Caching;

/// <summary>
/// Holds writes back while room is made for them: a cache evicts, it does not fail. It works on a thread of its own, since synchronous
/// callers wait for it.
/// </summary>
internal sealed class CacheRoom(SharedCheckpoint shared, CacheEviction eviction, TimeProvider clock)
{
    /// <summary>Of one write. Each further round needs others who took the room that was made for it.</summary>
    private const int RoundsMax = 8;

    /// <summary>
    /// The primary learns of free memory from the other hosts' heartbeats, so a burst can be refused while there is room. These pauses
    /// add up to a second.
    /// </summary>
    private const int PausesMax = 50;

    /// <summary>If a write is still refused after this many pauses, another one may have taken the room that was made for it.</summary>
    private const int PausesPerEviction = 20;

    /// <summary>After a write has waited in vain, others wait only for an eviction for this long. Otherwise they would queue up.</summary>
    private static readonly TimeSpan FailFastTime = TimeSpan.FromSeconds(10);

    /// <summary>One caller at a time, so the others find that there is room.</summary>
    private readonly WorkerThreads _turn = new("cache eviction", 1);
    private readonly Lock _gate = new();
    private Task _look = Task.CompletedTask;
    private long _left; // To write until the next look. Nobody knows what is there when a server begins.
    private long? _gaveUpAt;

    private bool FailsFast => _gaveUpAt is { } time && clock.GetElapsedTime(time) < FailFastTime;

    /// <summary>Makes room before the write when this server has written its allowance, and after a refusal for lack of room.</summary>
    public async ValueTask<bool> WriteAsync(ICheckpoint checkpoint, long bytes, Func<ValueTask> write, CancellationToken cancel)
    {
        var footprint = CacheSize.FootprintOfEntry(bytes);
        for (var isAdmitted = false; !isAdmitted;)
        {
            (var look, isAdmitted) = Admit(checkpoint, footprint);
            await BlockingCalls.Wait(look).WaitAsync(cancel).ConfigureAwait(false);
        }

        if (await TryAsync(write).ConfigureAwait(false) is null)
            return true;
        var written = BlockingCalls.RunOn(_turn, () => RetryAsync(checkpoint, footprint, write, cancel));
        return await BlockingCalls.Wait(written).WaitAsync(cancel).ConfigureAwait(false);
    }

    /// <returns>The refusal, if an eviction may end it.</returns>
    private static async ValueTask<CheckpointException?> TryAsync(Func<ValueTask> write)
    {
        try
        {
            await write().ConfigureAwait(false);
            return null;
        }
        catch (CheckpointException refusal) when (refusal.Status is AisStatus.NoSpace or AisStatus.NoResources)
        {
            return refusal;
        }
    }

    /// <summary>Writers share a look, so that they do not time out one after the other while no host serves.</summary>
    /// <returns>What the write has to wait for, and whether it may be sent after that.</returns>
    private (Task Look, bool IsAdmitted) Admit(ICheckpoint checkpoint, long footprint)
    {
        lock (_gate)
        {
            if (_left >= footprint)
            {
                _left -= footprint;
                return (Task.CompletedTask, true);
            }

            if (!_look.IsCompleted)
                return (_look, false);
            _look = BlockingCalls.RunOn(_turn, () => LookAsync(checkpoint, footprint));
            return (_look, true);
        }
    }

    private async ValueTask<bool> LookAsync(ICheckpoint checkpoint, long footprint)
    {
        var allowance = await eviction.KeepLimitsAsync(checkpoint, footprint).ConfigureAwait(false);
        lock (_gate)
            _left = allowance;
        return true;
    }

    private async ValueTask<bool> RetryAsync(ICheckpoint checkpoint, long footprint, Func<ValueTask> write, CancellationToken cancel)
    {
        var (rounds, pauses) = (0, 0);
        while (await TryAsync(write).ConfigureAwait(false) is { } refusal)
        {
            if (refusal.Status == AisStatus.NoSpace && rounds++ < RoundsMax)
                await LookAsync(checkpoint, footprint).ConfigureAwait(false);
            else if (refusal.Status == AisStatus.NoResources && await MayPassAsync().ConfigureAwait(false))
                await shared.PauseAsync(cancel).ConfigureAwait(false);
            else
                throw refusal;
        }

        return true;

        async ValueTask<bool> MayPassAsync()
        {
            var isFirst = pauses == 0;
            var hasFreed = pauses++ % PausesPerEviction == 0
                && await eviction.TryFreeHostsAsync(checkpoint, footprint).ConfigureAwait(false);
            if (pauses <= PausesMax)
                return !isFirst || hasFreed || !FailsFast;
            _gaveUpAt = clock.GetTimestamp();
            return false;
        }
    }
}
