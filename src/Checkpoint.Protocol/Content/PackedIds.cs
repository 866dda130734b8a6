using System.Collections;

namespace Checkpoint.Protocol;

/// <summary>A list of section ids, packed into two arrays. An object is allocated only for an id that is read.</summary>
/// <param name="count">Ids that fit before it has to grow.</param>
/// <param name="idBytes">The sum of their lengths.</param>
public sealed class PackedIds(int count, int idBytes) : IReadOnlyList<SectionId>
{
    private byte[] _bytes = GC.AllocateUninitializedArray<byte>(idBytes);
    private int[] _ends = GC.AllocateUninitializedArray<int>(count);

    /// <summary>An empty list.</summary>
    public PackedIds()
        : this(0, 0)
    {
    }

    /// <inheritdoc/>
    public int Count { get; private set; }

    /// <value>The sum of the ids' lengths.</value>
    public int IdBytes => EndOf(Count - 1);

    /// <value>Bytes of memory, once it is trimmed.</value>
    public long Bytes => BytesOf(Count, IdBytes);

    /// <inheritdoc/>
    public SectionId this[int index] => new(BytesAt(index).ToArray());

    /// <summary>Bytes of memory that such a list takes.</summary>
    public static long BytesOf(int count, long idBytes) => idBytes + ((long)count * sizeof(int));

    /// <summary>Reads a <c>list of section</c>.</summary>
    public static PackedIds Read(ref WireReader from)
    {
        var count = from.Count(sizeof(ushort));
        var ids = new PackedIds(count, from.Remaining - (count * sizeof(ushort)));
        while (ids.Count < count)
            ids.Add(from.Raw(from.U16()).Span);
        return ids;
    }

    /// <summary>The bytes of an id, without a copy.</summary>
    public ReadOnlySpan<byte> BytesAt(int index) =>
        (uint)index < Count ? _bytes.AsSpan(EndOf(index - 1)..EndOf(index)) : throw new ArgumentOutOfRangeException(nameof(index));

    /// <summary>Writes a <c>list of section</c>.</summary>
    public void Write(WireWriter to)
    {
        to.I32(Count);
        for (var index = 0; index < Count; index++)
        {
            var id = BytesAt(index);
            to.U16((ushort)id.Length);
            to.Raw(id);
        }
    }

    /// <summary>Copies the id to the end.</summary>
    public void Add(SectionId id) => Add(id.Bytes.Span);

    /// <inheritdoc cref="Add(SectionId)"/>
    public void Add(ReadOnlySpan<byte> id)
    {
        var start = IdBytes;
        if (start + id.Length > _bytes.Length)
            Array.Resize(ref _bytes, 2 * (start + id.Length));
        if (Count == _ends.Length)
            Array.Resize(ref _ends, (2 * Count) + 1);
        id.CopyTo(_bytes.AsSpan(start));
        _ends[Count++] = start + id.Length;
    }

    /// <summary>Gives up the room for more ids, unless that is little.</summary>
    public void Trim()
    {
        if (Bytes >= BytesOf(_ends.Length, _bytes.Length) / 8 * 7)
            return;
        Array.Resize(ref _bytes, IdBytes);
        Array.Resize(ref _ends, Count);
    }

    /// <inheritdoc/>
    public IEnumerator<SectionId> GetEnumerator()
    {
        for (var index = 0; index < Count; index++)
            yield return this[index];
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private int EndOf(int index) => index < 0 ? 0 : _ends[index];
}
