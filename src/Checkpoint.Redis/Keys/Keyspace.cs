namespace Checkpoint.Redis;

/// <summary>A command cannot go on without a page of a collection, so the run ends early and is repeated after a lookup.</summary>
internal sealed class MissingPageException : RetryException;

/// <summary>The run is too much for the event loop, so it is discarded and repeated on the thread pool.</summary>
internal sealed class NeedsPoolException : RetryException;

/// <summary>
/// What commands work on during one run. It records their reads and buffers their writes, and never waits. If a key cannot be read at
/// once, the run goes on with a guess, to find out what else it needs, and has to be repeated after a lookup. Not thread-safe.
/// </summary>
/// <remarks>
/// A stored key exists, whatever its time. Another host may have extended it, and this host's clock may be wrong, so only the primary
/// ends a key. A run that has seen a key past its time must therefore commit, even without changes. If the key is due, the primary
/// deletes it and the commit fails, so the next run finds it absent.
/// <para>
/// A lookup fetches all pages that the last run has needed, in one state. Pages keep their places when they change, so the next run
/// nearly always needs the same ones, however often others write the key. A long run would still miss a page after each such
/// write, so it reads a snapshot, and its lookup only waits until this host has the recent writes.
/// </para>
/// </remarks>
/// <param name="fetched">The result of that lookup; null in a first run.</param>
/// <param name="now">Nanoseconds since 1970 UTC, taken before any read.</param>
/// <param name="empty">It holds the run's keys, if the caller has one to spare.</param>
internal sealed class Keyspace(IKeyReader reader, Fetched? fetched, long now, Dictionary<SectionId, Key>? empty = null)
{
    /// <summary>Bytes that are read of a key whose value is not needed yet. For a short value that saves a second read.</summary>
    private const int PeekBytes = 256;

    /// <summary>A snapshot, or else the whole key, takes the place of this many pages, and follows this many lookups that were not enough.</summary>
    private const int RangesMax = 64;

    private const int LookupsMax = 4;

    /// <summary>About what a key takes in a run and in its transaction.</summary>
    private const int KeyOverheadBytes = 256;

    private const int StepsPerClockRead = 16;

    private readonly Dictionary<SectionId, Key> _keys = empty ?? [];
    private List<Key>? _opened;
    private List<ChannelMessage>? _messages;
    private List<(Key Key, string Name)>? _events;
    private SnapshotLister? _lister;
    private List<SectionId>? _sparse;
    private long? _timedSince;
    private int _steps;

    /// <summary>The same for all commands of the run.</summary>
    public long Now => now;

    public long NowMilliseconds => now / AisTime.NanosecondsPerMillisecond;

    public int Count => _keys.Count;

    public IEnumerable<SectionId> Ids => _keys.Keys;

    /// <summary>If it is given, the keys of the lookup are read from it, or all keys without a lookup.</summary>
    public ISectionSnapshot? Snapshot { get; init; }

    /// <exception cref="NeedsSnapshotException">The run has no snapshot of all keys.</exception>
    public SnapshotLister Lister => _lister ??= new(Snapshot is { } all && fetched is null ? all : throw new NeedsSnapshotException());

    /// <summary>The run has listed all keys and changes some, so a new key of any name makes its commit fail.</summary>
    public bool DependsOnAllKeys => _lister is { HasReachedEnd: true } && HasChanges;

    /// <inheritdoc cref="KeySource.HasReadReplica"/>
    public bool HasReadReplica => Source.HasReadReplica;

    /// <summary>The limit of <see cref="Bytes"/>.</summary>
    public long MaxBytes => reader.MaxBytes;

    /// <summary>The collections that <see cref="ToTransaction"/> has written anew to give pages back.</summary>
    public IEnumerable<SectionId> RebuiltIds => _keys.Values.Where(key => key.Elements is { IsRebuilt: true }).Select(key => key.Id);

