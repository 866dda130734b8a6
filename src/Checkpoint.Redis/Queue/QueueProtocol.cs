namespace Checkpoint.Redis;

/// <param name="Monotonic">Nanoseconds of the host's clock.</param>
/// <param name="Wall">Nanoseconds since 1970 UTC.</param>
internal readonly record struct QueueTime(long Monotonic, long Wall)
{
    public static QueueTime Of(TimeProvider clock) => new(clock.GetTimestamp(), AisTime.Now(clock));
}

/// <summary>What happens to a <see cref="CommitQueue"/>, besides the arrival of a command.</summary>
internal closed record QueueInput
{
    /// <summary>The commands that were at hand have been added, or <see cref="CommitQueue.DueAt"/> has come.</summary>
    public sealed record Proceed : QueueInput
    {
        public static readonly Proceed Instance = new();
    }

    /// <summary>It ends a <see cref="QueueEffect.Request"/>.</summary>
    public closed record Response(Batch Batch) : QueueInput;

    /// <param name="Error">Null if the checkpoint is open now.</param>
    public sealed record Opened(Batch Batch, Reply.Error? Error) : Response(Batch);

    public sealed record Ran(Batch Batch) : Response(Batch);

    /// <inheritdoc cref="Batch.OnFetched" path="/param"/>
    public sealed record LookedUp(Batch Batch, Fetched Fetched, long AskedAt) : Response(Batch);

    public sealed record RoomMade(Batch Batch) : Response(Batch);

    /// <summary>A lookup, or the making of room, has failed.</summary>
    public sealed record Failed(Batch Batch, HostException Failure) : Response(Batch);

    public sealed record Answered(Batch Batch, SessionProtocol.Answer Answer) : Response(Batch);

    /// <summary>The command has what it waited for, or has been refused.</summary>
    public sealed record Resumed(Batch Batch) : Response(Batch);

    /// <summary>This host has applied an update, whoever made it. Needed while the queue <see cref="CommitQueue.HasWaiters"/>.</summary>
    public sealed record Changed(IReadOnlyList<SectionChange> Changes) : QueueInput;

    /// <summary>Updates may have been applied without a <see cref="Changed"/>.</summary>
    public sealed record Gap : QueueInput;

    /// <summary>About once per second: the queue looks for clients that have given up.</summary>
    public sealed record Sweep : QueueInput;

    /// <summary>The source of this blocking command has been abandoned.</summary>
    public sealed record Closed(Work Work) : QueueInput;

    /// <summary>The <see cref="QueueEffect.AskTurn"/> of another host.</summary>
    public sealed record TurnAsked(SectionId Key, int Losses) : QueueInput;
}

/// <summary>What a <see cref="CommitQueue"/> wants done.</summary>
internal closed record QueueEffect
{
    /// <summary>These commands have their final replies.</summary>
    public sealed record Finish(List<Work> Works) : QueueEffect;

    /// <summary>It gets exactly one <see cref="QueueInput.Response"/>. A batch has one request at a time.</summary>
    public closed record Request(Batch Batch) : QueueEffect;

    /// <summary>It commits none of the batch's commands.</summary>
    public closed record Preparation(Batch Batch) : Request(Batch);

    /// <summary>Answered by <see cref="QueueInput.Opened"/>.</summary>
    public sealed record Open(Batch Batch) : Preparation(Batch);

    /// <summary>Call <see cref="Batch.Run"/> on the thread pool. Answered by <see cref="QueueInput.Ran"/>.</summary>
    public sealed record Run(Batch Batch) : Preparation(Batch);

    /// <summary>Fetch <see cref="Batch.Lookup"/>. Answered by <see cref="QueueInput.LookedUp"/> or <see cref="QueueInput.Failed"/>.</summary>
    public sealed record LookUp(Batch Batch) : Preparation(Batch);

    /// <summary>The batch may exceed the memory limit. Answered by <see cref="QueueInput.RoomMade"/> or <see cref="QueueInput.Failed"/>.</summary>
    public sealed record MakeRoom(Batch Batch) : Preparation(Batch);

    /// <summary>Send it once. Answered by <see cref="QueueInput.Answered"/>.</summary>
    public sealed record Commit(Batch Batch, ContentOp.Transaction Transaction) : Request(Batch);

    /// <summary>The batch's only command needs a listing, or room for its reply. Answered by <see cref="QueueInput.Resumed"/>.</summary>
    public sealed record Wait(Batch Batch, WaitException For) : Preparation(Batch);

    /// <summary>Tell the other hosts that a waiter has lost so many elements of a key. It may get lost.</summary>
    public sealed record AskTurn(SectionId Key, int Losses) : QueueEffect;

    public sealed record Count(RedisCount What, int Amount) : QueueEffect;

    /// <summary>A command has thrown what none may throw.</summary>
    public sealed record Report(Exception Bug) : QueueEffect;
}
