namespace Checkpoint.Trials.Followers;

/// <summary>One of our two followers, on a client that reaches its host by TCP.</summary>
/// <param name="handle">A handle of that client.</param>
/// <param name="isCopy">It follows with <see cref="CheckpointCopy{T}"/>, and otherwise with <c>FollowAsync</c>.</param>
internal sealed class FollowedHosts(CheckpointClient client, ICheckpoint handle, IReadOnlyList<ICheckpoint> writers, bool isCopy)
    : IFollowedService
{
    private static readonly SectionCodec<byte[]> Bytes = new(content => content, content => content.ToArray());

    public string Name => isCopy ? "CheckpointCopy" : "FollowAsync";

    public async Task WriteAsync(int writer, int section, byte[] content, CancellationToken cancel) =>
        await writers[writer].SetAsync(NumberedSections.IdOf(section), content, cancel: cancel);

    public async Task PingAsync(CancellationToken cancel) => await handle.ReadAsync(NumberedSections.IdOf(0), cancel: cancel);

    public Task FollowAsync(NumberCopy copy, CancellationToken cancel) => isCopy ? CopyAsync(copy, cancel) : EnumerateAsync(copy, cancel);

    private async Task CopyAsync(NumberCopy copy, CancellationToken cancel)
    {
        // The writers begin only after the listing, so no change can overtake it.
        await using var sections = await client.OpenCopyAsync(handle.Name, Bytes, cancel);
        sections.Changed += (_, id) => copy.Take(NumberCopy.NumberOf(sections.Get(id)));
        foreach (var (_, content) in sections)
            copy.Take(NumberCopy.NumberOf(content));
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancel);
    }

    private async Task EnumerateAsync(NumberCopy copy, CancellationToken cancel)
    {
        await foreach (var section in handle.FollowAsync(cancel))
            copy.Take(NumberCopy.NumberOf(section.Content!.Data.Span));
    }
}