    /// <summary>The collections that need compaction after the commit of <see cref="ToTransaction"/>.</summary>
    public IReadOnlyList<SectionId> SparseIds => (IReadOnlyList<SectionId>?)_sparse ?? [];

    /// <summary>Every changed key <see cref="Key.IsOnlyConsumed"/>, as of <see cref="ToTransaction"/>.</summary>
    public bool OnlyConsumes { get; private set; } = true;

    /// <summary>The run ends with a <see cref="NeedsPoolException"/> unless it <see cref="FitsLoop"/> and is quick.</summary>
    public bool IsOnLoop { get; init; }

    public bool FitsLoop => Bytes <= LoopLimits.BytesMax && Count <= LoopLimits.KeysMax;

    /// <summary>Of all that was read and written.</summary>
    public long Bytes { get; private set; }

    /// <summary>Of the <see cref="Work"/> that is running.</summary>
    public WorkRun Current { get; set; } = null!;

    /// <summary>The run has so many keys that a repeat would take seconds.</summary>
    public bool IsLarge => Count > ContentOp.Transaction.CountMax;

    /// <summary>Its commit empties the database, so no further command may join the run.</summary>
    public bool DeletesAll { get; set; }

    public bool HasChanges
    {
        get
        {
            foreach (var key in _keys.Values)
                if (key.IsChanged)
                    return true;
            return _messages is not null || DeletesAll;
        }
    }

    /// <summary>The run has read a key that is past its time by this host's clock.</summary>
    public bool HasOverdueKey { get; private set; }

    public bool NeedsCommit => HasOverdueKey || HasChanges;

    /// <summary>
    /// A commit validates the reads. Without one, they must all be of one state. A guess is likely to make the commit fail, which is still
    /// cheaper than a second large run.
    /// </summary>
    public bool NeedsLookup =>
        Source.HasMissed || (Source.HasGuessed && !IsLarge) || ((Source.HasSeenSeveralStates || Source.HasGuessed) && !NeedsCommit);

    /// <summary>
    /// The most that <see cref="ToTransaction"/> adds to the hosts' memory: its values, and the growth by its patches. A removal is free,
    /// even if a page moves.
    /// </summary>
    public long FootprintWritten { get; private set; }

    /// <summary>What the run's keys take of the hosts' memory once the result of <see cref="ToTransaction"/> is committed.</summary>
    public long FootprintAfter { get; private set; }

    private static ReplyException WrongType => new("WRONGTYPE Operation against a key holding the wrong kind of value");

    private KeySource Source => field ??= new(reader, fetched, Snapshot);

    private int KeysMax =>
        (int)Math.Clamp(MaxBytes / KeyOverheadBytes, ContentOp.Transaction.LargeCountMax, ContentOp.Transaction.ConditionsMax);

    public static bool IsName(byte[] name) => name.Length is > 0 and <= SectionId.LengthMaxBytes;

    /// <summary>For the key's existence, type and expiration. A run of very many keys would spend its limit on bytes that it does not need.</summary>
    public Key Find(byte[] name) => Load(name, IsLarge ? 0 : PeekBytes);

    /// <summary>The whole value of a key, of whatever type. A sparse collection is written anew, so that its free pages do not count.</summary>
    public (byte StoredType, ReadOnlyMemory<byte> Data) ValueOf(byte[] name)
    {
        var key = Load(name, PagedTree.PageBytes);
        var collection = TryOpenPaged(name);
        if (collection is not null && (collection.NeedsCompaction || key.Size > RedisKeys.ValueMaxBytes))
        {
            Key.CheckSize(collection.UsedBytes);
            return collection.Encode();
        }

        Complete(key);
        return key.Value();
    }

    /// <returns>Null unless the key is a collection in pages.</returns>
    public CollectionValue? TryOpenPaged(byte[] name)
    {
        var key = Load(name, PagedTree.PageBytes);
        return RedisKeys.IsPaged(key.StoredType) ? Open<CollectionValue>(name, key.Type) : null;
    }

