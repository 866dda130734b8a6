namespace Checkpoint.Redis;

/// <summary>
/// What one connection holds of the <see cref="BufferBudget"/>: its requests, the room for replies that are being made, and the replies
/// that it has not taken. Thread-safe.
/// </summary>
internal sealed class BufferShare(BufferBudget budget)
{
    /// <summary>A full pipeline of replies up to this size fits in what a connection may always hold, so they are not counted.</summary>
    private const int UncountedBytes = 96;

    private readonly Lock _gate = new();
    private long _requests;
    private long _reserved;
    private long _unsent;

    /// <summary>Empty before the login.</summary>
    public string User { get; set; } = "";

    public bool IsClosed { get; private set; }

    public long Bytes => RequestBytes + ReplyBytes;

    public long RequestBytes => Volatile.Read(ref _requests);

    public long ReplyBytes => Volatile.Read(ref _reserved) + UnsentBytes;

    public long UnsentBytes => Volatile.Read(ref _unsent);

    /// <summary>The connection must call <see cref="WaitAsync"/> before it reads or executes more.</summary>
    public bool IsOverBudget => Bytes > BufferBudget.FreeBytes && budget.IsFull;

    /// <summary>The room that a reply of this size needs.</summary>
    public static long RoomFor(long bytes) => bytes <= UncountedBytes ? 0 : bytes;

    /// <inheritdoc cref="BufferBudget.TryReserve"/>
    public bool TryReserve(long before, long after)
    {
        if (Bytes + after - before > BufferBudget.FreeBytes)
            return !IsClosed && budget.TryReserve(this, before, after);
        AddReserved(after - before);
        return true;
    }

    /// <inheritdoc cref="BufferBudget.ReserveAsync"/>
    public Task<bool> ReserveAsync(long before, long after, CancellationToken cancel) => budget.ReserveAsync(this, before, after, cancel);

    public Task WaitAsync(CancellationToken cancel) => ReserveAsync(0, 0, cancel);

    public void SetRequests(long bytes) => Add(ref _requests, bytes - RequestBytes);

    public void AddReserved(long bytes) => Add(ref _reserved, bytes);

    public void AddUnsent(long bytes) => Add(ref _unsent, bytes);

    /// <summary>Gives everything back, and ends the connection's waits.</summary>
    public void Close()
    {
        long before;
        lock (_gate)
        {
            before = Bytes;
            IsClosed = true;
            _requests = _reserved = _unsent = 0;
        }

        budget.OnChanged(this, before, 0);
        budget.OnClosed();
    }

    private void Add(ref long part, long bytes)
    {
        if (bytes == 0)
            return;
        long before, after;
        lock (_gate)
        {
            before = Bytes;

            // A reply that was made without a reservation gives back more than was taken.
            Volatile.Write(ref part, IsClosed ? 0 : Math.Max(0, part + bytes));
            after = Bytes;
        }

        budget.OnChanged(this, before, after);
    }
}
