namespace Checkpoint.Redis;

/// <summary>One command, script or EXEC, which takes effect atomically. Its task has its reply.</summary>
/// <param name="run">It may be called several times, and only the last call counts.</param>
/// <param name="beganAt">A timestamp of the host's clock.</param>
internal sealed class Work(Func<Keyspace, Reply> run, CommandSource source, long beganAt) : TaskCompletionSource<Reply>
{
    private bool _isRefused;

    public long BeganAt => beganAt;

    public bool HasScript { get; init; }

    /// <summary>Of the last run, or why that has not taken effect.</summary>
    public Reply? Reply { get; private set; }

    public void Run(Keyspace keys)
    {
        if (source.RefusalOf(beganAt) is { } refusal)
        {
            Reply = new Reply.Error(refusal);
            _isRefused = true;
            return;
        }

        keys.Scripts = null;
        Reply = run(keys);
        keys.Charge(keys.Scripts?.ReplyBytes ?? 0);
    }

    /// <summary>Its batch has failed. A refused command had no part in that, and keeps its reply.</summary>
    public void Fail(Reply error)
    {
        if (_isRefused)
            return;
        Reply = error;
        source.OnError(error);
    }
}
