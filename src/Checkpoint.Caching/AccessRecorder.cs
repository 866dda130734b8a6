using System.Diagnostics;
using Checkpoint.Client.Connection;
using Checkpoint.Transport.Threads;

namespace Checkpoint.Caching;

/// <summary>
/// Records this server's reads in the checkpoint, so that any server can evict by last use. To touch an entry, it rewrites the constant end
/// of the entry's header. That changes no byte, even if the entry was set meanwhile, but updates the section's modification time.
/// <para>
/// No read waits for it. Touches go out in batches, and an entry is touched once in a period at most: at its first read, or at the period's end if this
/// server has touched or set it in the period already.
/// </para>
/// </summary>
internal sealed class AccessRecorder(SharedCheckpoint shared, TimeSpan period, CacheLog log)
{
    /// <summary>Touches per write. Hosts apply that many in one step.</summary>
    private const int BatchMax = 128;

    /// <summary>Entries in each of the sets. Reads of further ones are not recorded until there is room again.</summary>
    private const int EntriesMax = 65_536;

    private readonly object _gate = new();
    private readonly Lock _writing = new();
    private readonly HashSet<SectionId> _recent = [];
    private readonly HashSet<SectionId> _deferred = [];
    private readonly HashSet<SectionId> _due = [];
    private long _periodBegan = Stopwatch.GetTimestamp();
    private bool _isRunning;

    private TimeSpan PeriodLeft => period - Stopwatch.GetElapsedTime(_periodBegan);

    /// <summary>Well below the time in which servers can replace all entries, at some 10,000 entries or 64 MiB per second.</summary>
    public static TimeSpan PeriodOf(CheckpointCacheOptions options) =>
        TimeSpan.FromSeconds(Math.Clamp(Math.Min(options.MaxEntries / 20_000.0, options.MaxBytes / (double)(128 << 20)), 0.01, 60));

    public void WasRead(SectionId id)
    {
        lock (_gate)
        {
            EndPeriodIfOver();
            if (_recent.Contains(id))
                _deferred.Add(id);
            else if (_due.Count < EntriesMax && _recent.Count < EntriesMax && _recent.Add(id) && _due.Add(id))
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
        {
            EndPeriodIfOver();
            _deferred.Remove(id);
            _due.Remove(id);
            if (_recent.Count < EntriesMax)
                _recent.Add(id);
        }
    }

    /// <summary>Before this server evicts: records every read so far. Blocks.</summary>
    public void Flush()
    {
        lock (_gate)
            EndPeriod();
        WriteDue();
    }

    private void Run()
    {
        while (WaitForDue())
            WriteDue();
    }

    /// <returns>False: no read is left to record.</returns>
    private bool WaitForDue()
    {
        lock (_gate)
        {
            for (EndPeriodIfOver(); _due.Count == 0 && _deferred.Count > 0; EndPeriodIfOver())
                Monitor.Wait(_gate, Math.Max(1, (int)PeriodLeft.TotalMilliseconds));
            return _isRunning = _due.Count > 0;
        }
    }

    private void EndPeriodIfOver()
    {
        if (PeriodLeft <= TimeSpan.Zero)
            EndPeriod();
    }

    private void EndPeriod()
    {
        _periodBegan = Stopwatch.GetTimestamp();
        _recent.Clear();
        _recent.UnionWith(_deferred);
        _due.UnionWith(_deferred.Take(EntriesMax - _due.Count));
        _deferred.Clear();
    }

    private void WriteDue()
    {
        lock (_writing)
        {
            SectionId[] due;
            lock (_gate)
            {
                due = [.. _due];
                _due.Clear();
            }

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