    /// <summary>As <see cref="Find"/>, for a key whose <see cref="ValueOf"/> will be needed.</summary>
    public Key Read(byte[] name) => Load(name, PagedTree.PageBytes);

    /// <returns>Null if the key has another type.</returns>
    public Key? TryReadText(byte[] name)
    {
        var key = Load(name, PagedTree.PageBytes);
        if (key.Type != KeyType.Text)
            return null;
        Complete(key);
        return key;
    }

    public Key ReadText(byte[] name) => TryReadText(name) ?? throw WrongType;

    /// <summary>The elements of a key, which are none if it is absent. Their changes count from <see cref="SaveElements"/> on.</summary>
    public T Open<T>(byte[] name, KeyType type)
        where T : CollectionValue
    {
        var key = Load(name, PagedTree.PageBytes);
        if (key.Exists && key.Type != type)
            throw WrongType;
        if (key.Elements?.Type != type)
            key.Open(ElementsOf(key, type));
        (_opened ??= []).Add(key);
        return (T)key.Elements!;
    }

    /// <summary>As <see cref="Open"/>. But a command that is already waiting goes on waiting if its key gets another type.</summary>
    public T OpenAwaited<T>(byte[] name, KeyType type)
        where T : CollectionValue =>
        Current.Work.HasWaited && Load(name, PagedTree.PageBytes).Type != type ? (T)CollectionValue.Empty(type) : Open<T>(name, type);

    /// <summary>Called after each command.</summary>
    /// <param name="isBookkeeping">As <see cref="KeyCommand.IsBookkeeping"/>.</param>
    public void SaveElements(bool isBookkeeping)
    {
        if (_opened is null)
            return;
        foreach (var key in _opened)
            key.SaveElements(isBookkeeping);
        _opened.Clear();
    }

    /// <summary>For a change that does not depend on what is there, and so cannot conflict.</summary>
    public Key Replace(byte[] name)
    {
        var id = IdOf(name);
        return _keys.GetValueOrDefault(id) ?? Add(new(id));
    }

    /// <summary>What WATCH remembers. Null if the run has written the key.</summary>
    public SectionPosition? PositionOf(byte[] name)
    {
        if (Find(name) is not { IsWritten: false, Stored: { } stored } key)
            return null;
        return new(reader.Incarnation, key.Exists ? stored.Sequence : SectionCondition.AbsentSince(Source.LastDeletionOf(key.Id).Applied));
    }

    /// <param name="watched">An earlier result of <see cref="PositionOf"/>.</param>
    public bool IsWrittenSince(byte[] name, SectionPosition? watched)
    {
        var key = Find(name);
        if (key is not { IsWritten: false, Stored: { } present } || watched is not { } earlier || earlier.Incarnation != reader.Incarnation)
            return true;
        if (new SectionCondition(key.Id, earlier.Sequence).Since is { } since)
            return key.Exists || MayBeDeletedAfter(key, since);
        if (present.Sequence == earlier.Sequence)
            return false;
        return present.Sequence < earlier.Sequence || !Source.IsBookkeeping(IdOf(name), earlier.Sequence, present.Sequence);
    }

    /// <summary>Keys of the database, with the changes of this run. The listing is made outside the run, so it is not atomic.</summary>
    /// <exception cref="ListingException">It has yet to be made.</exception>
    public Listing List(ListingRequest request) =>
        WithChanges(Current.Work.Listings.GetValueOrDefault(request) ?? throw new ListingException(request), request);

    /// <summary>Keys of the database, with the changes of this run, in the state in which it reads all other keys.</summary>
    /// <inheritdoc cref="Lister" path="/exception"/>
    public Listing ListAtomically(ListingRequest request)
    {
        var (next, sections) = Lister.Show(request, MaxBytes);

        // Reading such a key asks the primary. Keys that fall due later are listed, because among very many there is always another one.
        foreach (var (id, _) in sections.Where(section => section.Facts.ExpirationTime <= Current.Work.FirstRunAt))
            Load(id.Bytes.ToArray(), 0);
        return WithChanges(new(next, [.. sections.Select(section => section.Id)]), request);
    }

