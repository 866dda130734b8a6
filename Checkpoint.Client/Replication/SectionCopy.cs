using Checkpoint.Client.Following;

namespace Checkpoint.Client;

/// <summary>The bytes of all sections of a name, which a <see cref="NamedFollower"/> keeps current. Thread-safe.</summary>
internal sealed class SectionCopy : IAsyncDisposable
{
    private readonly Dictionary<SectionId, ReadOnlyMemory<byte>> _sections = [];
    private readonly CancellationTokenSource _stop = new();
    private readonly NamedFollower _follower;
    private readonly Task _following;

    public SectionCopy(CheckpointClient client, CheckpointName name)
    {
        _follower = new(client, name);
        _following = Task.Run(() => FollowAsync(client, name));
    }

    public Action<SectionId>? OnChanged { get; set; }

    public TimeSpan Lag => _follower.Lag;

    /// <summary>The copy has every update up to this position.</summary>
    public long Applied => _follower.Applied;

    public int Count
    {
        get
        {
            lock (_sections)
                return _sections.Count;
        }
    }

    /// <summary>The number of sections after these writes, each of which is for another section.</summary>
    public int CountWith(IEnumerable<SectionWrite> writes)
    {
        lock (_sections)
            return _sections.Count + writes.Sum(write => (write.Data is null ? 0 : 1) - (_sections.ContainsKey(write.Id) ? 1 : 0));
    }

    public ReadOnlyMemory<byte>? Find(SectionId id)
    {
        lock (_sections)
            return _sections.TryGetValue(id, out var data) ? data : default(ReadOnlyMemory<byte>?);
    }

    public Dictionary<SectionId, ReadOnlyMemory<byte>> Snapshot()
    {
        lock (_sections)
            return new(_sections);
    }

    /// <inheritdoc cref="NamedFollower.CatchUpAsync"/>
    public async Task<FollowedCheckpoint?> CatchUpAsync(CancellationToken cancel)
    {
        var caughtUp = _follower.CatchUpAsync(cancel);
        if (await Task.WhenAny(caughtUp, _following).ConfigureAwait(false) == caughtUp)
            return await caughtUp.ConfigureAwait(false);
        ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
        await _following.ConfigureAwait(false);
        throw new InvalidOperationException("the follower has ended without a cause");
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task FollowAsync(CheckpointClient client, CheckpointName name)
    {
        try
        {
            await foreach (var batch in _follower.RunAsync(_stop.Token).ConfigureAwait(false))
            {
                Apply(batch);
                if (OnChanged is { } tell)
                    batch.ForEach(section => Tell(tell, section.Id));
            }
        }
        catch (CheckpointException refused) when (client.Status != ConnectionStatus.Closed)
        {
            CheckpointClient.Warn(client, $"The copy of '{name}' no longer follows its checkpoint: {refused.Message}");
            throw;
        }

        void Tell(Action<SectionId> tell, SectionId id)
        {
            try
            {
                tell(id);
            }
            catch (Exception failure) // A faulty handler must not leave the copy behind.
            {
                CheckpointClient.Warn(client, $"A handler of the changes of '{name}' has failed: {failure}");
            }
        }
    }

    private void Apply(List<FollowedSection> batch)
    {
        lock (_sections)
        {
            foreach (var (id, content) in batch)
            {
                if (content is null)
                    _sections.Remove(id);
                else
                    _sections[id] = content.Data;
            }
        }
    }
}
