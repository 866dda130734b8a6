namespace Checkpoint.Redis;

/// <summary>The last command of a run has to wait until there is room for its reply. The run is discarded.</summary>
internal sealed class NoRoomException : Exception;

/// <summary>One command, script or EXEC, which takes effect atomically. Its task has its reply.</summary>
/// <param name="run">It may be called several times, and only the last call counts.</param>
/// <param name="beganAt">A timestamp of the host's clock.</param>
/// <param name="finished">Told when it has its final reply.</param>
internal sealed class Work(Func<Keyspace, Reply> run, CommandSource source, long beganAt, Action<Work> finished) : TaskCompletionSource<Reply>
{
    private bool _isRefused;
    private long _reservedBytes;
    private long _wantedBytes;

    public CommandSource Source => source;

    public long BeganAt => beganAt;

    public required byte[][] Arguments { get; init; }

    public bool HasScript { get; init; }

    public bool IsRead { get; init; }

    /// <summary>Of the last run, or why that has not taken effect.</summary>
    public Reply? Reply { get; private set; }

    /// <summary>Of all its runs together, without the waits between them.</summary>
    public TimeSpan RunTime { get; private set; }

    /// <summary>The keys that the last run has looked for, and those of them that it has found.</summary>
    public (int All, int Found) Lookups { get; private set; }

    /// <exception cref="NoRoomException">Call <see cref="WaitForRoomAsync"/> before the next run.</exception>
    public void Run(Keyspace keys)
    {
        if (source.RefusalOf(beganAt) is { } refusal)
        {
            Reply = new Reply.Error(refusal);
            _isRefused = true;
            return;
        }

        keys.BeginWork();
        var began = source.Clock.GetTimestamp();
        try
        {
            Reply = run(keys);
        }
        finally
        {
            RunTime += source.Clock.GetElapsedTime(began);
        }

        Lookups = keys.Lookups;
        keys.Charge(keys.Scripts?.ReplyBytes ?? 0);

        // Values that are still to be fetched count too, so that many connections do not fetch large ones at once.
        var bytes = Reply.Size() + keys.UnfetchedBytes;
        keys.CheckReply(bytes);
        Reserve(BufferShare.RoomFor(bytes));
    }

    /// <summary>It also ends when the timeout is over or the connection is closed. The next run then refuses the command.</summary>
    public async Task WaitForRoomAsync(TimeSpan timeout)
    {
        using var late = new CancellationTokenSource(timeout, source.Clock);
        var hasRoom = await source.Buffers.ReserveAsync(_reservedBytes, _wantedBytes, late.Token);
        if (hasRoom)
            _reservedBytes = _wantedBytes;
        else if (source.Buffers.IsClosed)
            source.Abandon();
    }

    /// <summary>Its batch has failed. A refused command had no part in that, and keeps its reply.</summary>
    public void Fail(Reply error)
    {
        if (_isRefused)
            return;
        Reply = error;
        source.OnError(error);
    }

    /// <summary>Keeps just the room for the reply, which the connection gives back when it sends it.</summary>
    public Reply Finish()
    {
        source.Buffers.AddReserved(BufferShare.RoomFor(Reply!.Size()) - _reservedBytes);
        finished(this);
        return Reply;
    }

    private void Reserve(long bytes)
    {
        if (bytes <= _reservedBytes)
            return;
        _wantedBytes = bytes;
        var hasRoom = source.Buffers.TryReserve(_reservedBytes, bytes);
        _reservedBytes = hasRoom ? bytes : throw new NoRoomException();
    }
}
