using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>Sends a client's writes, and keeps its <see cref="EphemeralIds"/> ephemeral.</summary>
internal sealed class EphemeralWrites(CallDoor door)
{
    private readonly EphemeralIds _ids = new();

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
        var sent = ReferenceEquals(kept, change.Op) ? change : change with { Op = kept };
        var answer = await door.TryCallAsync(sent, cancel, expected).ConfigureAwait(false);
        if (answer.Status == AisStatus.Ok || (answer.Status == AisStatus.NotExist && change.Op is ContentOp.DeleteSection))
            _ids.RemoveDeleted(name, change.Op);
        if (created is { Id.IsDefault: true } && answer.Status == AisStatus.Ok)
            _ids.Add(name, (answer.Body as SessionProtocol.Committed)?.Id ?? CallDoor.Expect<SessionProtocol.SectionCreated>(answer).Id);
        return answer;
    }
}
