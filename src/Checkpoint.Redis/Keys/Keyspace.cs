namespace Checkpoint.Redis;

/// <summary>
/// What commands work on during one run. It records their reads and buffers their writes, and never waits: a key that cannot be read at
/// once counts as absent, and the run has to be repeated after a lookup. Not thread-safe.
/// </summary>
/// <remarks>
/// A stored key exists, whatever its time. Another host may have extended it, and this host's clock may be wrong, so only the primary
/// ends a key. A run that has seen a key past its time must therefore commit, even without changes. If the key is due, the primary
/// deletes it and the commit fails, so the next run finds it absent.
/// </remarks>
/// <param name="fetched">The result of that lookup; null in a first run.</param>
/// <param name="now">Nanoseconds since 1970 UTC, taken before any read.</param>
internal sealed class Keyspace(DatabaseHandle handle, Dictionary<SectionId, FoundSection>? fetched, long now)
{
    /// <summary>Bytes that are read of a key whose value is not needed yet. For a short value that saves a second read.</summary>
    private const long PeekBytes = 256;

    /// <summary>Stands for the state that the lookup has seen.</summary>
    private const long FetchedState = -1;

    private readonly Dictionary<SectionId, Key> _keys = [];
    private long? _state;
    private bool _hasSeenSeveralStates;

    /// <summary>The same for all commands of the run.</summary>
    public long Now => now;

    public long NowMilliseconds => now / AisTime.NanosecondsPerMillisecond;

    public int Count => _keys.Count;

    /// <summary>Of all that was read and written.</summary>
    public long Bytes { get; private set; }

    /// <summary>Of the <see cref="Work"/> that is running; null before its first script.</summary>
    public ScriptUsage? Scripts { get; set; }

    /// <summary>Of the same work: the keys that it has looked for, and those of them that it has found.</summary>
    public (int All, int Found) Lookups { get; private set; }

    /// <summary>Of the same work: the size of the values that it needs a lookup for, as far as that is known.</summary>
    public long UnfetchedBytes { get; private set; }

    /// <summary>A read was answered wrongly, so the run's results are void.</summary>
    public bool HasMissed { get; private set; }

    public bool HasChanges
    {
        get
        {
            foreach (var key in _keys.Values)
                if (key.IsChanged)
                    return true;
            return false;
        }
    }

    /// <summary>The run has read a key that is past its time by this host's clock.</summary>
    public bool HasOverdueKey { get; private set; }

    public bool NeedsCommit => HasOverdueKey || HasChanges;

    /// <summary>A commit validates the reads. Without one, they must all be of one state.</summary>
    public bool NeedsLookup => HasMissed || (_hasSeenSeveralStates && !NeedsCommit);

    public void BeginWork()
    {
        Scripts = null;
        Lookups = default;
        UnfetchedBytes = 0;
    }

    /// <summary>For the key's existence, type and expiration.</summary>
    public Key Find(byte[] name) => Load(IdOf(name), needsValue: false);

    /// <summary>For the key's value too.</summary>
    /// <param name="type">Null: any.</param>
    public Key Read(byte[] name, KeyType? type)
    {
        var key = Load(IdOf(name), needsValue: true);
        if (key.IsPartial)
        {
            HasMissed = true;
            UnfetchedBytes += key.Size + Reply.HeadBytes;
            key.Delete();
        }

        return key.Exists && type is not null && key.Type != type
            ? throw new ReplyException("WRONGTYPE Operation against a key holding the wrong kind of value")
            : key;
    }

    /// <summary>For a change that does not depend on what is there, and so cannot conflict.</summary>
    public Key Replace(byte[] name)
    {
        var id = IdOf(name);
        return _keys.GetValueOrDefault(id) ?? Add(id, new(id));
    }

    /// <summary>What WATCH compares. Null if the run has changed the key.</summary>
    public SectionPosition? PositionOf(byte[] name) => Find(name) is { IsChanged: false, Stored: { } stored }
        ? new(handle.Incarnation, stored.Sequence)
        : null;

    public void Charge(long bytes)
    {
        if ((Bytes += bytes) > handle.MaxBytes)
            throw new LimitException($"a command, script or transaction may read and write {handle.MaxBytes} bytes");
    }

    /// <summary>A reply can repeat one value many times, so the limit on reads does not bound it.</summary>
    public void CheckReply(long bytes)
    {
        if (bytes > 2 * handle.MaxBytes)
            throw new LimitException($"a reply may have {2 * handle.MaxBytes} bytes");
    }

    /// <summary>What an existing key takes of the hosts' memory.</summary>
    public long FootprintOf(byte[] name) => handle.FootprintOf(name.Length, Find(name).Size);

    public ReadElement[] ToLookup() =>
    [
        .. from pair in _keys
           where pair.Value.Stored is not null
           select new ReadElement(pair.Key, 0, pair.Value.NeedsValue ? ReadElement.Whole : Math.Min(PeekBytes, handle.ValueMaxBytes)),
    ];

    public ContentOp.Transaction ToTransaction()
    {
        List<SectionCondition> conditions = [];
        List<ContentOp> changes = [];
        foreach (var (id, key) in _keys)
        {
            if (key.Stored is { } stored)
                conditions.Add(new(id, stored.Sequence));
            if (key.IsChanged)
                changes.Add(key.ToChange());
        }

        return new(conditions, changes);
    }

    private static SectionId IdOf(byte[] name) => name.Length is > 0 and <= SectionId.LengthMaxBytes
        ? new(name)
        : throw new LimitException($"a key must have 1 to {SectionId.LengthMaxBytes} bytes, and this one has {name.Length}");

    private Key Load(SectionId id, bool needsValue)
    {
        if (!_keys.TryGetValue(id, out var key))
        {
            var state = FetchedState;
            var found = fetched is not null && fetched.TryGetValue(id, out var known)
                ? known
                : handle.TryLookup(id, needsValue ? long.MaxValue : PeekBytes, out state);
            HasMissed |= found is null;
            if (found is null && needsValue)
                UnfetchedBytes += (handle.TryLookup(id, 0, out _)?.Facts.Size ?? 0) + Reply.HeadBytes;
            _hasSeenSeveralStates |= (_state ??= state) != state;
            Charge(found?.Data.Length ?? 0);
            key = Add(id, Key.Of(id, found ?? new(SectionFacts.Absent, default)));
            HasOverdueKey |= key.ExpirationTime <= now;
        }

        key.NeedsValue |= needsValue;
        Lookups = (Lookups.All + 1, Lookups.Found + (key.Exists ? 1 : 0));
        return key;
    }

    private Key Add(SectionId id, Key key)
    {
        if (_keys.Count == ContentOp.Transaction.CountMax)
            throw new LimitException($"a command, script or transaction may use {ContentOp.Transaction.CountMax} keys");
        Charge(id.Length);
        return _keys[id] = key;
    }
}
