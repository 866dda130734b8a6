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

    /// <summary>Of the whole value, even if only its beginning was read.</summary>
    public long Size => IsPartial ? Stored!.Value.Size : Data.Length;

    /// <summary>Of a hash. Call <see cref="SaveFields"/> after changing them.</summary>
    public Dictionary<string, ReadOnlyMemory<byte>> Fields => _fields ??= Decode(_data);

    public static Key Of(SectionId id, FoundSection found) => found.Facts.Sequence == SectionCondition.Absent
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

    public void Set(ReadOnlyMemory<byte> data, KeyType type = KeyType.String)
    {
        _data = data;
        _fields = null;
        IsPartial = false;
        MarkWritten(type);
    }

    public void SaveFields()
    {
        MarkWritten(KeyType.Hash);
        if (Fields.Count == 0)
            Delete();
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
        IsChanged = true;
    }

    public void Delete()
    {
        _data = default;
        _fields = null;
        _isNew = true;
        ExpirationTime = AisTime.End;
        Exists = false;
        IsPartial = false;
        IsChanged = true;
    }

    /// <returns>Whether the key existed.</returns>
    public bool DeleteIfExists()
    {
        var existed = Exists;
        if (existed)
            Delete();
        return existed;
    }

    public ContentOp ToChange() =>
        !Exists ? new ContentOp.DeleteSection(id)
        : !_isWritten ? new ContentOp.SetExpiration(id, ExpirationTime)
        : new ContentOp.Set(id, Data, ExpirationTime) { Tag = new((byte)Type, _isNew ? SectionTag.New : SectionTag.Kept) };

    private void MarkWritten(KeyType type)
    {
        Type = type;
        Exists = true;
        IsChanged = true;
        _isWritten = true;
    }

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
