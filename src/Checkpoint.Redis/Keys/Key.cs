namespace Checkpoint.Redis;

/// <summary>One key within a run of commands: what was read of it, and what the commands have made of it.</summary>
internal sealed class Key(SectionId id)
{
    private bool _isReplaced;
    private bool _isNew;
    private int _savedVersion;
    private ReadOnlyMemory<byte> _data;

    /// <summary>It begins with <see cref="Data"/>, and has zeros behind that. Null if a reply or another key may refer to those bytes.</summary>
    private byte[]? _unshared;

    public SectionId Id => id;

    /// <summary>The section as it was read; null if the run has replaced it unread.</summary>
    public SectionFacts? Stored { get; private init; }

    public bool Exists { get; private set; }

    public KeyType Type => RedisKeys.TypeOf(StoredType);

    /// <summary>The type of <see cref="Data"/>, as a section's tag has it.</summary>
    public byte StoredType { get; private set; }

    /// <value>Nanoseconds since 1970 UTC, or <see cref="AisTime.End"/>.</value>
    public long ExpirationTime { get; private set; } = AisTime.End;

    /// <summary>The value, or its beginning, without the changes of <see cref="Elements"/>.</summary>
    /// <remarks>The caller may keep it, so the next <see cref="Edit"/> makes a copy.</remarks>
    public ReadOnlyMemory<byte> Data
    {
        get
        {
            _unshared = null;
            return _data;
        }

        private set
        {
            _unshared = null;
            _data = value;
        }
    }

    /// <summary><see cref="Data"/>, for a caller that does not keep it.</summary>
    public ReadOnlySpan<byte> Span => _data.Span;

    /// <summary>Only the beginning of the value was read.</summary>
    public bool IsPartial { get; private set; }

    /// <summary>How many of the first bytes of the stored value the run has needed.</summary>
    public long WantedBytes { get; set; }

    /// <summary>The further ranges that it has needed, as lengths by offset.</summary>
    public Dictionary<long, int> WantedRanges => field ??= [];

    public bool IsChanged { get; private set; }

    /// <summary>It is changed, and by more than <see cref="KeyCommand.IsBookkeeping"/>.</summary>
    public bool IsWritten { get; private set; }

    /// <summary>A transaction watches the absent key, and this host knows that it has stayed absent up to this update.</summary>
    public long? WatchedUpTo { get; set; }

    /// <summary>The place of its change in the run's transaction; null if it has none.</summary>
    public int? ChangeIndex { get; set; }

    /// <summary>Set once a command has opened the key as a collection.</summary>
    public CollectionValue? Elements { get; private set; }

    /// <summary>Of the whole value, even if only its beginning was read.</summary>
    public long Size => HasChangedElements ? Elements!.Size : IsPartial ? Stored!.Value.Size : _data.Length;

    public bool HasChangedElements => Elements is { Version: > 0 };

    /// <summary>The key is a stored stream, and the run has only delivered, acknowledged or removed its entries.</summary>
    public bool IsOnlyConsumed => !_isNew && !_isReplaced && Elements is StreamEntries { HasAdditions: false };

    public static Key Of(SectionId id, FoundSection found) => found.Facts.Sequence == SectionCondition.Absent
        ? new(id) { Stored = found.Facts, _isNew = true }
        : new(id)
        {
            Stored = found.Facts,
            Exists = true,
            StoredType = found.Facts.Tag.Type,
            ExpirationTime = found.Facts.ExpirationTime,
            IsPartial = found.Data.Length < found.Facts.Size,
            Data = found.Data,
        };

    /// <summary>Gives it the rest of the stored value.</summary>
    public void Complete(ReadOnlyMemory<byte> data)
    {
        Data = data;
        IsPartial = false;
    }

    public void Open(CollectionValue elements)
    {
        Elements = elements;
        _savedVersion = 0;
    }

    /// <summary>The whole value with all changes. The key must not be partial.</summary>
    public (byte StoredType, ReadOnlyMemory<byte> Data) Value() => HasChangedElements ? Elements!.Encode() : (StoredType, Data);