    /// <summary>A keyspace event of Redis, for a key that the command has changed. If it has emptied a collection, "del" follows.</summary>
    public void Announce(byte[] name, string keyEvent)
    {
        var key = _keys[new(name)];
        _events ??= [];
        _events.Add((key, keyEvent));
        if (key is { Exists: true, Elements.Exists: false })
            _events.Add((key, "del"));
    }

    /// <returns>Whether the key existed.</returns>
    public bool Delete(byte[] name)
    {
        var existed = Find(name).DeleteIfExists();
        if (existed)
            Announce(name, "del");
        return existed;
    }

    /// <summary>The message goes out with the commit.</summary>
    public void Publish(ChannelMessage message)
    {
        if (_messages?.Count == ContentOp.Transaction.CountMax)
            throw new LimitException($"a script or transaction may publish {ContentOp.Transaction.CountMax} messages");
        (_messages ??= []).Add(message);
    }

    public void Charge(long bytes)
    {
        Bytes = Saturating.Add(Bytes, bytes);
        if (Bytes > reader.MaxBytes)
            throw new LimitException(
                $"a command, script or transaction may read and write {MaxBytes} bytes (checkpoint.sessions.in-flight-max): {LimitException.SmallerSteps}");
        Source.IsLongRun = !FitsLoop;
        if (!FitsLoop)
            RequirePool();
        CountStep();
    }

    /// <summary>For a command that may take long however few bytes it reads.</summary>
    public void RequirePool()
    {
        if (IsOnLoop)
            throw new NeedsPoolException();
    }

    /// <summary>Whether this run has changed a key that the other one has read or changed.</summary>
    public bool ChangesAnyOf(Keyspace other)
    {
        if (DeletesAll)
            return true;
        foreach (var id in (Count < other.Count ? _keys : other._keys).Keys)
            if (_keys.TryGetValue(id, out var key) && key.IsChanged && other._keys.ContainsKey(id))
                return true;
        return false;
    }

    /// <summary>Counts elements as they are visited, since each takes memory and time besides its bytes.</summary>
    public IEnumerable<T> Counted<T>(IEnumerable<T> elements)
    {
        foreach (var element in elements)
        {
            Charge(RequestParser.ArgumentOverhead);
            yield return element;
        }
    }

    /// <summary>A reply can repeat one value many times, so the limit on reads does not bound it.</summary>
    public void CheckReply(long bytes)
    {
        if (bytes > 2 * reader.MaxBytes)
            throw new LimitException($"a reply may have {2 * reader.MaxBytes} bytes");
        if (bytes > LoopLimits.BytesMax)
            RequirePool();
    }

    /// <summary>What an existing key takes of the hosts' memory.</summary>
    public long FootprintOf(byte[] name) => reader.FootprintOf(name.Length, Find(name).Size);

    /// <param name="earlierLookups">How many the batch has had in a row.</param>
    public bool NeedsSnapshot(int earlierLookups) => IsLarge || _keys.Values.Any(key => HasManyRanges(key, earlierLookups));

    /// <summary>A lookup that only waits until this host has the recent writes of the run's keys.</summary>
    public List<ReadElement> ToLookupForSnapshot() => [.. _keys.Values.Where(key => key.Stored is not null).Select(key => new ReadElement(key.Id, 0, 0))];

    /// <inheritdoc cref="NeedsSnapshot" path="/param"/>
    public List<ReadElement> ToLookup(int earlierLookups)
    {
        List<ReadElement> elements = [];
        foreach (var (id, key) in _keys)
        {
            if (key.Stored is not { } stored)
                continue;
            var fitsWhole = stored.Size <= Math.Min(MaxBytes / 2, RedisKeys.ValueMaxBytes);
            var wanted = fitsWhole && HasManyRanges(key, earlierLookups) ? long.MaxValue : key.WantedBytes;

            // A checkpoint's own low limit may have been raised since the open, so it must not cut a value short.
            var isWhole = wanted > reader.ValueMaxBytes && reader.ValueMaxBytes < RedisKeys.ValueMaxBytes;
            elements.Add(new(id, 0, isWhole ? ReadElement.Whole : Math.Min(wanted, reader.ValueMaxBytes)));
            if (wanted != long.MaxValue)
                elements.AddRange(key.WantedRanges.Select(range => new ReadElement(id, range.Key, range.Value)));
        }

        return elements;
    }

