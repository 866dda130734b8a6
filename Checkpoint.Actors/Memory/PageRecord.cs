using System.Runtime.InteropServices;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Memory;

/// <summary>
/// One page of one section as laid out in a block, aligned to 4 bytes. The default value means no record.
/// <code>
///   u32 generation in which it ended, or 0 | u32 hash | u16 id length | i16 page | u16 value length | id | value
/// </code>
/// </summary>
internal readonly ref struct PageRecord(Span<byte> bytes)
{
    /// <summary>The page that has a section's header.</summary>
    public const int Header = -1;

    /// <summary>This page of the empty id has the table's highest fencing number.</summary>
    public const int Fencing = -2;

    public const int OverheadBytes = 14;

    /// <summary>On the wire: u16 id length, i32 page, u32 value length.</summary>
    public const int WireOverheadBytes = 10;

    private readonly Span<byte> _bytes = bytes;

    public bool Exists => !_bytes.IsEmpty;

    /// <summary>The only field that changes after a snapshot has seen the record. It is written once, as one aligned word.</summary>
    public ref uint EndedIn => ref MemoryMarshal.AsRef<uint>(_bytes);

    public uint Hash => MemoryMarshal.Read<uint>(_bytes[4..]);

    /// <summary>A number that does not fit in its field follows from the hash.</summary>
    public int Page => StoredPage < short.MaxValue ? StoredPage : unchecked((int)(Hash - new RecordKey(Id).Of(0).Hash));

    public ReadOnlySpan<byte> Id => _bytes.Slice(OverheadBytes, IdLength);

    /// <summary>Empty if there is no record.</summary>
    public Span<byte> Value => Exists ? _bytes.Slice(ValueOffset, ValueLength) : default;

    public int ValueOffset => OverheadBytes + IdLength;

    public int Size => SizeOf(IdLength, ValueLength);

    public int WireSize => WireOverheadBytes + IdLength + ValueLength;

    public ReadOnlySpan<byte> Whole => _bytes[..Size];

    /// <summary>The bytes that equal records have in common: all but the generation and the padding.</summary>
    public ReadOnlySpan<byte> KeyAndValue => _bytes[sizeof(uint)..(ValueOffset + ValueLength)];

    private int StoredPage => MemoryMarshal.Read<short>(_bytes[10..]);

    private int IdLength => MemoryMarshal.Read<ushort>(_bytes[8..]);

    private int ValueLength => MemoryMarshal.Read<ushort>(_bytes[12..]);

    public static int SizeOf(int idLength, int valueLength) => (OverheadBytes + idLength + valueLength + 3) & ~3;

    /// <summary>Writes all but the value.</summary>
    public static PageRecord Begin(Span<byte> bytes, RecordKey key, int valueLength)
    {
        MemoryMarshal.Write(bytes, 0u);
        MemoryMarshal.Write(bytes[4..], key.Hash);
        MemoryMarshal.Write(bytes[8..], checked((ushort)key.Id.Length));
        MemoryMarshal.Write(bytes[10..], short.CreateSaturating(key.Page));
        MemoryMarshal.Write(bytes[12..], checked((ushort)valueLength));
        key.Id.CopyTo(bytes[OverheadBytes..]);
        return new(bytes);
    }

    /// <summary>The hash and the id together determine the page.</summary>
    public bool Is(RecordKey key) => Hash == key.Hash && Id.SequenceEqual(key.Id);

    /// <summary>As in docs/WIRE.md, "Pages and state transfer".</summary>
    public void WriteTo(WireWriter to)
    {
        to.U16((ushort)IdLength);
        to.Raw(Id);
        to.I32(Page);
        to.Bytes(Value);
    }
}

/// <summary>The key of a record. The pages of a section have consecutive hashes, so they spread evenly over the parts.</summary>
internal readonly ref struct RecordKey
{
    /// <summary>The key of a section's header.</summary>
    public RecordKey(ReadOnlySpan<byte> id)
        : this(id, PageRecord.Header, (uint)StableHash.Of64(id))
    {
    }

    private RecordKey(ReadOnlySpan<byte> id, int page, uint hash)
    {
        Id = id;
        (Page, Hash) = (page, hash);
    }

    public ReadOnlySpan<byte> Id { get; }

    public int Page { get; }

    public uint Hash { get; }

    public RecordKey Of(int page) => new(Id, page, unchecked(Hash + (uint)(page - Page)));
}
