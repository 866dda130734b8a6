namespace Checkpoint.Actors.Content;

/// <summary>
/// Remembers when Redis keys were last deleted, so that WATCH notices a key that has come and gone. An answer that is too late only aborts
/// a transaction that could have succeeded. So it keeps hashes instead of ids, and is neither stored nor transferred. Not thread-safe.
/// </summary>
internal sealed class RecentDeletions
{
    /// <summary>Of each of the two generations of deleted and of watched keys, which then takes about 1 MiB.</summary>
    private const int CountMax = 32_768;

    /// <summary>Null until a Redis key is deleted, so that other checkpoints spend no memory.</summary>
    private Dictionary<ulong, long>? _newer;

    private Dictionary<ulong, long>? _older;

    /// <summary>The last deletions of watched keys. They are kept apart, so that a busy database does not push them out.</summary>
    private Dictionary<ulong, long>? _newerWatched;

    private Dictionary<ulong, long>? _olderWatched;
    private long _olderTo;
    private long _forgottenTo;

    public void Add(ulong hash, long sequence, bool isRedisKey)
    {
        if (_newerWatched?.ContainsKey(hash) == true)
            _newerWatched[hash] = sequence;
        if (_olderWatched?.ContainsKey(hash) == true)
            _olderWatched[hash] = sequence;
        if (_newer is null && !isRedisKey)
        {
            _forgottenTo = sequence;
            return;
        }

        _newer ??= [];
        _newer[hash] = sequence;
        if (_newer.Count < CountMax)
            return;
        _forgottenTo = Math.Max(_forgottenTo, _olderTo);
        _olderTo = sequence;
        (_newer, _older) = (_older ?? [], _newer);
        _newer.Clear();
    }

    /// <summary>The key's deletions are remembered until at least <see cref="CountMax"/> other keys have been watched.</summary>
    public void Watch(ulong hash)
    {
        var last = LastOf(hash);
        _newerWatched ??= [];
        _newerWatched[hash] = last;
        if (_newerWatched.Count < CountMax)
            return;
        (_newerWatched, _olderWatched) = (_olderWatched ?? [], _newerWatched);
        _newerWatched.Clear();
    }

    /// <summary>No later update has deleted a section with this hash.</summary>
    public long LastOf(ulong hash) =>
        Find(_newerWatched, hash) ?? Find(_olderWatched, hash) ?? Math.Max(_forgottenTo, Find(_newer, hash) ?? Find(_older, hash) ?? 0);

    private static long? Find(Dictionary<ulong, long>? sequences, ulong hash) =>
        sequences is not null && sequences.TryGetValue(hash, out var sequence) ? sequence : null;
}
