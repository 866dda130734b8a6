namespace Checkpoint.Redis;

/// <summary>One command, script or EXEC, which takes effect atomically. Its task has its reply.</summary>
/// <param name="run">It may be called several times, and only the last call counts.</param>
/// <param name="beganAt">A timestamp of the host's clock.</param>
internal sealed class Work(Func<Keyspace, Reply> run, long beganAt) : TaskCompletionSource<Reply>
{
    public long BeganAt => beganAt;

    public bool HasScript { get; init; }

    /// <summary>Of the last run, or why that has not taken effect.</summary>
    public Reply? Reply { get; set; }

    public void Run(Keyspace keys)
    {
        keys.Scripts = null;
        Reply = run(keys);
        keys.Charge(keys.Scripts?.ReplyBytes ?? 0);
    }
}
