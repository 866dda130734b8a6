using System.Diagnostics;
using Checkpoint.Client.Connection;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Caching;

/// <summary>
/// Records this server's reads in the checkpoint, so that any server can evict by last use. To touch an entry, it rewrites the constant end
/// of the entry's header. That changes no byte, even if the entry was set meanwhile, but updates the section's modification time.
/// No read waits for it. Touches go out in batches, when <see cref="PendingReads"/> says so.
/// </summary>
internal sealed class AccessRecorder(SharedCheckpoint shared, CheckpointCacheOptions options, CacheCensus census, CacheLog log)
{
    /// <summary>Touches per write. Hosts apply that many in one step.</summary>
    private const int BatchMax = 128;

    private readonly object _gate = new();
    private readonly Lock _writing = new();
    private readonly PendingReads _reads = new(PeriodOf(options));
    private readonly long _began = Stopwatch.GetTimestamp();
    private bool _isRunning;

    private TimeSpan Now => Stopwatch.GetElapsedTime(_began);

    /// <inheritdoc cref="PendingReads.WasRead"/>
    public void WasRead(SectionId id, TimeSpan life)
    {
        lock (_gate)
        {
            var now = Now;
            _reads.WasRead(id, life, now);
            if (_reads.NextWork <= now)
                Monitor.Pulse(_gate);
            if (_isRunning)
                return;
            _isRunning = true;
        }

        _ = WorkerThreads.Shared.RunAsync(Run);
    }

    /// <summary>A write counts as a use.</summary>
    public void WasSet(SectionId id)
    {
        lock (_gate)
            _reads.WasSet(id, Now);
    }

    /// <summary>The entry is about to be removed, so a touch would only fail.</summary>
    public void Forget(SectionId id)
    {
        lock (_gate)
            _reads.Forget(id);
    }

    /// <summary>Before this server evicts: records every read so far. Blocks.</summary>
    public void Flush()
    {
        lock (_gate)
            _reads.EndPeriod(Now);
        WriteDue();
    }

    /// <summary>Well below the time in which servers can replace all entries, at some 10,000 entries or 64 MiB per second.</summary>
    private static TimeSpan PeriodOf(CheckpointCacheOptions options)
    {
        var secondsByBytes = options.SharesMemory ? 2 : options.MaxBytes / (double)(128 << 20);
        return TimeSpan.FromSeconds(Math.Clamp(Math.Min(options.MaxEntries / 20_000.0, secondsByBytes), 0.01, 60));
    }

    private void Run()
    {
        using var polling = CallSpan.Suppress();
        while (WaitForWork())
        {
            CheckRoomIfDue();
            WriteDue();
        }
    }

    /// <returns>False: no read is left to record.</returns>
    private bool WaitForWork()
    {
        lock (_gate)
        {
            while (!_reads.IsEmpty && _reads.NextWork > Now)
                Monitor.Wait(_gate, Math.Max(1, (int)(_reads.NextWork - Now).TotalMilliseconds));
            _isRunning = !_reads.IsEmpty;
            return _isRunning;
        }
    }

    private void CheckRoomIfDue()
    {
        var asked = Now;
        lock (_gate)
        {
            if (asked < _reads.NextCheck)
                return;
        }

        var hasRoom = IsLessThanHalfFull();
        lock (_gate)
            _reads.Checked(hasRoom, asked);
    }

    private bool IsLessThanHalfFull()
    {
        try
        {
            var status = BlockingCalls.Run(() => shared.DoAsync(checkpoint => checkpoint.GetStatusAsync(), CancellationToken.None));
            if (status.SectionCount >= status.Attributes.MaxSections / 2 || status.UsedBytes >= options.MaxBytes / 2)
                return false;
            return BlockingCalls.Run(census.ReadMemoryAsync) is not { } memory || memory.UsedBytes < memory.CachesMaxBytes / 2;
        }
        catch (Exception e) // Nothing awaits this work, and reads must still be recorded.
        {
            log.SizeUnknown(e);
            return false;
        }
    }

    private void WriteDue()
    {
        lock (_writing)
        {
            SectionId[] due;
            lock (_gate)
                due = _reads.TakeDue(Now);

            try
            {
                foreach (var batch in due.Chunk(BatchMax))
                    BlockingCalls.Run(() => shared.DoAsync(checkpoint => TouchAsync(checkpoint, batch), CancellationToken.None));
            }
            catch (Exception e) // Nothing awaits this work, and later reads must still be recorded.
            {
                log.NotTouched(due.Length, e);
            }
        }
    }

    private static async ValueTask<bool> TouchAsync(ICheckpoint checkpoint, SectionId[] batch)
    {
        List<WriteElement> touches = [.. batch.Select(EntryHead.TouchOf)];
        while (touches.Count > 0)
        {
            try
            {
                await checkpoint.WriteAsync(touches).ConfigureAwait(false);
                return true;
            }
            catch (CheckpointException e) when (e is { Status: AisStatus.NotExist, ErroneousIndex: >= 0 })
            {
                touches.RemoveAt(e.ErroneousIndex); // It is gone since it was read, and nothing was written.
            }
        }

        return false;
    }
}
