namespace Checkpoint.Redis;

/// <summary>
/// The channels belong to database 0, so the messages of a commit in another database need a second commit. This makes those of one
/// connection, in their order. Not thread-safe.
/// </summary>
internal sealed class HomePublisher(Client client)
{
    private Task<Reply> _last = Task.FromResult(Reply.Ok);

    /// <returns>The command's reply, once its messages are committed too.</returns>
    public Task<Reply> PublishAfterAsync(Work work, Task<Reply> running)
    {
        _last = PublishAfterAsync(work, running, _last);
        return _last;
    }

    /// <param name="earlier">Its messages go out first.</param>
    private async Task<Reply> PublishAfterAsync(Work work, Task<Reply> running, Task earlier)
    {
        var reply = await running;
        await earlier;
        if (work.LastRun is not { LaterMessages: { Count: > 0 } messages })
            return reply;

        // A source of its own, because a TRYAGAIN would make the client repeat what has been applied.
        var publishing = new Work(
            keys =>
            {
                keys.Charge(messages.Sum(message => message.Bytes));
                messages.ForEach(keys.Publish);
                return Reply.Ok;
            },
            new(client.Source.Clock, client.Source.Buffers, () => false),
            client.Server.Host.Clock.GetTimestamp(),
            finished: null);
        return await client.Selection.Home.RunAsync(publishing) is Reply.Error error
            ? new Reply.Error($"ERR outcome unknown: the command was applied, but its messages may be lost ({error.Text})")
            : reply;
    }
}
