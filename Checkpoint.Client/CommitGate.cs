using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// Sends a handle's writes in the order of their calls. A host of 0.9 ends the session at a <see cref="SessionProtocol.Commit"/>, so a
/// client's first one waits until the cluster's protocol is known, and later writes wait behind it.
/// </summary>
internal sealed class CommitGate(CheckpointClient client, ICheckpoint handle)
{
    private const string What = "the position of a write, or an expiration as a duration,";

    /// <summary>Completes when every write that had to wait is sent or has failed.</summary>
    private Task _sent = Task.CompletedTask;

    /// <param name="expected">See <see cref="Call.Expected"/>.</param>
    public ValueTask<SessionProtocol.Answer> SendAsync(SessionProtocol.Change change, AisStatus expected, CancellationToken cancel)
    {
        var mustAsk = change is SessionProtocol.Commit && !client.IsKnownToHave(ProtocolFor.Standbys);
        return mustAsk || !Volatile.Read(ref _sent).IsCompleted
            ? SendInTurnAsync(change, expected, cancel)
            : client.Writes.SendAsync(handle, change, expected, cancel);
    }

    private async ValueTask<SessionProtocol.Answer> SendInTurnAsync(
        SessionProtocol.Change change, AisStatus expected, CancellationToken cancel)
    {
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var before = Interlocked.Exchange(ref _sent, sent.Task);
        ValueTask<SessionProtocol.Answer> answer;
        try
        {
            // Each write asks at once, so that in an outage their timeouts do not add up.
            if (change is SessionProtocol.Commit)
                await client.RequireProtocolAsync(ProtocolFor.Standbys, What, cancel).ConfigureAwait(false);
            await BlockingCalls.Wait(before.WaitAsync(cancel)).ConfigureAwait(false);
            answer = client.Writes.SendAsync(handle, change, expected, cancel);
        }
        finally
        {
            _ = PassOnAsync(before, sent);
        }

        return await answer.ConfigureAwait(false);
    }

    private static async Task PassOnAsync(Task before, TaskCompletionSource sent)
    {
        await before.ConfigureAwait(false);
        sent.SetResult();
    }
}
