using System.Buffers.Binary;

namespace Checkpoint.Protocol.Collections;

public readonly record struct ScoredMember(ReadOnlyMemory<byte> Member, double Score);

/// <summary>
/// A sorted set. Each member has two entries. The first half of the tree leads from a member to its score, and the second half is
/// ordered by score and member.
/// </summary>
/// <remarks>
/// The members of a long range are spread over all of the first half. So their removal leaves those entries behind as stale ones, which
/// compaction removes in steps. An entry is stale if the second half has no counterpart.
/// </remarks>
public sealed class ScoredMembers : CollectionValue
{
    private const byte ByScore = 1;
    private const ulong SignBit = 1UL << 63;

    /// <summary>Stale entries are removed when they outnumber the members divided by this.</summary>
    private const int StaleDivisor = 8;

    /// <summary>One step of a compaction checks so many entries at most.</summary>
    private const int SweptMax = 2048;

    private static readonly byte[] ByMember = [0];

    internal ScoredMembers(PagedTree tree)
        : base(KeyType.SortedSet, tree)
    {
    }

    public override int Count => (Tree.Count - Tree.ExtraCount) / 2;

    internal override bool NeedsCompaction => HasManyStale || base.NeedsCompaction;

    private protected override IEnumerable<TreeEntry> FlatEntries =>
        Tree.ExtraCount == 0 ? base.FlatEntries : base.FlatEntries.Where(entry => entry.Key.Span is [ByScore, ..] || !IsStale(entry));

    /// <summary>The rank at which the second half begins.</summary>
    private int Middle => Tree.Count - Count;

    private bool HasManyStale => Tree.ExtraCount > Count / StaleDivisor;

    public double? ScoreOf(ReadOnlyMemory<byte> member) =>
        Tree.Find(HashedKeyOf(ByMember, member.Span)).Value is { } score && !IsStale(member, score) ? Decode(score.Span) : null;

    /// <summary>The number of members that come before one with this score and name, whether that exists or not.</summary>
    public int RankOf(double score, ReadOnlySpan<byte> member) => Tree.Find(OrderKeyOf(score, member)).Rank - Middle;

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
    public IEnumerable<ScoredMember> Range(int first, int count, bool isReversed = false) => Tree.Range(Middle + first, count, isReversed)
        .Select(entry => new ScoredMember(entry.KeyAfter(1 + sizeof(double)), Decode(entry.Key.Span[1..])));

    public void Put(ReadOnlyMemory<byte> member, double score)
    {
        var key = HashedKeyOf(ByMember, member.Span);
        var (rank, old) = Tree.Find(key);
        if (old is { } bytes)
        {
            if (IsStale(member, bytes))
                Tree.ExtraCount--;
            else
                Tree.RemoveAt(Middle + RankOf(Decode(bytes.Span), member.Span));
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
        if (old is not { } bytes || IsStale(member, bytes))
            return false;
        Tree.RemoveAt(Middle + RankOf(Decode(bytes.Span), member.Span));
        Tree.RemoveAt(rank);
        Version++;
        return true;
    }

    /// <summary>One without pages is listed whole.</summary>
    public (uint Next, List<ScoredMember> Members) Scan(uint cursor, int count)
    {
        if (!CanPatch)
            return (0, [.. Range(0, Count)]);
        var (next, entries) = ScanHashes(ByMember, Middle, cursor, count);
        entries.RemoveAll(entry => IsStale(entry.Key, entry.Value));
        return (next, entries.ConvertAll(entry => new ScoredMember(entry.Key, Decode(entry.Value.Span))));
    }

    public override void Verify()
    {
        base.Verify();
        PagedTree.Require(Tree.Range(0, Middle).Count(IsStale) == Tree.ExtraCount, "the header has a wrong number of stale entries");
        PagedTree.Require(Range(0, Count).All(one => ScoreOf(one.Member) == one.Score), "a member has two scores");
    }

    internal void RemoveRange(int first, int count)
    {
        for (; count > 0 && !Tree.IsLongRange(count); count--)
            Remove(Range(first, 1).First().Member);
        if (count == 0)
            return;
        Tree.RemoveRange(Middle + first, count);
        Tree.ExtraCount += count;
        Version++;
    }

    internal override CompactionCursor? Compact(CompactionCursor cursor)
    {
        if (cursor.SweptRank == 0 && !HasManyStale)
            return base.Compact(cursor);
        var rank = cursor.SweptRank;
        for (var swept = 0; rank < Middle && swept < SweptMax && !Tree.HasReadOneStep; swept++)
        {
            if (IsStale(Tree.Range(rank, 1).First()))
                RemoveStale(rank);
            else
                rank++;
        }

        return cursor with { SweptRank = rank < Middle && Tree.ExtraCount > 0 ? rank : 0 };
    }

    private protected override PagedTree Rebuilt() => new(FlatEntries);

    private void RemoveStale(int rank)
    {
        Tree.RemoveAt(rank);
        Tree.ExtraCount--;
        Version++;
    }

    private bool IsStale(TreeEntry entry) => IsStale(entry.KeyAfter(ByMember.Length + HashBytes), entry.Value);

    private bool IsStale(ReadOnlyMemory<byte> member, ReadOnlyMemory<byte> score) =>
        Tree.ExtraCount > 0 && Tree.Find(OrderKeyOf(Decode(score.Span), member.Span)).Value is null;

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
