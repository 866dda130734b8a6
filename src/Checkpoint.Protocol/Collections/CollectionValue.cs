using System.Buffers.Binary;
using System.Numerics;

namespace Checkpoint.Protocol.Collections;

/// <summary>
/// The elements of a hash, set, sorted set, list or stream. A small one is stored as one flat value, which is its entries in a row, and a large
/// one as pages. Pure, and not thread-safe.
/// </summary>
/// <remarks>Its members throw <see cref="WireFormatException"/> if the stored value is damaged.</remarks>
public abstract class CollectionValue
{
    /// <summary>A member of a sorted set has two entries.</summary>
    public const int EntriesMax = PagedTree.EntriesMax;

    internal const int HashBytes = sizeof(uint);

    /// <summary>So few entries stay flat however long they are, as the three fields of an ASP.NET session do.</summary>
    private const int FlatEntriesMax = 4;

    /// <summary>A rebuild delays the other commands on the key, so a collection with more bytes of entries only reuses its free pages.</summary>
    private const int RebuiltMaxBytes = 8 << 20;

    /// <summary>A collection whose used pages have more bytes than this is compacted, and not rebuilt.</summary>
    private const int UncompactedMaxBytes = 256 << 10;

    private protected CollectionValue(KeyType type, PagedTree tree)
    {
        Type = type;
        Tree = tree;
    }

    public KeyType Type { get; }

    public virtual int Count => Tree.Count;

    /// <summary>Only a stream exists without elements.</summary>
    public bool Exists => Tree.Count > Tree.ExtraCount;

    public bool HasTooManyEntries => Tree.Count > EntriesMax;

    /// <summary>It rises with each change.</summary>
    public int Version { get; private protected set; }

    /// <summary>About what the section takes.</summary>
    public long Size => Tree.IsStored ? Tree.Size : Tree.Bytes;

    /// <summary><see cref="ToPatch"/> can be used instead of <see cref="Encode"/>.</summary>
    public bool CanPatch => Tree.IsStored;

    /// <inheritdoc cref="PagedTree.HasShrunk"/>
    public bool HasShrunk => Tree.HasShrunk;

    public bool IsRebuilt { get; private set; }

    /// <summary>The pages that a rebuild reads at most, in bytes.</summary>
    internal long UsedBytes => Tree.UsedBytes;

    internal virtual bool NeedsCompaction => Tree.HasManyFreePages;

    private protected PagedTree Tree { get; set; }

    /// <summary>It is stored as pages.</summary>
    public bool IsLarge => Tree.Count > FlatEntriesMax && Tree.Bytes > PagedTree.PageBytes;

    /// <summary>As a flat value has them.</summary>
    private protected virtual IEnumerable<TreeEntry> FlatEntries => Tree.Range(0, Tree.Count);

    public static CollectionValue Empty(KeyType type) => Of(type, new([]));

    /// <param name="stored">The type in the section's tag.</param>
    public static CollectionValue Open(byte stored, ReadOnlyMemory<byte> whole)
    {
        if (RedisKeys.IsPaged(stored))
            return Open(stored, Read).Within(whole.Length);
        return Of(RedisKeys.TypeOf(stored), new(EntriesOf(whole)));

        ReadOnlyMemory<byte> Read(long offset, int length) =>
            offset + length <= whole.Length ? whole.Slice((int)offset, length) : throw new WireFormatException("a page lies beyond its end");
    }

    /// <summary>Opens a paged one, of which only the needed pages are read.</summary>
    public static CollectionValue Open(byte stored, RangeReader read) => Of(RedisKeys.TypeOf(stored), new(read));

    /// <summary>The whole section. It reads all pages.</summary>
    /// <returns>The type for the section's tag, and the bytes.</returns>
    public (byte Stored, ReadOnlyMemory<byte> Data) Encode()
    {
        if (!IsLarge)
        {
            var flat = new WireWriter();
            foreach (var entry in FlatEntries)
                entry.Write(flat);
            return ((byte)Type, flat.Written);
        }

        var image = ToImage();
        return (image.StoredType, image.Pieces(int.MaxValue).Single());
    }

