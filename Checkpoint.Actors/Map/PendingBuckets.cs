using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// The pure half of <see cref="SectionMap"/>: gathers what changed for each bucket until it may be written. Of a page only the newest
/// state waits, so this never holds more than the content itself. A bucket is written by one update at a time.
/// </summary>
internal sealed class PendingBuckets(BucketPool pool)
{
    private readonly Dictionary<IncarnationId, Place> _places = [];
    private readonly Dictionary<int, Dirty> _dirty = [];
    private readonly Queue<int> _ready = new();
    private readonly HashSet<int> _inFlight = [];
    private long _flushes;
    private bool _hasChanged;

    /// <value>Buckets with changes that are not yet on their way.</value>
    public int DirtyCount => _dirty.Count;

    public int InFlightCount => _inFlight.Count;

    public int IncarnationCount => _places.Count;

    /// <returns>True when the incarnation was not held before.</returns>
    public bool Take(SectionMapProtocol.PagesChanged changed)
    {
        _hasChanged = true;
        var isNew = !_places.TryGetValue(changed.Incarnation, out var place);
        if (place is null)
            _places.Add(changed.Incarnation, place = new Place(pool.SpreadOf(changed.Incarnation, changed.Attributes)));
        foreach (var page in changed.Pages)
        {
            var bucket = place.Spread.BucketOf(page.Key);
            _ = place.WasWritten(bucket);
            DirtyOf(bucket).ChangeOf(changed.Incarnation).Set(page, changed.Sequence, isWhole: isNew);
        }

        return isNew;
    }

    /// <summary>What never reached the Replicator is forgotten here: each bucket that it gets stays among its keys for ever.</summary>
    /// <param name="wasGossiped">See <see cref="HeldIncarnations.Remove"/>.</param>
    public void Drop(IncarnationId incarnation, bool wasGossiped)
    {
        if (!_places.Remove(incarnation, out var place))
            return;
        foreach (var (bucket, wasWritten) in place.Buckets)
        {
            var dirty = DirtyOf(bucket);
            var change = dirty.ChangeOf(incarnation);
            if (wasWritten || wasGossiped || change.IsReset)
            {
                change.Drop();
                dirty.FreesMemory = true;
            }
            else if (dirty.Parts.Remove(incarnation) && dirty.Parts.Count == 0)
                _dirty.Remove(bucket);
        }
    }

    /// <summary>What has gathered so far may be written now.</summary>
    /// <param name="bucketsMax">See <see cref="SectionMapOptions.BucketsPerFlushMax"/>.</param>
    public void Flush(int bucketsMax)
    {
        var changed = _dirty.Where(bucket => !bucket.Value.FreesMemory);
        if (_hasChanged)
            changed = changed.OrderBy(bucket => bucket.Value.Since).Take(bucketsMax);
        _ready.Clear();
        foreach (var (bucket, _) in _dirty.Where(bucket => bucket.Value.FreesMemory).Concat(changed))
            _ready.Enqueue(bucket);
        (_flushes, _hasChanged) = (_flushes + 1, false);
    }

    /// <summary>The next bucket to write. One that an update is on its way to stays for a later flush.</summary>
    public bool TryTake(out int bucket, out IReadOnlyDictionary<IncarnationId, PartChange> changes)
    {
        while (_ready.TryDequeue(out bucket))
        {
            if (_inFlight.Contains(bucket) || !_dirty.Remove(bucket, out var taken))
                continue;
            _inFlight.Add(bucket);
            foreach (var (incarnation, change) in taken.Parts)
                if (!change.IsDropped)
                    _places[incarnation].WasWritten(bucket) = true;
            changes = taken.Parts;
            return true;
        }

        changes = new Dictionary<IncarnationId, PartChange>();
        return false;
    }

    public void Written(int bucket)
    {
        if (!_inFlight.Remove(bucket))
            throw new InvalidOperationException($"No update of bucket {bucket} is on its way.");
    }

    private Dirty DirtyOf(int bucket)
    {
        if (!_dirty.TryGetValue(bucket, out var dirty))
            _dirty.Add(bucket, dirty = new Dirty(_flushes));
        return dirty;
    }

    /// <param name="since">The number of flushes before its first change.</param>
    private sealed class Dirty(long since)
    {
        public long Since => since;

        public Dictionary<IncarnationId, PartChange> Parts { get; } = [];

        /// <summary>A part of it was dropped.</summary>
        public bool FreesMemory { get; set; }

        public PartChange ChangeOf(IncarnationId incarnation)
        {
            if (!Parts.TryGetValue(incarnation, out var change))
                Parts.Add(incarnation, change = new PartChange());
            return change;
        }
    }

    private sealed class Place(BucketSpread spread)
    {
        private BucketValues<bool> _buckets;

        public BucketSpread Spread => spread;

        /// <summary>Those that it has pages in; true for one that was written.</summary>
        public IEnumerable<KeyValuePair<int, bool>> Buckets => _buckets.All;

        /// <summary>Adds the bucket if it is new.</summary>
        public ref bool WasWritten(int bucket) => ref _buckets.At(bucket);
    }
}
