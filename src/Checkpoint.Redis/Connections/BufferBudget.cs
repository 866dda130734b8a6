namespace Checkpoint.Redis;

/// <summary>The bytes that all connections may buffer together. Thread-safe.</summary>
internal sealed class BufferBudget(long maxBytes)
{
    /// <summary>Each connection may always hold this much each way, so large clients cannot shut small ones out.</summary>
    public const int FreeBytes = 16 * 1024;

    private long _bytes;

    /// <summary>Records that a holder has changed from one amount to another.</summary>
    /// <returns>False if it has grown beyond the budget. It then has to end.</returns>
    public bool Change(long before, long after)
    {
        var growth = Math.Max(after, FreeBytes) - Math.Max(before, FreeBytes);
        return growth == 0 || Interlocked.Add(ref _bytes, growth) <= maxBytes || growth < 0;
    }

    public override string ToString() => $"the connections buffer more than checkpoint.sessions.in-flight-max = {maxBytes} bytes";
}

/// <summary>A connection has exceeded a limit, and is closed.</summary>
internal sealed class DropException(string why) : IOException(why);
