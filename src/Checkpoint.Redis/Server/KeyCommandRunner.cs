namespace Checkpoint.Redis;

/// <summary>Takes one connection's commands on keys to its selected database. Not thread-safe.</summary>
internal sealed class KeyCommandRunner(Client client)
{
    private readonly HomePublisher _publisher = new(client);

    private Database Database => client.Selection.Database;

    private Caller Caller => client.Selection.Caller;

    private Pipeline Pipeline => client.Pipeline;

    private Action<Work> Finished => field ??= client.Statistics.OnFinished;

    /// <inheritdoc cref="CommandDispatch.ExecuteAsync"/>
    public ValueTask ExecuteAsync(KeyCommand command, byte[][] arguments)
    {
        if (command.BlockingOf?.Invoke(arguments) is { } blocking)
            return BlockAsync(WorkOf(command.Effect, BodyOf(command, arguments), blocking));
        if (!IsQueued(command.Effect))
            return ReadAsync(WorkOf(command.Effect, BodyOf(command, arguments)));
        Pipeline.Add(RunAsync(command, arguments));
        return ValueTask.CompletedTask;
    }

    public Task<Reply> RunAsync(KeyCommand command, byte[][] arguments) =>
        RunAsync(command.Effect, BodyOf(command, arguments), mayPublish: command.Effect != Effect.Writes);

    public Task<Reply> RunAsync(Effect effect, Func<Keyspace, Reply> run, bool mayPublish = true)
    {
        var work = WorkOf(effect, run);
        if (!work.IsQueued && Database.TryRead(work) is { } reply)
            return Task.FromResult(reply);
        var running = Database.RunAsync(work);
        if (Caller.Channels.IsSelected || effect == Effect.Reads || !mayPublish)
            return running;
        return _publisher.PublishAfterAsync(work, running);
    }

    private ValueTask ReadAsync(Work read)
    {
        var reply = Database.TryRead(read);
        if (reply is not null)
        {
            Pipeline.Add(reply);
            return ValueTask.CompletedTask;
        }

        Pipeline.Add(Database.RunAsync(read));
        return Pipeline.DrainAsync();
    }

    private async ValueTask BlockAsync(Work work)
    {
        // The client may need its earlier replies to go on, and other clients need the buffers.
        await Pipeline.DrainAsync();
        client.Sender.Flush();
        client.Source.Buffers.SetRequests(client.Multi.Bytes);
        var reply = await client.Blocker.RunAsync(Database, work, client.Account!.Activity);

        // The wait is no latency, and does not count against the timeout of the commands behind it.
        client.ArrivedAt = work.BeganAt;
        Pipeline.Add(Task.FromResult(reply));
        await Pipeline.DrainAsync();
    }

    private Func<Keyspace, Reply> BodyOf(KeyCommand command, byte[][] arguments)
    {
        var caller = Caller;
        return keys => command.Run(new(keys, arguments, caller));
    }

    private Work WorkOf(Effect effect, Func<Keyspace, Reply> run, Blocking? blocking = null) =>
        new(run, client.Source, client.ArrivedAt, Finished)
        {
            Arguments = client.Arguments,
            HasScript = effect == Effect.Script,
            IsRead = effect == Effect.Reads,
            Blocking = blocking,
            IsQueued = blocking is not null || IsQueued(effect),
            NeedsPool = effect == Effect.Script || client.Source.Buffers.RequestBytes > LoopLimits.BytesMax,
        };

    /// <summary>A read goes through the queue too if it has to see earlier writes of this connection.</summary>
    private bool IsQueued(Effect effect) => effect != Effect.Reads || !Pipeline.IsEmpty;
}
