using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>
/// Reads that the client's host answers by itself, even when it has lost its majority. They return a whole state that the section had after a
/// committed update, which may be an old one. A later read may return an older state, if the client has moved to another host.
/// </summary>
public static class StaleReads
{
    /// <summary>Reads a section without opening its checkpoint.</summary>
    /// <exception cref="CheckpointException">
    /// NOT_EXIST: the host's copy has no such checkpoint or section. LIBRARY: its replica is quarantined.
    /// </exception>
    /// <exception cref="ArgumentException">The client is a mock.</exception>
    public static async ValueTask<SectionContent> ReadStaleAsync(
        this ICheckpointClient client, CheckpointName name, SectionId id, CancellationToken cancel = default) =>
        ContentOf(await AskAsync(client, name, id, AisStatus.Ok, cancel).ConfigureAwait(false));

    /// <summary>As <see cref="ReadStaleAsync"/>, but null when the checkpoint has no such section.</summary>
    public static async ValueTask<SectionContent?> TryReadStaleAsync(
        this ICheckpointClient client, CheckpointName name, SectionId id, CancellationToken cancel = default)
    {
        var answer = await AskAsync(client, name, id, AisStatus.NotExist, cancel).ConfigureAwait(false);
        return answer is { Status: AisStatus.NotExist, ErroneousIndex: >= 0 } ? null : ContentOf(answer);
    }

    private static ValueTask<SessionProtocol.Answer> AskAsync(
        ICheckpointClient client, CheckpointName name, SectionId id, AisStatus expected, CancellationToken cancel)
    {
        ArgumentNullException.ThrowIfNull(name);
        var connected = client.UnwrapOrThrow("A stale read");
        return connected.Calls.TryCallAsync(new SessionProtocol.ReadStale(name, id), cancel, expected);
    }

    private static SectionContent ContentOf(SessionProtocol.Answer answer)
    {
        var (incarnation, head, bytes) = CallDoor.Expect<SessionProtocol.StaleSection>(answer);
        return new(bytes, new(incarnation, head.Sequence), ModelConversions.DateOf(head.ExpirationTime), AisTime.ToUtc(head.LastUpdate));
    }
}
