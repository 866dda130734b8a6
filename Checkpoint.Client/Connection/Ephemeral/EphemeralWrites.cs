using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>Sends a client's writes, and keeps its <see cref="EphemeralIds"/> ephemeral.</summary>
/// <param name="isSupported">Asks whether the cluster has <see cref="ProtocolFor.Standbys"/>.</param>
internal sealed class EphemeralWrites(CallDoor door, Func<ValueTask<bool>> isSupported)
{
    private readonly EphemeralIds _ids = new();
    private Task _asking = Task.CompletedTask;
    private volatile bool _isSupported;

    public ValueTask<SessionProtocol.Answer> SendAsync(
        ICheckpoint checkpoint, SessionProtocol.Change change, AisStatus expected, CancellationToken cancel)
    {
        var isConcerned = _ids.WasUsed || change.Op is ContentOp.CreateSection { Owner: not null };
        return isConcerned && checkpoint.Attributes.Flags.IsSynchronous() && !ActiveNames.Checkpoint.Equals(checkpoint.Name)
            ? SendAsync(checkpoint.Name, change, expected, cancel)
            : door.TryCallAsync(change, cancel, expected);
    }

    /// <summary>Nothing is awaited before the write is sent, because writes keep their order.</summary>
    private async ValueTask<SessionProtocol.Answer> SendAsync(
        CheckpointName name, SessionProtocol.Change change, AisStatus expected, CancellationToken cancel)
    {
        var created = change.Op is ContentOp.CreateSection { Owner: not null } create ? create : null;
        if (created is { Id.IsDefault: false })
            _ids.Add(name, created.Id);
        var kept = _ids.KeepEphemeral(name, change.Op);
        var isKept = !ReferenceEquals(kept, change.Op);
        if (!_isSupported && (isKept || created is not null) && _asking.IsCompleted)
            BlockingCalls.RunUnblocked(() => _asking = AskForProtocolAsync());

        // With the protocol of 0.9, a transaction cannot create an ephemeral section.
        var sent = isKept && _isSupported ? change with { Op = kept } : change;
        var answer = await door.TryCallAsync(sent, cancel, expected).ConfigureAwait(false);
        if (answer.Status == AisStatus.Ok || (answer.Status == AisStatus.NotExist && change.Op is ContentOp.DeleteSection))
            _ids.RemoveDeleted(name, change.Op);
        if (created is null || answer.Status != AisStatus.Ok)
            return answer;
        if (created.Id.IsDefault)
            _ids.Add(name, (answer.Body as SessionProtocol.Committed)?.Id ?? CallDoor.Expect<SessionProtocol.SectionCreated>(answer).Id);
        await _asking.WaitAsync(cancel).ConfigureAwait(false);
        return answer;
    }

    private async Task AskForProtocolAsync()
    {
        try
        {
            _isSupported = await isSupported().ConfigureAwait(false);
        }
        catch (CheckpointException)
        {
            // The write beside it reports the outage, and the next one asks again.
        }
    }
}