    /// <summary>The whole section in pages, of any size.</summary>
    public PagedImage ToImage() => new(Type, Rebuilt());

    /// <summary>Checks a paged one against the size of its section, because its header decides how much memory a change takes.</summary>
    internal CollectionValue Within(long sectionBytes) =>
        Size <= sectionBytes ? this : throw new WireFormatException("its header names more pages than it has");

    /// <inheritdoc cref="PagedTree.Compact"/>
    internal virtual CompactionCursor? Compact(CompactionCursor cursor)
    {
        var next = Tree.Compact(cursor);
        if (next is not null)
            Version++;
        return next;
    }

    /// <inheritdoc cref="PagedTree.Flush()"/>
    public List<(long Offset, ReadOnlyMemory<byte> Data)> ToPatch() => Tree.Flush();

    /// <summary>Gives up the pages of a collection that has shrunk to a fraction of them, so that it is written anew.</summary>
    /// <param name="readMaxBytes">A collection that still has more waits until it has shrunk further.</param>
    public void RebuildIfSparse(long readMaxBytes)
    {
        if (Tree.UsedBytes > UncompactedMaxBytes)
            return;

        var isSmall = Tree.UsedBytes <= readMaxBytes && Tree.Bytes <= RebuiltMaxBytes;
        if (!Tree.IsStored || !isSmall || !Tree.IsSparse)
            return;
        Tree = Rebuilt();
        IsRebuilt = true;
    }

    /// <inheritdoc cref="PagedTree.Verify(bool)"/>
    public virtual void Verify() => Tree.Verify(isOrdered: Type != KeyType.List);

    private protected virtual PagedTree Rebuilt() => new(Tree.Range(0, Tree.Count));

    /// <summary>A key that begins with a hash of the name, so that a number can be the cursor of a scan.</summary>
    private protected static byte[] HashedKeyOf(ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> name)
    {
        var hash = uint.MaxValue;
        foreach (var value in name)
            hash = BitOperations.Crc32C(hash, value);
        return [.. KeyOfHash(prefix, hash), .. name];
    }

    /// <summary>Lists hashed keys from a hash on. It ends between two hashes, so an entry that stays is listed exactly once.</summary>
    /// <param name="end">The rank behind the hashed keys.</param>
    /// <returns>The next cursor, or 0 at the end.</returns>
    private protected (uint Next, List<TreeEntry> Entries) ScanHashes(byte[] prefix, int end, uint cursor, int count)
    {
        var first = Tree.Find(KeyOfHash(prefix, cursor)).Rank;
        List<TreeEntry> entries = [];
        var last = 0u;
        foreach (var entry in Tree.Range(first, end - first))
        {
            var name = entry.KeyAfter(prefix.Length + HashBytes);
            var hash = BinaryPrimitives.ReadUInt32BigEndian(entry.Key.Span[prefix.Length..]);
            if (entries.Count >= count && hash != last)
                return (hash, entries);
            entries.Add(entry with { Key = name });
            last = hash;
        }

        return (0, entries);
    }

    private static byte[] KeyOfHash(ReadOnlySpan<byte> prefix, uint hash) =>
        [.. prefix, (byte)(hash >> 24), (byte)(hash >> 16), (byte)(hash >> 8), (byte)hash];

    private static CollectionValue Of(KeyType type, PagedTree tree) => type switch
    {
        KeyType.Hash or KeyType.Set => new FieldMap(type, tree),
        KeyType.SortedSet => new ScoredMembers(tree),
        KeyType.List => new ElementList(tree),
        KeyType.Stream => new StreamEntries(tree),
        _ => throw new WireFormatException($"the type {(byte)type} is no collection"),
    };

    private static List<TreeEntry> EntriesOf(ReadOnlyMemory<byte> flat)
    {
        List<TreeEntry> entries = [];
        for (var from = new WireReader(flat); from.Remaining > 0;)
            entries.Add(TreeEntry.Read(ref from));
        return entries;
    }
}
