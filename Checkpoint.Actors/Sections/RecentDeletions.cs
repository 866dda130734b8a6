namespace Checkpoint.Actors.Content;

/// <summary>
/// Remembers when Redis keys were last deleted, so that WATCH notices a key that has come and gone. An answer that is too late only aborts
/// a transaction that could have succeeded. So it keeps hashes instead of ids, and is neither stored nor transferred. Not thread-safe.
/// </summary>
internal sealed class RecentDeletions
{
    /// <summary>Of each of the two generations, which then takes about 1 MiB.</summary>
    private const int CountMax = 32_768;

    /// <summary>Null until a Redis key is deleted, so that other checkpoints spend no memory.</summary>
    private Dictionary<uint, long>? _newer;

    private Dictionary<uint, long>? _older;
    private long _olderTo;
    private long _forgottenTo;

    public void Add(uint hash, long sequence, bool isRedisKey)
    {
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

    /// <summary>No later update has deleted a section with this hash.</summary>
    public long LastOf(uint hash) =>
        Math.Max(_forgottenTo, Math.Max(_newer?.GetValueOrDefault(hash) ?? 0, _older?.GetValueOrDefault(hash) ?? 0));
}
