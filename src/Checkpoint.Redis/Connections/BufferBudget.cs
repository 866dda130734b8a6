namespace Checkpoint.Redis;

/// <summary>
/// The bytes that all connections may buffer together. A connection that finds no room waits for it, in turn with those of its user.
/// Thread-safe.
/// </summary>
/// <remarks>
/// Beyond the budget, the connection that holds most among those of its user may go on with one request or reply. So unfinished
/// requests cannot block each other for ever, and no user waits for another one.
/// </remarks>
internal sealed class BufferBudget(long maxBytes)
{
    /// <summary>Each connection may always hold this much, so large clients cannot shut small ones out.</summary>
    public const int FreeBytes = 32 * 1024;

    private readonly Lock _gate = new();
    private readonly HashSet<BufferShare> _holders = [];
    private readonly List<Waiter> _waiters = [];
    private long _bytes;

    public bool IsFull => Volatile.Read(ref _bytes) > maxBytes;

    public bool HasWaiters => _waiters.Count > 0;

    /// <summary>Raises a reservation for a reply, unless that has to wait.</summary>
    public bool TryReserve(BufferShare share, long before, long after)
    {
        lock (_gate)
        {
            var isInTurn = !_waiters.Exists(waiter => waiter.Share.User == share.User && waiter.IsReady);
            if (!Admits(new(share, before, after), isInTurn, LargestHoldings()))
                return false;
            share.AddReserved(after - before);
            return true;
        }
    }

    /// <summary>Raises a reservation when there is room. One that stays the same waits until the connection may go on.</summary>
    /// <returns>False if the wait was cancelled, or the connection was closed.</returns>
    public async Task<bool> ReserveAsync(BufferShare share, long before, long after, CancellationToken cancel)
    {
        var waiter = new Waiter(share, before, after);
        lock (_gate)
        {
            _waiters.Add(waiter);
            Wake();
        }

        try
        {
            return await waiter.Outcome.Task.WaitAsync(cancel);
        }
        catch (OperationCanceledException)
        {
            // This is no callback of the token, because an exception on a timer's thread would end the host.
            await Task.Yield();
            GiveUp(waiter);
            return await waiter.Outcome.Task;
        }
    }

    /// <summary>Records that a connection has changed from one amount to another.</summary>
    public void OnChanged(BufferShare share, long before, long after)
    {
        var growth = GrowthOf(before, after);
        if (growth == 0)
            return;
        lock (_gate)
        {
            _bytes += growth;
            if (share.Bytes > FreeBytes)
                _holders.Add(share);
            else
                _holders.Remove(share);
            if (growth < 0)
                Wake();
        }
    }

    public void OnClosed()
    {
        lock (_gate)
            Wake();
    }

    public override string ToString() => $"checkpoint.sessions.in-flight-max = {maxBytes} bytes";

    private static long GrowthOf(long before, long after) => Math.Max(after, FreeBytes) - Math.Max(before, FreeBytes);

    private void GiveUp(Waiter waiter)
    {
        lock (_gate)
        {
            _waiters.Remove(waiter);
            waiter.Outcome.TrySetResult(false);
            Wake();
        }
    }

    private void Wake()
    {
        if (_waiters.Count == 0)
            return;
        var largest = LargestHoldings();
        HashSet<string> passedOver = [];
        foreach (var waiter in _waiters)
        {
            var share = waiter.Share;
            if (share.IsClosed)
            {
                waiter.Outcome.SetResult(false);
            }
            else if (Admits(waiter, !passedOver.Contains(share.User), largest))
            {
                share.AddReserved(waiter.After - waiter.Before);
                largest[share.User] = Math.Max(largest.GetValueOrDefault(share.User), share.Bytes);
                waiter.Outcome.SetResult(true);
            }
            else if (waiter.IsReady)
            {
                passedOver.Add(share.User);
            }
        }

        _waiters.RemoveAll(waiter => waiter.Outcome.Task.IsCompleted);
    }

    /// <param name="isInTurn">No connection of the same user waits before it.</param>
    private bool Admits(Waiter wish, bool isInTurn, Dictionary<string, long> largest)
    {
        var held = wish.Share.Bytes;
        var wanted = held + wish.After - wish.Before;
        if (wanted <= FreeBytes || (isInTurn && _bytes + GrowthOf(held, wanted) <= maxBytes))
            return true;
        var most = largest.GetValueOrDefault(wish.Share.User);
        if (most <= FreeBytes)
            return wish.IsReady && isInTurn;

        // Requests grow without asking until the budget is full, so a large reply might never find its room free.
        var becomesLargest = isInTurn && _bytes <= maxBytes && wanted >= most;
        return wish.IsReady && (held >= most || becomesLargest);
    }

    /// <summary>By user, the most that one connection holds.</summary>
    private Dictionary<string, long> LargestHoldings()
    {
        Dictionary<string, long> largest = [];
        foreach (var holder in _holders)
            largest[holder.User] = Math.Max(largest.GetValueOrDefault(holder.User), holder.Bytes);
        return largest;
    }

    private sealed class Waiter(BufferShare share, long before, long after)
    {
        public BufferShare Share => share;

        public long Before => before;

        public long After => after;

        /// <summary>Its client has taken the earlier replies.</summary>
        public bool IsReady => share.ReplyBytes - before <= FreeBytes;

        public TaskCompletionSource<bool> Outcome { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}

/// <summary>A connection is closed, because it has exceeded a limit or its commands are lost.</summary>
internal sealed class DropException(string why) : IOException(why);
