namespace Checkpoint.Redis;

/// <summary>Keeps a connection's replies in the order of its commands. Not thread-safe.</summary>
/// <param name="answered">Told of each reply.</param>
internal sealed class Pipeline(ReplySender sender, BufferShare buffers, Action<Reply> answered)
{
    /// <summary>Commands in progress. Later ones wait in the socket.</summary>
    private const int DepthMax = 256;

    private readonly Queue<Task<Reply>> _replies = new();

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
    }

    private void Write(Reply reply)
    {
        answered(reply);
        sender.Write(reply);
        buffers.AddReserved(-BufferShare.RoomFor(reply.Size()));
    }
}
