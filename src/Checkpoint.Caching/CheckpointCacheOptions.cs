using System.Text;
using Checkpoint.Protocol;

namespace Checkpoint.Caching;

/// <summary>
/// A cache and its limits. A full cache evicts the least recently used entries, and logs a warning.
/// A starting server raises <see cref="MaxEntries"/>, <see cref="MaxEntrySize"/> and <see cref="Retention"/> of an existing cache. It never
/// lowers them: it logs a warning instead.
/// </summary>
public sealed class CheckpointCacheOptions
{
    /// <summary>The checkpoint that holds the entries. Servers that name the same one share them.</summary>
    /// <value>By default <c>safCkpt=cache</c>.</value>
    public string Name { get; set; } = "safCkpt=cache";

    /// <summary>Entries at most.</summary>
    /// <value>At least 16; by default <see cref="int.MaxValue"/>, which is no limit.</value>
    public int MaxEntries { get; set; } = int.MaxValue;

    /// <summary>
    /// Values of all entries together, and 28 bytes for each. A server looks after each sixteenth of it that it has written, so a cache may be larger by as much for each.
    /// Without this limit, caches together take at most half of the hosts' <c>checkpoint.replication.memory-max</c>.
    /// </summary>
    /// <value>Bytes; at least 1 MiB. The default, <see cref="long.MaxValue"/>, shares that half.</value>
    public long MaxBytes { get; set; } = long.MaxValue;

    /// <summary>Value of one entry. A larger one is refused with an <see cref="ArgumentException"/>: it would be a fault that nobody sees.</summary>
    /// <value>Bytes; 1 KiB to 64 MiB, by default 4 MiB.</value>
    public int MaxEntrySize { get; set; } = 4 << 20;

    /// <summary>How long the entries stay after the last server that has the cache open has ended.</summary>
    /// <value>0 or above; by default <see cref="Timeout.InfiniteTimeSpan"/>, which is forever.</value>
    public TimeSpan Retention
    {
        get => NamedRetention ?? Timeout.InfiniteTimeSpan;
        set => NamedRetention = value;
    }

    /// <summary>Null unless the application has set <see cref="Retention"/>.</summary>
    internal TimeSpan? NamedRetention { get; private set; }

    internal bool SharesMemory => MaxBytes == long.MaxValue;

    /// <summary>Each begins with the property's name.</summary>
    internal IEnumerable<string> Faults()
    {
        if (string.IsNullOrEmpty(Name) || Encoding.UTF8.GetByteCount(Name) > CheckpointName.LengthMaxBytes)
            yield return $"{nameof(Name)} = '{Name}', must have 1 to {CheckpointName.LengthMaxBytes} bytes";
        if (MaxEntries < 16)
            yield return $"{nameof(MaxEntries)} = {MaxEntries}, must be at least 16";
        if (MaxBytes < 1 << 20)
            yield return $"{nameof(MaxBytes)} = {MaxBytes}, must be at least {1 << 20}";
        if (MaxEntrySize is < 1 << 10 or > 64 << 20)
            yield return $"{nameof(MaxEntrySize)} = {MaxEntrySize}, must be {1 << 10} to {64 << 20}";
        if (Retention < TimeSpan.Zero && Retention != Timeout.InfiniteTimeSpan)
            yield return $"{nameof(Retention)} = {Retention}, must be 0 or above";
    }
}
