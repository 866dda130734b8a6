namespace Checkpoint.Redis;

/// <summary>Keeps a connection's replies in the order of its commands. Not thread-safe.</summary>
/// <param name="answered">Told how many replies were written since the last time, and how many of them are errors.</param>
internal sealed class Pipeline(ReplySender sender, BufferShare buffers, Action<int, int> answered)
{
    /// <summary>Commands in progress. Later ones wait in the socket.</summary>
    private const int DepthMax = 256;

    private readonly Queue<Task<Reply>> _replies = new();
    private int _written;
    private int _errors;

    public bool IsEmpty => _replies.Count == 0;

    public bool IsFull => _replies.Count >= DepthMax;

    public void Add(Task<Reply> reply) => _replies.Enqueue(reply);

    public void Add(Reply reply)
    {
        if (IsEmpty)
            Write(reply);
        else
            Add(Task.FromResult(reply));
    }

    /// <summary>Waits until every command so far has taken effect.</summary>
    public async ValueTask DrainAsync()
    {
        while (_replies.Count > 0)
        {
            var reply = await _replies.Dequeue();
            if (buffers.ReplyBytes > LoopLimits.BytesMax)
                await LoopLimits.LeaveLoop();
            Write(reply);
        }

        if (_written > 0)
            answered(_written, _errors);
        _written = 0;
        _errors = 0;
    }

    private void Write(Reply reply)
    {
        _written++;
        _errors += reply is Reply.Error ? 1 : 0;
        sender.Write(reply);
        buffers.AddReserved(-BufferShare.RoomFor(reply.Size()));
    }
}