    /// <summary>Called once, at the end of the run. Like a command, it can miss a page.</summary>
    public ContentOp.Transaction ToTransaction(CollectionLimits limits)
    {
        List<SectionCondition> conditions = [];
        List<ContentOp> changes = [];
        List<SectionId> bookkeeping = [];
        foreach (var (id, key) in _keys)
        {
            if (key.Stored is { } stored)
                conditions.Add(new(id, key.WatchedUpTo is { } since ? SectionCondition.AbsentSince(since) : stored.Sequence));
            if (key.HasChangedElements && !limits.NotRebuilt.Contains(id))
                key.Elements!.RebuildIfSparse((MaxBytes - Bytes) / 4);
            var maxBytes = limits.MaxBytes + (key.IsOnlyConsumed ? limits.ConsumerReserveBytes : 0);
            var change = key.IsChanged ? key.ToChange(maxBytes) : null;
            OnlyConsumes &= change is null || key.IsOnlyConsumed;
            if (change is ContentOp.Patch && key.Elements!.NeedsCompaction)
                (_sparse ??= []).Add(id);
            key.ChangeIndex = change is null ? null : changes.Count;
            if (change is not null)
                changes.Add(change);
            if (change is not null && !key.IsWritten)
                bookkeeping.Add(id);
            if (change is ContentOp.Patch && !key.Elements!.HasShrunk)
                FootprintWritten += Math.Max(0, key.Size - key.Stored!.Value.Size);
            if (!key.Exists)
                continue;
            var footprint = reader.FootprintOf(id.Length, change is ContentOp.Set set ? set.Data.Length : key.Size);
            FootprintAfter += footprint;
            FootprintWritten += change is ContentOp.Set ? footprint : 0;
        }

        if (changes.Count > ContentOp.Transaction.LargeCountMax)
            throw new LimitException(
                $"a command, script or transaction may change {ContentOp.Transaction.LargeCountMax} keys: {LimitException.SmallerSteps}");
        conditions.AddRange(ConditionsOfListings());
        var events = changes.Count > 0 || DeletesAll ? KeyEventCodec.Encode(EventsOfChanges()) : null;
        return new(conditions, changes) { Messages = _messages ?? [], Bookkeeping = bookkeeping, Events = events, DeletesAll = DeletesAll };
    }

    private static bool HasManyRanges(Key key, int earlierLookups) => key.WantedRanges.Count > (earlierLookups < LookupsMax ? RangesMax : 0);

    private static SectionId IdOf(byte[] name) => IsName(name)
        ? new(name)
        : throw new LimitException(
            $"a key must have 1 to {SectionId.LengthMaxBytes} bytes, and this one has {name.Length}",
            name.Length == 0 ? "ERR" : LimitException.Prefix);

    /// <summary>This host answers for the updates that it has applied, and the condition of the commit for the later ones.</summary>
    private bool MayBeDeletedAfter(Key key, long sequence)
    {
        var (deleted, applied) = Source.LastDeletionOf(key.Id);
        if (deleted > sequence)
            return true;
        key.WatchedUpTo ??= applied;
        return false;
    }

    private Listing WithChanges(Listing listing, ListingRequest request)
    {
        if (!_keys.Values.Any(key => key.IsChanged))
            return listing;
        var ids = listing.Ids.Where(id => _keys.GetValueOrDefault(id) is not { IsChanged: true, Exists: false });
        var written = _keys.Values.Where(key => key is { IsChanged: true, Exists: true } && request.Chooses(key.Id, key.Type));
        return listing with { Ids = [.. listing.Next == 0 ? ids.Union(written.Select(key => key.Id)) : ids] };
    }

