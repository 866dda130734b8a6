using Checkpoint.Protocol;

namespace Checkpoint.Client.Following;

/// <summary>One change of a leader.</summary>
/// <param name="Data">Null deletes the section.</param>
internal readonly record struct SectionWrite(SectionId Id, ReadOnlyMemory<byte>? Data, SectionExpiration Expiration = default);

/// <summary>The writes that go to the hosts as one transaction.</summary>
internal sealed class WriteBatch
{
    public Dictionary<SectionId, SectionWrite> Writes { get; } = [];

    public long Bytes { get; set; }

    /// <summary>Of its update, once the hosts have acknowledged it.</summary>
    public long Position { get; set; }

    /// <summary>For the writers. <see cref="LeaderWrites"/> does not touch it.</summary>
    public TaskCompletionSource Saved { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
}

/// <summary>
/// T4: the writes of one term that the leader's follower does not have yet. They cover the follower's copy, so the leader reads its own
/// writes at once. Only one batch is in flight, and none follows a failed one, so the hosts always have a prefix of the writes. Pure.
/// <code>
///   waiting --Send--> in flight --OnAcknowledged--> acknowledged --OnFollowed--> forgotten
/// </code>
/// </summary>
internal sealed class LeaderWrites
{
    private const int BatchWritesMax = 8192;
    private const long BatchBytesMax = 4 << 20;

    private readonly Queue<WriteBatch> _waiting = [];
    private readonly Queue<WriteBatch> _acknowledged = [];

    /// <summary>The batch with the newest write of each section.</summary>
    private readonly Dictionary<SectionId, WriteBatch> _newest = [];
    private WriteBatch? _inFlight;

    /// <summary>The batch of the newest write; null before the first.</summary>
    public WriteBatch? Last { get; private set; }

    /// <summary>Of the batches that are not acknowledged.</summary>
    public long UnsavedBytes { get; private set; }

    /// <summary>The newest write of each section that the follower may lack.</summary>
    public IEnumerable<SectionWrite> Newest => _newest.Select(entry => entry.Value.Writes[entry.Key]);

    public int Count => _newest.Count;

    /// <summary>The simulation and the tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    public void Verify()
    {
        List<WriteBatch> unsaved = _inFlight is null ? [.. _waiting] : [_inFlight, .. _waiting];
        var positions = _acknowledged.Select(batch => batch.Position).ToList();
        Dictionary<SectionId, WriteBatch> newest = [];
        foreach (var batch in _acknowledged.Concat(unsaved))
        {
            foreach (var id in batch.Writes.Keys)
                newest[id] = batch;
        }

        Invariant.Require(UnsavedBytes == unsaved.Sum(batch => batch.Bytes), "the unsaved bytes are those of the unacknowledged batches");
        Invariant.Require(unsaved.Count == 0 || unsaved[^1] == Last, "the newest write is in the last batch");
        Invariant.Require(positions.SequenceEqual(positions.Order()), "the hosts order the batches as they were written");
        Invariant.Require(newest.Count == Count, "a write covers the copy exactly until the follower has it");
        Invariant.Require(newest.All(write => _newest.GetValueOrDefault(write.Key) == write.Value), "the leader reads its newest write");
    }

    /// <returns>Null if the follower's copy counts for this section.</returns>
    public SectionWrite? Find(SectionId id) => _newest.TryGetValue(id, out var batch) ? batch.Writes[id] : null;

    /// <param name="writes">They stay together.</param>
    public WriteBatch Add(IReadOnlyList<SectionWrite> writes)
    {
        var bytes = writes.Sum(write => (long)write.Id.Length + (write.Data?.Length ?? 0));
        if (_waiting.Count == 0 || Last!.Writes.Count + writes.Count > BatchWritesMax || Last.Bytes + bytes > BatchBytesMax)
            _waiting.Enqueue(Last = new());
        var batch = Last!;
        foreach (var write in writes)
        {
            batch.Writes[write.Id] = batch.Writes.TryGetValue(write.Id, out var earlier) ? Merged(earlier, write) : write;
            _newest[write.Id] = batch;
        }

        batch.Bytes += bytes;
        UnsavedBytes += bytes;
        return batch;
    }

    /// <returns>The batch to send now; null if there is none, or another one is in flight or has failed.</returns>
    public WriteBatch? Send() => _inFlight is null && _waiting.TryDequeue(out _inFlight) ? _inFlight : null;

    public void OnAcknowledged(long position)
    {
        _inFlight!.Position = position;
        UnsavedBytes -= _inFlight.Bytes;
        _acknowledged.Enqueue(_inFlight);
        _inFlight = null;
    }

    /// <summary>The batch in flight has failed. Later writes may build on it, so none of them is sent.</summary>
    /// <returns>The batches that were not sent.</returns>
    public List<WriteBatch> OnFailed() => [.. _waiting];

    /// <summary>The follower has every update up to this position.</summary>
    public void OnFollowed(long position)
    {
        while (_acknowledged.TryPeek(out var batch) && batch.Position <= position)
        {
            _acknowledged.Dequeue();
            foreach (var id in batch.Writes.Keys.Where(id => _newest[id] == batch))
                _newest.Remove(id);
        }
    }

    /// <summary>A write that keeps the expiration keeps what the earlier one has left. A deleted section has none.</summary>
    private static SectionWrite Merged(SectionWrite earlier, SectionWrite later) => later.Expiration.IsKept
        ? later with { Expiration = earlier.Data is null ? SectionExpiration.Never : earlier.Expiration }
        : later;
}
