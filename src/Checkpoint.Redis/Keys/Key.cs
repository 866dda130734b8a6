using System.Text;

namespace Checkpoint.Redis;

/// <summary>The values of <see cref="SectionTag.Type"/>. They are stored.</summary>
internal enum KeyType : byte
{
    String = 0,
    Hash = 1,
}

/// <summary>One key within a run of commands: what was read of it, and what the commands have made of it.</summary>
internal sealed class Key(SectionId id)
{
    private Dictionary<string, ReadOnlyMemory<byte>>? _fields;
    private ReadOnlyMemory<byte> _data;
    private bool _isWritten;
    private bool _isNew;

    /// <summary>The section as it was read; null if the run has replaced it unread.</summary>
    public SectionFacts? Stored { get; private init; }

    public bool Exists { get; private set; }

    public KeyType Type { get; private set; }

    /// <value>Nanoseconds since 1970 UTC, or <see cref="AisTime.End"/>.</value>
    public long ExpirationTime { get; private set; } = AisTime.End;

    /// <summary>Only the beginning of the value was read.</summary>
    public bool IsPartial { get; private set; }

    /// <summary>A command needs the whole stored value.</summary>
    public bool NeedsValue { get; set; }

    public bool IsChanged { get; private set; }

    public ReadOnlyMemory<byte> Data => _fields is null ? _data : Encode(_fields);

    /// <summary>Of a hash. Call <see cref="SaveFields"/> after changing them.</summary>
    public Dictionary<string, ReadOnlyMemory<byte>> Fields => _fields ??= Decode(_data);

    /// <param name="now">An expired section may still be stored, and counts as absent.</param>
    public static Key Of(SectionId id, FoundSection found, long now) => found.Facts.ExpirationTime <= now
        ? new(id) { Stored = found.Facts, _isNew = true }
        : new(id)
        {
            Stored = found.Facts,
            Exists = true,
            Type = (KeyType)found.Facts.Tag.Type,
            ExpirationTime = found.Facts.ExpirationTime,
            IsPartial = found.Data.Length < found.Facts.Size,
            _data = found.Data,
        };

    public static string NameOf(KeyType type) => type == KeyType.Hash ? "hash" : "string";

    public void Set(ReadOnlyMemory<byte> data, KeyType type = KeyType.String) =>
        (_data, _fields, Type, Exists, IsPartial, IsChanged, _isWritten) = (data, null, type, true, false, true, true);

    public void SaveFields()
    {
        (Type, Exists, IsChanged, _isWritten) = (KeyType.Hash, true, true, true);
        if (Fields.Count == 0)
            Delete();
    }

    public void Expire(long time, long now)
    {
        (ExpirationTime, IsChanged) = (time, true);
        if (time <= now)
            Delete();
    }

    public void Delete() =>
        (_data, _fields, ExpirationTime, Exists, IsPartial, IsChanged, _isNew) = (default, null, AisTime.End, false, false, true, true);

    /// <summary>An expired section is deleted too, since another host may be about to extend it.</summary>
    /// <returns>Whether the key existed.</returns>
    public bool DeleteIfStored()
    {
        var existed = Exists;
        if (existed || Stored is { Sequence: not SectionCondition.Absent })
            Delete();
        return existed;
    }

    public ContentOp ToChange() =>
        !Exists ? new ContentOp.DeleteSection(id)
        : !_isWritten ? new ContentOp.SetExpiration(id, ExpirationTime)
        : new ContentOp.Set(id, Data, ExpirationTime) { Tag = new((byte)Type, _isNew ? SectionTag.New : SectionTag.Kept) };

    /// <summary>Each field and each value is a u32 length and its bytes.</summary>
    private static ReadOnlyMemory<byte> Encode(Dictionary<string, ReadOnlyMemory<byte>> fields)
    {
        var to = new WireWriter();
        foreach (var (name, value) in fields)
        {
            to.Bytes(Encoding.Latin1.GetBytes(name));
            to.Bytes(value.Span);
        }

        return to.Written;
    }

    private static Dictionary<string, ReadOnlyMemory<byte>> Decode(ReadOnlyMemory<byte> bytes)
    {
        Dictionary<string, ReadOnlyMemory<byte>> fields = [];
        try
        {
            for (var from = new WireReader(bytes); from.Remaining > 0;)
                fields[Encoding.Latin1.GetString(from.Bytes().Span)] = from.Bytes();
            return fields;
        }
        catch (WireFormatException damaged)
        {
            throw new ReplyException($"ERR the hash is damaged: {damaged.Message}");
        }
    }
}
