using System.Buffers.Binary;

namespace Checkpoint.Protocol.Collections;

/// <summary>
/// The part of a stream's tree that holds its consumer groups (docs/WIRE.md, "Redis keys"). Each key begins with the id 0-0, which no
/// entry has. Records of one kind share a prefix, so two ranks give their number.
/// </summary>
internal sealed class GroupRecords(PagedTree tree, Action changed)
{
    /// <summary>A name with its length, so that no name is the prefix of another.</summary>
    public static byte[] Delimited(ReadOnlySpan<byte> name)
    {
        byte[] bytes = [0, 0, 0, 0, .. name];
        BinaryPrimitives.WriteInt32BigEndian(bytes, name.Length);
        return bytes;
    }

    public ReadOnlyMemory<byte>? Get(byte[] key) => tree.Find(key).Value;

    public void Put(byte[] key, ReadOnlyMemory<byte> value)
    {
        var (rank, old) = tree.Find(key);
        if (old is null)
        {
            tree.Add(new(key, value));
            tree.ExtraCount++;
        }
        else
        {
            tree.SetValue(rank, value);
        }

        changed();
    }

    public void Remove(byte[] key)
    {
        var (rank, old) = tree.Find(key);
        PagedTree.Require(old is not null, "a record of a consumer group is missing");
        Remove(rank, 1);
    }

    public void RemoveAll(byte[] prefix) => Remove(tree.Find(prefix).Rank, Count(prefix));

    public int Count(byte[] prefix) => EndOf(prefix) - tree.Find(prefix).Rank;

    /// <summary>The records with this prefix, which is taken off their keys. None may change while this is enumerated.</summary>
    /// <param name="lowest">It leaves out the records before this key.</param>
    public IEnumerable<TreeEntry> List(byte[] prefix, byte[] lowest, bool isReversed = false)
    {
        var first = tree.Find((byte[])[.. prefix, .. lowest]).Rank;
        return tree.Range(first, EndOf(prefix) - first, isReversed).Select(entry => entry with { Key = entry.KeyAfter(prefix.Length) });
    }

    private int EndOf(byte[] prefix)
    {
        var next = prefix.AsSpan().TrimEnd(byte.MaxValue).ToArray();
        next[^1]++;
        return tree.Find(next).Rank;
    }

    private void Remove(int first, int count)
    {
        tree.RemoveRange(first, count);
        tree.ExtraCount -= count;
        changed();
    }
}
