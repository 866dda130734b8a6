using System.Buffers.Binary;

namespace Checkpoint.Protocol.Collections;

public readonly record struct ScoredMember(ReadOnlyMemory<byte> Member, double Score);

/// <summary>
/// A sorted set. Each member has two entries. The first half of the tree leads from a member to its score, and the second half is
/// ordered by score and member.
/// </summary>
public sealed class ScoredMembers : CollectionValue
{
    private const byte ByScore = 1;
    private const ulong SignBit = 1UL << 63;

    private static readonly byte[] ByMember = [0];

    internal ScoredMembers(PagedTree tree)
        : base(KeyType.SortedSet, tree)
    {
    }

    public override int Count => Tree.Count / 2;

    public double? ScoreOf(ReadOnlyMemory<byte> member) =>
        Tree.Find(HashedKeyOf(ByMember, member.Span)).Value is { } score ? Decode(score.Span) : null;

    /// <summary>The number of members that come before one with this score and name, whether that exists or not.</summary>
    public int RankOf(double score, ReadOnlySpan<byte> member) => Tree.Find(OrderKeyOf(score, member)).Rank - Count;

    /// <summary>The number of members with this score or a lower one.</summary>
    public int CountUpTo(double score) => double.IsPositiveInfinity(score) ? Count : RankOf(Math.BitIncrement(score), []);

    /// <summary>It means something only if the names are in the order of the scores, as they are if all have one score.</summary>
    public int CountBeforeName(byte[] name)
    {
        if (Count == 0)
            return 0;
        var lowest = At(0).Score;
        return lowest == At(Count - 1).Score
            ? RankOf(lowest, name)
            : TreeNode.FirstWhere(0, Count, rank => At(rank).Member.Span.SequenceCompareTo(name) >= 0);

        ScoredMember At(int rank) => Range(rank, 1).First();
    }

    /// <inheritdoc cref="PagedTree.Range"/>
    public IEnumerable<ScoredMember> Range(int first, int count, bool isReversed = false) => Tree.Range(Count + first, count, isReversed)
        .Select(entry => new ScoredMember(entry.Key[(1 + sizeof(double))..], Decode(entry.Key.Span[1..])));

    public void Put(ReadOnlyMemory<byte> member, double score)
    {
        var key = HashedKeyOf(ByMember, member.Span);
        var (rank, old) = Tree.Find(key);
        if (old is { } bytes)
        {
            Tree.RemoveAt(Count + RankOf(Decode(bytes.Span), member.Span));
            Tree.SetValue(rank, Encode(score));
        }
        else
        {
            Tree.Add(new(key, Encode(score)));
        }

        Tree.Add(new(OrderKeyOf(score, member.Span), default));
        Version++;
    }

    /// <returns>Whether the member was there.</returns>
    public bool Remove(ReadOnlyMemory<byte> member)
    {
        var (rank, old) = Tree.Find(HashedKeyOf(ByMember, member.Span));
        if (old is not { } bytes)
            return false;
        Tree.RemoveAt(Count + RankOf(Decode(bytes.Span), member.Span));
        Tree.RemoveAt(rank);
        Version++;
        return true;
    }

    /// <summary>One without pages is listed whole.</summary>
    public (uint Next, List<ScoredMember> Members) Scan(uint cursor, int count)
    {
        if (!CanPatch)
            return (0, [.. Range(0, Count)]);
        var (next, entries) = ScanHashes(ByMember, Count, cursor, count);
        return (next, entries.ConvertAll(entry => new ScoredMember(entry.Key, Decode(entry.Value.Span))));
    }

    private static byte[] OrderKeyOf(double score, ReadOnlySpan<byte> member) => [ByScore, .. Encode(score), .. member];

    /// <summary>The bytes are in the order of the numbers. Both zeros have the same ones.</summary>
    private static byte[] Encode(double score)
    {
        var bits = BitConverter.DoubleToUInt64Bits(score == 0 ? 0 : score);
        var bytes = new byte[sizeof(double)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, (bits & SignBit) == 0 ? bits | SignBit : ~bits);
        return bytes;
    }

    internal static double Decode(ReadOnlySpan<byte> bytes) => BinaryPrimitives.TryReadUInt64BigEndian(bytes, out var bits)
        ? BitConverter.UInt64BitsToDouble((bits & SignBit) != 0 ? bits & ~SignBit : ~bits)
        : throw new WireFormatException("a score is cut short");
}
