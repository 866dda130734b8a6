using Checkpoint.Client;
using Checkpoint.Client.Connection;

namespace Checkpoint.Cli.Active;

/// <summary>Calls on <see cref="ActiveNames.Checkpoint"/>, repeated through failovers.</summary>
internal static class ActiveCheckpoint
{
    /// <summary>Repeats a step until it returns true. The handle stays open until the client ends.</summary>
    /// <exception cref="CheckpointException">The service returned an error that a retry cannot fix.</exception>
    public static async Task UntilAsync(CheckpointClient client, TimeSpan pause, Func<ICheckpoint, Task<bool>> step, CancellationToken cancel)
    {
        ICheckpoint? checkpoint = null;
        while (true)
        {
            try
            {
                checkpoint ??= await client.OpenOrCreateAsync(ActiveNames.Checkpoint, CheckpointAttributes.Of(ActiveNames.Attributes), cancel: cancel);
                if (await step(checkpoint))
                    return;
            }
            catch (CheckpointException fault) when (fault.Status is AisStatus.BadHandle or AisStatus.NotExist)
            {
                checkpoint = null; // It was lost with its last replica.
            }
            catch (CheckpointException fault) when (fault.Status.IsOutageOrShortage())
            {
                // The step is repeated.
            }

            await Task.Delay(pause, client.Options.Clock, cancel);
        }
    }

    /// <returns>Null when nobody leads.</returns>
    public static async Task<SessionProtocol.SectionOwned?> OwnerAsync(this CheckpointClient client, ICheckpoint checkpoint, SectionId name, CancellationToken cancel)
    {
        var answer = await client.Calls.TryCallAsync(new SessionProtocol.FindOwner(((SessionCheckpoint)checkpoint).Id, name), cancel, AisStatus.NotExist);
        return answer.Status is AisStatus.NotExist or AisStatus.BadOperation ? null : CallDoor.Expect<SessionProtocol.SectionOwned>(answer);
    }
}
