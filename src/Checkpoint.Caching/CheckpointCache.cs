using System.Buffers;
using Checkpoint.Client.Connection;
using Microsoft.Extensions.Caching.Distributed;

namespace Checkpoint.Caching;

/// <summary>What <c>AddCheckpointCache</c> registers. The synchronous methods hold their thread until the service has answered, and need no other thread of the pool.</summary>
internal sealed class CheckpointCache(CacheEntries entries) : IBufferDistributedCache
{
    public byte[]? Get(string key) => BlockingCalls.Run(() => entries.ReadAsync(CacheKey.SectionOf(key), CancellationToken.None))?.ToArray();

    public async Task<byte[]?> GetAsync(string key, CancellationToken token = default) =>
        await entries.ReadAsync(CacheKey.SectionOf(key), token).ConfigureAwait(false) is { } value ? value.ToArray() : null;

    public bool TryGet(string key, IBufferWriter<byte> destination) => BlockingCalls.Run(() => TryGetAsync(key, destination));

    public async ValueTask<bool> TryGetAsync(string key, IBufferWriter<byte> destination, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(destination);
        if (await entries.ReadAsync(CacheKey.SectionOf(key), token).ConfigureAwait(false) is not { } value)
            return false;
        destination.Write(value.Span);
        return true;
    }

    public void Set(string key, byte[] value, DistributedCacheEntryOptions options) => Block(() => SetAsync(key, value, options));

    public void Set(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options) => Block(() => SetAsync(key, value, options).AsTask());

    public Task SetAsync(string key, byte[] value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(value);
        return SetAsync(key, new ReadOnlySequence<byte>(value), options, token).AsTask();
    }

    public ValueTask SetAsync(string key, ReadOnlySequence<byte> value, DistributedCacheEntryOptions options, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(options);
        return entries.SetAsync(CacheKey.SectionOf(key), value, options, token);
    }

    public void Refresh(string key) => Block(() => RefreshAsync(key));

    public Task RefreshAsync(string key, CancellationToken token = default) => entries.RefreshAsync(CacheKey.SectionOf(key), token);

    public void Remove(string key) => Block(() => RemoveAsync(key));

    public Task RemoveAsync(string key, CancellationToken token = default) => entries.RemoveAsync(CacheKey.SectionOf(key), token).AsTask();

    private static void Block(Func<Task> calls) => BlockingCalls.Run(async () =>
    {
        await calls().ConfigureAwait(false);
        return true;
    });
}
