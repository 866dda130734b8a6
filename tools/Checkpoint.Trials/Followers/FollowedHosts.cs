using System.Runtime.CompilerServices;

namespace Checkpoint.Trials.Followers;

/// <summary>One of our two followers, on a client that reaches its host by TCP.</summary>
/// <param name="handle">A handle of that client.</param>
/// <param name="isCopy">It follows with <see cref="CheckpointCopy{T}"/>, and otherwise with <c>FollowAsync</c>.</param>
internal sealed class FollowedHosts(CheckpointClient client, ICheckpoint handle, IReadOnlyList<ICheckpoint> writers, bool isCopy)
    : IFollowedService
{
    /// <summary>It decodes only the number, as the other followers do.</summary>
    private static readonly SectionCodec<StrongBox<int>> Numbers =
        new(number => NumberedSections.ContentOf(number.Value), content => new(NumberCopy.NumberOf(content.Span)));

    public string Name => isCopy ? "CheckpointCopy" : "FollowAsync";

    public async Task WriteAsync(int writer, int section, byte[] content, CancellationToken cancel) =>
        await writers[writer].SetAsync(NumberedSections.IdOf(section), content, cancel: cancel);

    public async Task PingAsync(CancellationToken cancel) => await handle.ReadAsync(NumberedSections.IdOf(0), cancel: cancel);

    public Task FollowAsync(NumberCopy copy, CancellationToken cancel) => isCopy ? CopyAsync(copy, cancel) : EnumerateAsync(copy, cancel);

    private async Task CopyAsync(NumberCopy copy, CancellationToken cancel)
    {
        // The writers begin only after the listing, so no change can overtake it.
        await using var sections = await client.OpenCopyAsync(handle.Name, Numbers, cancel);
        sections.Changed += (_, id) => copy.Take(sections.Get(id)!.Value);
        foreach (var (_, number) in sections)
            copy.Take(number.Value);
        await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, cancel);
    }

    private async Task EnumerateAsync(NumberCopy copy, CancellationToken cancel)
    {
        await foreach (var section in handle.FollowAsync(cancel))
            copy.Take(NumberCopy.NumberOf(section.Content!.Data.Span));
    }
}
