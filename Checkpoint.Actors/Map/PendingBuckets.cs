using System.Collections.Immutable;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Map;

/// <summary>
/// The pure half of <see cref="SectionMap"/>: gathers what changed for each bucket until it may be written. Of a part only the newest
/// snapshot waits, and one that frees a block does not wait for a flush. A bucket is written by one update at a time. This class owns the map's snapshots.
/// </summary>
internal sealed class PendingBuckets(BucketPool pool)
{
    private readonly Dictionary<IncarnationId, Place> _places = [];
    private readonly Dictionary<int, Dirty> _dirty = [];

    /// <summary>Each dirty bucket is in one of these two, the oldest first.</summary>
    private readonly LinkedList<Dirty> _waiting = new(), _ready = new();

    private readonly HashSet<int> _inFlight = [];

    /// <value>Buckets with changes that are not yet on their way.</value>
    public int DirtyCount => _dirty.Count;

    public int InFlightCount => _inFlight.Count;

    public int IncarnationCount => _places.Count;

    /// <returns>True when the incarnation was not held before.</returns>
    public bool Take(SectionMapProtocol.PartsChanged changed)
    {
        var isNew = !_places.TryGetValue(changed.Incarnation, out var place);
        if (place is null)
            _places.Add(changed.Incarnation, place = new Place());
        place.PartCount = changed.PartCount;
        foreach (var part in changed.Parts)
        {
            var bucket = pool.BucketOf(changed.Incarnation, part.Number);
            var dirty = DirtyOf(bucket);
            dirty.Set(changed.Incarnation, part);
            if (place.At(bucket).Written?.HoldsMoreThan(part) == true)
                MakeReady(dirty);
        }

        return isNew;
    }

    /// <summary>Names the newest snapshots, whether they are written or still wait.</summary>
    public SectionMapProtocol.Located Locate(SectionMapProtocol.Locate wanted)
    {
        if (!_places.TryGetValue(wanted.Incarnation, out var place))
            return new(0, []);
        var header = new RecordKey(wanted.Section.Bytes.Span);
        HashSet<int> numbers = [];
        for (var page = PageRecord.Header; page < wanted.Pages; page++)
            numbers.Add(RecordHashTable.NumberOf(header.Of(page).Hash, place.PartCount));
        List<SectionMapProtocol.LocatedPart> parts = [];
        foreach (var number in numbers)
        {
            var bucket = pool.BucketOf(wanted.Incarnation, number);
            var waiting = _dirty.GetValueOrDefault(bucket)?.Parts.GetValueOrDefault(wanted.Incarnation);
            if ((waiting ?? place.WrittenIn(bucket)) is { } newest)
                parts.Add(new(number, bucket, BucketKey.Of(pool, bucket), newest.Stamp));
        }

        return new(place.PartCount, parts);
    }

    /// <summary>What never reached the Replicator is forgotten here: each bucket that it gets stays among its keys for ever.</summary>
    /// <param name="wasGossiped">See <see cref="HeldIncarnations.Remove"/>.</param>
    public void Drop(IncarnationId incarnation, bool wasGossiped)
    {
        if (!_places.Remove(incarnation, out var place))
            return;
        foreach (var (bucket, slot) in place.Buckets)
        {
            var dirty = DirtyOf(bucket);
            var mayBeThere = slot.Written is not null || wasGossiped || dirty.Dropped.Contains(incarnation);
            dirty.Set(incarnation, null);
            if (mayBeThere)
            {
                dirty.Dropped.Add(incarnation);
                MakeReady(dirty);
            }
            else if (dirty.Parts.Remove(incarnation) && dirty.Parts.Count == 0)
                Forget(dirty);
        }

        place.Release();
    }

    /// <summary>The map has stopped.</summary>
    public void DropAll()
    {
        foreach (var incarnation in _places.Keys.ToArray())
            Drop(incarnation, wasGossiped: false);
    }

