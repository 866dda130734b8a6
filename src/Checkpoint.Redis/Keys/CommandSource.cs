namespace Checkpoint.Redis;

/// <summary>
/// Decides whether the waiting commands of one connection may still be applied. They may not if their client is going to send them
/// again, since they would then count twice. Thread-safe.
/// </summary>
/// <param name="hasInputEnded">Whether the client has closed its side of the connection. It costs a system call.</param>
internal sealed class CommandSource(TimeProvider clock, BufferShare buffers, Func<bool> hasInputEnded)
{
    /// <summary>A client may send commands and close at once. If it closes while they wait longer than this, it has given up.</summary>
    public static readonly TimeSpan AbandonedAfter = TimeSpan.FromSeconds(1);

    private volatile bool _isAbandoned;
    private volatile bool _isAfterTryAgain;

    public TimeProvider Clock => clock;

    public BufferShare Buffers => buffers;

    /// <summary>The client has given up, so no further command of the connection is applied.</summary>
    public bool IsAbandoned => _isAbandoned;

    /// <summary>Either side has closed the connection. It costs a system call.</summary>
    public bool IsClosed => _isAbandoned || hasInputEnded();

    /// <summary>A command of the present pipeline got TRYAGAIN. Libraries such as go-redis then send the whole pipeline again.</summary>
    public bool IsAfterTryAgain => _isAfterTryAgain;

    /// <summary>The error for a command that must not be applied, as of the last <see cref="Check"/>; or null.</summary>
    public Reply.Error? Refusal
    {
        get
        {
            if (_isAbandoned)
                return Reply.Error.TryAgain("the connection was closed while the command waited");
            return _isAfterTryAgain ? Reply.Error.TryAgain("an earlier command of the pipeline got TRYAGAIN") : null;
        }
    }

    public void Abandon() => _isAbandoned = true;

    public void OnError(Reply reply)
    {
        if (reply is Reply.Error { Kind: ErrorKind.TryAgain })
            _isAfterTryAgain = true;
    }

    /// <summary>All that the client has sent is answered, so its next command begins another pipeline.</summary>
    public void OnPipelineEnded() => _isAfterTryAgain = false;

    /// <summary>Finds out whether the client has given up on a command.</summary>
    /// <param name="arrivedAt">When the command arrived, as a timestamp of the clock.</param>
    public void Check(long arrivedAt)
    {
        if (!_isAbandoned && clock.GetElapsedTime(arrivedAt) > AbandonedAfter && hasInputEnded())
            _isAbandoned = true;
    }
}