    public void Set(ReadOnlyMemory<byte> data, byte storedType = (byte)KeyType.Text)
    {
        Complete(data);
        StoredType = storedType;
        OnEdited();
    }

    /// <summary>
    /// The bytes of a string, lengthened with zeros, to be changed in place. A run copies them once for any number of changes. The caller
    /// reports a change with <see cref="OnEdited"/>.
    /// </summary>
    /// <param name="charge">Told how many bytes are about to be allocated.</param>
    public Span<byte> Edit(int length, Action<long> charge)
    {
        if (_unshared is null || _unshared.Length < length)
        {
            var capacity = Math.Max(length, Math.Min(2 * (_unshared?.Length ?? 0), RedisKeys.ValueMaxBytes));
            charge(capacity);
            _unshared = new byte[capacity];
            _data.CopyTo(_unshared);
        }

        if (length > _data.Length)
            OnEdited();
        _data = _unshared.AsMemory(0, length);
        return _unshared.AsSpan(0, length);
    }

    public void OnEdited()
    {
        Elements = null;
        Exists = true;
        OnWritten();
        _isReplaced = true;
    }

    /// <summary>Called after each command that has opened <see cref="Elements"/>.</summary>
    public void SaveElements(bool isBookkeeping)
    {
        if (Elements is not { } elements || elements.Version == _savedVersion)
            return;
        if (!elements.Exists)
        {
            Delete();
            return;
        }

        _savedVersion = elements.Version;
        StoredType = Exists ? StoredType : (byte)elements.Type;
        IsWritten |= !isBookkeeping || !Exists;
        Exists = true;
        IsChanged = true;
    }

    /// <summary>For a time that a command gives. One that is past deletes the key.</summary>
    public void Expire(long time, long now)
    {
        SetExpiration(time);
        if (time <= now)
            Delete();
    }

    /// <summary>For a time that a key had before, which only the primary may find past.</summary>
    public void SetExpiration(long time)
    {
        ExpirationTime = time;
        OnWritten();
    }

    public void Delete()
    {
        Complete(default);
        Elements = null;
        StoredType = (byte)KeyType.Text;
        ExpirationTime = AisTime.End;
        Exists = false;
        OnWritten();
        _isNew = true;
    }

    /// <returns>Whether the key existed.</returns>
    public bool DeleteIfExists()
    {
        var existed = Exists;
        if (existed)
            Delete();
        return existed;
    }

    /// <exception cref="LimitException">The value is too large.</exception>
    public ContentOp ToChange(long collectionMaxBytes)
    {
        if (!Exists)
            return new ContentOp.DeleteSection(id);
        if (!_isReplaced && !HasChangedElements)
            return new ContentOp.SetExpiration(id, ExpirationTime);
        if (!_isReplaced && Elements!.CanPatch)
        {
            var writes = Elements.ToPatch();
            if (Elements.Size > Math.Max(collectionMaxBytes, Stored!.Value.Size))
                throw new LimitException($"a key may take {collectionMaxBytes >> 20} MiB, and 'checkpoint status' says how to raise that");
            if (Elements.HasTooManyEntries)
                throw new LimitException($"a collection may have {CollectionValue.EntriesMax} entries");
            return new ContentOp.Patch(id, ExpirationTime, writes.ConvertAll(write => new WriteElement(id, write.Offset, write.Data)))
            {
                TruncatedSize = Elements.Size < Stored.Value.Size ? Elements.Size : null,
            };
        }

        var (type, data) = Value();
        CheckSize(data.Length);
        return new ContentOp.Set(id, data, ExpirationTime) { Tag = new(type, _isNew ? SectionTag.New : SectionTag.Kept) };
    }

    /// <summary>For a value that is read or written whole.</summary>
    public static void CheckSize(long size)
    {
        if (size > RedisKeys.ValueMaxBytes)
            throw new LimitException(
                $"a key may take {RedisKeys.ValueMaxBytes >> 20} MiB if one command creates, copies or renames it: {LimitException.SmallerSteps}");
    }

    private void OnWritten()
    {
        IsChanged = true;
        IsWritten = true;
    }
}
