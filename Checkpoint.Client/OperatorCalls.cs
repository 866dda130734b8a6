using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Client;

/// <summary>What the command line asks, in the protocol's own words: it prints and saves them to the nanosecond.</summary>
internal static class OperatorCalls
{
    public static async ValueTask<IReadOnlyList<SessionProtocol.CheckpointRow>> ListRowsAsync(this CheckpointClient client, CancellationToken cancel = default) =>
        (await client.Calls.CallAsync<SessionProtocol.CheckpointList>(new SessionProtocol.ListCheckpoints(), cancel).ConfigureAwait(false)).Rows;

    public static ValueTask<SessionProtocol.CheckpointDetail> ShowAsync(this CheckpointClient client, CheckpointName name, CancellationToken cancel = default) =>
        client.Calls.CallAsync<SessionProtocol.CheckpointDetail>(new SessionProtocol.ShowCheckpoint(name), cancel);

    /// <returns>Null when there is no such checkpoint.</returns>
    public static async ValueTask<SessionProtocol.CheckpointDetail?> TryShowAsync(this CheckpointClient client, CheckpointName name, CancellationToken cancel = default)
    {
        var answer = await client.Calls.TryCallAsync(new SessionProtocol.ShowCheckpoint(name), cancel, AisStatus.NotExist).ConfigureAwait(false);
        return answer.Status == AisStatus.NotExist ? null : CallDoor.Expect<SessionProtocol.CheckpointDetail>(answer);
    }

    /// <param name="nanoseconds">Not rounded to a <see cref="TimeSpan"/>.</param>
    /// <inheritdoc cref="DescriptorAsync"/>
    public static async ValueTask SetRetentionAsync(this CheckpointClient client, ICheckpoint checkpoint, long nanoseconds, CancellationToken cancel = default) =>
        await client.Calls.CallAsync(new SessionProtocol.SetRetention(((SessionCheckpoint)checkpoint).Id, nanoseconds), cancel).ConfigureAwait(false);

    /// <param name="checkpoint">Opened by a <see cref="CheckpointClient"/>.</param>
    public static ValueTask<CheckpointDescriptor> DescriptorAsync(this ICheckpoint checkpoint, CancellationToken cancel = default) =>
        ((SessionCheckpoint)checkpoint).DescriptorAsync(cancel);

    /// <inheritdoc cref="DescriptorAsync"/>
    public static IAsyncEnumerable<SectionDescriptor> DescriptorsAsync(
        this ICheckpoint checkpoint, SectionsChosen chosen = SectionsChosen.Any, DateTimeOffset? time = null, CancellationToken cancel = default) =>
        ((SessionCheckpoint)checkpoint).DescriptorsAsync(chosen, time, cancel);
}
