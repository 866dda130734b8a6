using System.Buffers.Binary;
using System.Numerics;

namespace Checkpoint.Redis;

/// <summary>Estimates a number of distinct elements. It has the hash and the registers of Redis, so either can go on with the other's keys.</summary>
internal sealed class HyperLogLog
{
    public const int RegisterCount = 1 << IndexBits;

    private const int IndexBits = 14;
    private const int RankBits = 64 - IndexBits;

    /// <summary>For each group of hashes, one more than the most trailing zeros that any of them had.</summary>
    public byte[] Registers { get; } = new byte[RegisterCount];

    /// <summary>A counter that has been stored densely stays so.</summary>
    public bool IsDense { get; set; }

    /// <summary>The register of an element, and the least value that the element gives it.</summary>
    public static (int Index, int Rank) RegisterOf(ReadOnlySpan<byte> element)
    {
        var hash = HashOf(element);
        return ((int)(hash % RegisterCount), 1 + Math.Min(RankBits, BitOperations.TrailingZeroCount(hash >> IndexBits)));
    }

    /// <returns>Whether a register has changed.</returns>
    public bool Add(ReadOnlySpan<byte> element)
    {
        var (index, rank) = RegisterOf(element);
        var rises = rank > Registers[index];
        Raise(index, rank);
        return rises;
    }

    public void Raise(int index, int rank) => Registers[index] = (byte)Math.Max(Registers[index], rank);

    /// <summary>The improved estimator of Otmar Ertl, "New cardinality estimation algorithms for HyperLogLog sketches".</summary>
    public long Estimate()
    {
        const double Count = RegisterCount;
        Span<int> histogram = stackalloc int[64];

        // Few ranks occur, and a vectorized count of each is many times faster than one pass over single registers.
        for (int rank = 0, left = RegisterCount; left > 0; rank++)
        {
            histogram[rank] = Registers.AsSpan().Count((byte)rank);
            left -= histogram[rank];
        }

        var sum = Count * Tau(1 - (histogram[RankBits + 1] / Count));
        for (var rank = RankBits; rank > 0; rank--)
            sum = (sum + histogram[rank]) / 2;
        sum += Count * Sigma(histogram[0] / Count);
        return long.CreateSaturating(Math.Round(Count * Count / (2 * Math.Log(2)) / sum, MidpointRounding.AwayFromZero));
    }

    /// <summary>The correction for the share of empty registers.</summary>
    private static double Sigma(double share) =>
        share == 1 ? double.PositiveInfinity : share + Series(step => Math.ScaleB(Math.Pow(share, Math.ScaleB(1, step)), step - 1));

    /// <summary>The correction for the share of registers that are not saturated.</summary>
    private static double Tau(double share) =>
        (1 - share - Series(step => Math.ScaleB(Math.Pow(1 - Math.Pow(share, Math.ScaleB(1, -step)), 2), -step))) / 3;

    /// <summary>Later terms are below the precision of a double.</summary>
    private static double Series(Func<int, double> term) => Enumerable.Range(1, 54).Sum(term);

    /// <summary>MurmurHash64A, with the seed of Redis.</summary>
    private static ulong HashOf(ReadOnlySpan<byte> bytes)
    {
        const ulong Seed = 0xADC83B19;
        var hash = Seed ^ Multiply((ulong)bytes.Length);
        for (; bytes.Length >= sizeof(ulong); bytes = bytes[sizeof(ulong)..])
        {
            var word = Multiply(BinaryPrimitives.ReadUInt64LittleEndian(bytes));
            hash = Multiply(hash ^ Multiply(Fold(word)));
        }

        for (var index = 0; index < bytes.Length; index++)
            hash ^= (ulong)bytes[index] << (8 * index);
        if (!bytes.IsEmpty)
            hash = Multiply(hash);
        return Fold(Multiply(Fold(hash)));

        static ulong Multiply(ulong value) => unchecked(value * 0xC6A4A7935BD1E995);
        static ulong Fold(ulong value) => value ^ (value >> 47);
    }
}