    /// <summary>The buckets that have waited longest may be written now.</summary>
    /// <param name="bucketsMax">See <see cref="SectionMapOptions.BucketsPerFlushMax"/>.</param>
    public void Flush(int bucketsMax)
    {
        for (; bucketsMax > 0 && _waiting.First is { } oldest; bucketsMax--)
            MakeReady(oldest.Value);
    }

    /// <summary>The bucket waits neither for a flush nor behind others, such as the thousands of a dropped table.</summary>
    public void Hurry(int bucket)
    {
        if (!_dirty.TryGetValue(bucket, out var dirty))
            return;
        dirty.Node.List!.Remove(dirty.Node);
        _ready.AddFirst(dirty.Node);
    }

    /// <summary>The next bucket to write. One that an update is on its way to waits for the end of that update.</summary>
    public bool TryTake(out int bucket, out IReadOnlyDictionary<IncarnationId, PartSnapshot?> changes)
    {
        for (var node = _ready.First; node is not null; node = node.Next)
        {
            var taken = node.Value;
            if (!_inFlight.Add(bucket = taken.Bucket))
                continue;
            Forget(taken);
            foreach (var (incarnation, part) in taken.Parts)
                if (part is not null)
                    _places[incarnation].Write(bucket, part);
            changes = taken.Parts;
            return true;
        }

        (bucket, changes) = (0, ImmutableDictionary<IncarnationId, PartSnapshot?>.Empty);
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
        {
            _dirty.Add(bucket, dirty = new Dirty(bucket));
            _waiting.AddLast(dirty.Node);
        }

        return dirty;
    }

    private void MakeReady(Dirty dirty)
    {
        if (dirty.Node.List == _ready)
            return;
        _waiting.Remove(dirty.Node);
        _ready.AddLast(dirty.Node);
    }

    private void Forget(Dirty dirty)
    {
        _dirty.Remove(dirty.Bucket);
        dirty.Node.List!.Remove(dirty.Node);
    }

    private sealed class Dirty(int bucket)
    {
        public int Bucket => bucket;

        public LinkedListNode<Dirty> Node => field ??= new(this);

        /// <summary>Null: the part goes.</summary>
        public Dictionary<IncarnationId, PartSnapshot?> Parts { get; } = [];

        /// <summary>Those of which the Replicator may have a part from before a drop.</summary>
        public HashSet<IncarnationId> Dropped => field ??= [];

        public void Set(IncarnationId incarnation, PartSnapshot? part)
        {
            Parts.GetValueOrDefault(incarnation)?.Dispose();
            Parts[incarnation] = part;
        }
    }

    /// <param name="Written">What the Replicator was given last; null if nothing.</param>
    private readonly record struct Slot(PartSnapshot? Written);

    private sealed class Place
    {
        private BucketValues<Slot> _buckets;

        /// <summary>As of the newest snapshots.</summary>
        public int PartCount { get; set; }

        /// <summary>Those that it has a part in.</summary>
        public IEnumerable<KeyValuePair<int, Slot>> Buckets => _buckets.All;

        /// <summary>Adds the bucket if it is new.</summary>
        public ref Slot At(int bucket) => ref _buckets.At(bucket);

        public PartSnapshot? WrittenIn(int bucket) => _buckets.Find(bucket).Written;

        /// <summary>These snapshots may be the last holders of a large table's blocks, and write batches must not wait for that.</summary>
        public void Release()
        {
            List<PartSnapshot> parts = [.. Buckets.Select(bucket => bucket.Value.Written).OfType<PartSnapshot>()];
            if (parts.Count <= RecordHashTable.FreedAtOnceMax)
                DisposeAll(parts);
            else
                ThreadPool.UnsafeQueueUserWorkItem(DisposeAll, parts, preferLocal: false);

            static void DisposeAll(List<PartSnapshot> all) => all.ForEach(static part => part.Dispose());
        }

        public void Write(int bucket, PartSnapshot part)
        {
            At(bucket).Written?.Dispose();
            At(bucket) = new(part);
        }
    }
}
