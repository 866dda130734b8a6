using System.Collections.Concurrent;
using System.Text;
using System.Xml.Linq;
using Checkpoint.Client.Connection;
using Microsoft.AspNetCore.DataProtection.Repositories;

namespace Checkpoint.Caching;

/// <summary>
/// The key ring of data protection in a checkpoint: a section for each key and each revocation, as XML. From its first use on it follows the checkpoint and
/// keeps a copy. When the checkpoint has gone with the last host, it stores that copy in the new one.
/// </summary>
internal sealed class CheckpointXmlRepository(SharedCheckpoint shared, CacheLog log) : IXmlRepository, IDisposable
{
    /// <summary>A key is made every 90 days, and has some 1 KB.</summary>
    public static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan, MaxSections = 4_096, MaxSectionSize = 1 << 20, MaxSectionIdSize = 64,
    };

    /// <summary>Before the next attempt to follow the checkpoint, after a refusal.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<SectionId, Copy> _copies = new();
    private readonly CancellationTokenSource _stop = new();
    private int _isFollowing;

    public IReadOnlyCollection<XElement> GetAllElements()
    {
        var all = BlockingCalls.Run(() => shared.DoAsync(SynchronizeAsync, CancellationToken.None));
        Follow();
        return [.. all.Select(xml => XElement.Parse(Encoding.UTF8.GetString(xml.Span)))];
    }

    public void StoreElement(XElement element, string friendlyName)
    {
        ArgumentNullException.ThrowIfNull(element);
        var id = CacheKey.SectionOf(string.IsNullOrEmpty(friendlyName) ? $"element-{Guid.NewGuid():N}" : friendlyName);
        var xml = Encoding.UTF8.GetBytes(element.ToString(SaveOptions.DisableFormatting));
        _copies[id] = BlockingCalls.Run(() => shared.DoAsync(
            async checkpoint =>
            {
                await checkpoint.SetAsync(id, xml).ConfigureAwait(false);
                return new Copy(xml, checkpoint.Incarnation);
            },
            CancellationToken.None));
        Follow();
    }

    public void Dispose() => _stop.Cancel();

    /// <summary>Stores what a lost checkpoint had and this one lacks, and reads all. What was deleted or unlinked stays so.</summary>
    private async ValueTask<List<ReadOnlyMemory<byte>>> SynchronizeAsync(ICheckpoint checkpoint)
    {
        var before = _copies.ToArray();
        var lost = before.Where(known => known.Value.SeenIn != checkpoint.Incarnation)
            .Where(known => !shared.WasUnlinked(known.Value.SeenIn));
        foreach (var (id, copy) in lost.OrderBy(known => !known.Value.Xml.Span.StartsWith("<revocation"u8))) // Nobody may see a revoked key without its revocation.
            if (await checkpoint.TryCreateSectionAsync(id, copy.Xml).ConfigureAwait(false))
                log.Restored(id, checkpoint.Name);

        Dictionary<SectionId, ReadOnlyMemory<byte>> all = [];
        await foreach (var section in checkpoint.SectionsAsync().ConfigureAwait(false))
            if (await checkpoint.TryReadAsync(section.Id).ConfigureAwait(false) is { } xml)
                _copies[section.Id] = new Copy(all[section.Id] = xml, checkpoint.Incarnation);
        foreach (var deleted in before.Where(known => !all.ContainsKey(known.Key)))
            _copies.TryRemove(deleted);
        return [.. all.Values];
    }

    private void Follow()
    {
        if (Interlocked.Exchange(ref _isFollowing, 1) == 0)
            _ = Task.Run(KeepFollowingAsync);
    }

    private async Task KeepFollowingAsync()
    {
        while (!shared.IsClosed)
        {
            try
            {
                await shared.DoAsync(FollowAsync, _stop.Token).ConfigureAwait(false);
            }
            catch (CheckpointException e)
            {
                log.NotFollowed(e);
                if (!e.Status.IsTransient() && e.Status != AisStatus.BadHandle)
                    await Task.Delay(Pause, TimeProvider.System, _stop.Token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Ends in BAD_HANDLE when the checkpoint is gone.</summary>
    private async ValueTask<bool> FollowAsync(ICheckpoint checkpoint)
    {
        var changes = await checkpoint.ChangesAsync(_stop.Token).ConfigureAwait(false);
        await using (((IAsyncDisposable)changes).ConfigureAwait(false))
        {
            await SynchronizeAsync(checkpoint).ConfigureAwait(false);
            await foreach (var _ in changes.WithCancellation(_stop.Token).ConfigureAwait(false))
                await SynchronizeAsync(checkpoint).ConfigureAwait(false);
        }

        return true;
    }

    /// <param name="SeenIn">The last checkpoint that had it.</param>
    private sealed record Copy(ReadOnlyMemory<byte> Xml, IncarnationId SeenIn);
}
