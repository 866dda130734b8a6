using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace Checkpoint.Actors.Map;

/// <summary>
/// One value per bucket that holds a part of an incarnation. A small incarnation has a single bucket, for which a dictionary would cost 190
/// bytes.
/// </summary>
internal struct BucketValues<T>
    where T : struct
{
    private int? _firstBucket;
    private T _first;
    private Dictionary<int, T>? _others;

    public readonly IEnumerable<KeyValuePair<int, T>> All => _firstBucket is { } bucket ? (_others ?? []).Prepend(new(bucket, _first)) : [];

    /// <summary>The default value if the bucket has none.</summary>
    public readonly T Find(int bucket) => _firstBucket == bucket ? _first : _others?.GetValueOrDefault(bucket) ?? default;

    /// <summary>Adds the default value if the bucket has none.</summary>
    [UnscopedRef]
    public ref T At(int bucket) => ref (_firstBucket ??= bucket) == bucket ? ref _first : ref CollectionsMarshal.GetValueRefOrAddDefault(_others ??= [], bucket, out _);
}
