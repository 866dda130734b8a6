namespace Checkpoint.Redis;

/// <summary>Runs the blocking commands of one connection, and ends their waits when it closes. Thread-safe.</summary>
/// <param name="beginning">Called before each such command, on the thread of the connection.</param>
internal sealed class Blocker(Action beginning)
{
    /// <summary>The event loop lists a waiter under each of its keys.</summary>
    private const int KeysMax = 4096;

    private const int KeyOverheadBytes = 400;

    /// <summary>Of all waiting commands of one user on this host. That is about 150,000 keys.</summary>
    private const long UserMaxBytes = 64 << 20;

    private readonly Lock _gate = new();
    private volatile Running? _running;
    private bool _isClosed;

    /// <summary>Its command has found nothing so far.</summary>
    public bool IsBlocked => _running is { Work.HasWaited: true };

    /// <exception cref="ReplyException">The command exceeds a limit.</exception>
    public async Task<Reply> RunAsync(Database database, Work work, UserActivity user)
    {
        var keys = work.Blocking!.Keys.Length;
        var bytes = RequestParser.BytesOf(work.Arguments) + (keys * KeyOverheadBytes);
        if (keys > KeysMax)
            throw ReplyException.TooLarge($"a blocking command may wait for {KeysMax} keys");
        if (user[UserCount.BlockedBytes] + bytes > UserMaxBytes)
            throw ReplyException.TooLarge($"the blocking commands of a user may take {UserMaxBytes >> 20} MiB on one host");
        lock (_gate)
        {
            _running = new(database, work);
            if (_isClosed)
                work.Source.Abandon();
        }

        beginning();
        user.Add(UserCount.BlockedBytes, bytes);
        try
        {
            return await database.RunAsync(work);
        }
        finally
        {
            user.Add(UserCount.BlockedBytes, -bytes);
            _running = null;
        }
    }

    /// <summary>Either side has closed the connection.</summary>
    public void Close()
    {
        lock (_gate)
        {
            _isClosed = true;
            if (_running is { } running)
                running.Database.Cancel(running.Work);
        }
    }

    private sealed record Running(Database Database, Work Work);
}