    private IEnumerable<SectionCondition> ConditionsOfListings()
    {
        if (!DependsOnAllKeys)
            return [];
        var unread = Lister.ShownKeys.Where(shown => _keys.GetValueOrDefault(shown.Id)?.Stored is null);
        return unread.Prepend(Lister.NoNewKey);
    }

    private IEnumerable<(int Change, string Name)> EventsOfChanges()
    {
        foreach (var (key, name) in _events ?? [])
            if (key.ChangeIndex is { } index)
                yield return (index, name);
    }

    /// <summary>Most runs end before they read the clock.</summary>
    private void CountStep()
    {
        _steps++;
        if (!IsOnLoop || _steps % StepsPerClockRead != 0)
            return;
        var clock = Current.Work.Source.Clock;
        _timedSince ??= clock.GetTimestamp();
        if (clock.GetElapsedTime(_timedSince.Value) > LoopLimits.RunTime)
            RequirePool();
    }

    private Key Load(byte[] name, int bytes)
    {
        CountStep();
        var id = IdOf(name);
        if (!_keys.TryGetValue(id, out var key))
        {
            // No lookup fetches a key that was refused, so no refusal may come between reading a key and adding it.
            Admit(id);
            key = Key.Of(id, Source.ReadBeginning(id, bytes));
            _keys[id] = key;
            HasOverdueKey |= key.ExpirationTime <= now;

            // A further lookup must fetch again what the last one has. Otherwise two collections could take turns for ever.
            key.WantedBytes = key.Data.Length;
            Charge(key.Data.Length);
        }

        key.WantedBytes = Math.Max(key.WantedBytes, bytes);
        Current.CountLookup(key.Exists);
        return key;
    }

    private void Admit(SectionId id)
    {
        if (_keys.Count >= ContentOp.Transaction.LargeCountMax && _keys.Count >= KeysMax)
            throw new LimitException($"a command, script or transaction may use {Count} keys: {LimitException.SmallerSteps}");
        Charge(id.Length);
    }

    private Key Add(Key key)
    {
        Admit(key.Id);
        _keys[key.Id] = key;
        return key;
    }

    /// <summary>A value that cannot be read at once counts as absent, so that the run finds all such keys before the lookup.</summary>
    private void Complete(Key key)
    {
        if (key.IsPartial)
            Key.CheckSize(key.Stored!.Value.Size);
        key.WantedBytes = long.MaxValue;
        if (!key.IsPartial)
            return;
        var size = (int)key.Stored!.Value.Size;
        if (size > MaxBytes - Bytes)
            Charge(size); // That refuses the command before a snapshot copies the value.
        var whole = Source.TryRead(key, 0, size);
        if (whole is { } data)
        {
            Charge(size);
            key.Complete(data);
            return;
        }

        Current.UnfetchedBytes += size + Reply.HeadBytes;
        key.Delete();
    }

    private CollectionValue ElementsOf(Key key, KeyType type)
    {
        if (RedisKeys.IsPaged(key.StoredType))
            return key.IsPartial
                ? CollectionValue.Open(key.StoredType, (offset, length) => ReadRange(key, offset, length)).Within(key.Size)
                : CollectionValue.Open(key.StoredType, key.Data);
        if (key.Exists)
            Complete(key);
        return key.Exists ? CollectionValue.Open(key.StoredType, key.Data) : CollectionValue.Empty(type);
    }

    private ReadOnlyMemory<byte> ReadRange(Key key, long offset, int length)
    {
        if (offset + length <= key.Data.Length)
            return key.Data.Slice((int)offset, length);
        if (offset + length > key.Stored!.Value.Size)
            throw new WireFormatException("a page lies beyond its end");
        if (offset > 0)
            key.WantedRanges[offset] = length;
        Charge(length);
        return Source.TryRead(key, offset, length) ?? throw new MissingPageException();
    }
}
