namespace Checkpoint.Redis;

/// <summary>
/// The string in which Redis stores a <see cref="HyperLogLog"/>. The cached count is always marked as invalid, so PFCOUNT needs no write.
/// <code>
///   header   "HYLL" | u8 0 for dense, 1 for sparse | 3 unused bytes | u64 cached count, invalid if its highest bit is set
///   dense    6 bits for each register, the lowest first
///   sparse   runs: 00nnnnnn or 01nnnnnn nnnnnnnn for n + 1 empty registers, and 1vvvvvnn for n + 1 registers of v + 1
/// </code>
/// </summary>
internal static class HyperLogLogCodec
{
    private const int HeaderBytes = 16;
    private const int EncodingOffset = 4;
    private const int RegisterBits = 6;
    private const int RegisterMask = 0b11_1111;
    private const byte InvalidCount = 0x80;
    private const int DenseBytes = HeaderBytes + (HyperLogLog.RegisterCount * RegisterBits / 8);

    /// <summary>The default of hll-sparse-max-bytes in Redis.</summary>
    private const int SparseMaxBytes = 3000;

    private const int SparseRankMax = 32;
    private const int RankRunMax = 4;
    private const int LongZeroRun = 0b0100_0000;
    private const int RankRun = 0b1000_0000;

    private static ReplyException Damaged => new("INVALIDOBJ Corrupted HLL object detected");

    public static bool HasValidLength(ReadOnlySpan<byte> bytes) => bytes[EncodingOffset] == 1 || bytes.Length == DenseBytes;

    public static bool IsDense(ReadOnlySpan<byte> bytes) => bytes[EncodingOffset] == 0;

    public static int DenseRegister(ReadOnlySpan<byte> bytes, int index) =>
        (GroupOf(bytes[GroupAt(index)..]) >> ShiftOf(index)) & RegisterMask;

    /// <summary>It also marks the cached count as invalid, which a string from Redis may have.</summary>
    public static void SetDenseRegister(Span<byte> bytes, int index, int rank)
    {
        var group = bytes[GroupAt(index)..];
        var others = GroupOf(group) & ~(RegisterMask << ShiftOf(index));
        WriteGroup(group, others | (rank << ShiftOf(index)));
        bytes[HeaderBytes - 1] |= InvalidCount;
    }

    public static void MergeInto(HyperLogLog counter, ReadOnlySpan<byte> bytes)
    {
        if (IsDense(bytes))
            MergeDense(counter, bytes[HeaderBytes..]);
        else
            MergeSparse(counter, bytes[HeaderBytes..]);
    }

    public static byte[] Encode(HyperLogLog counter) => (counter.IsDense ? null : TrySparse(counter.Registers)) ?? Dense(counter.Registers);

    private static byte[] Header(byte encoding) => [.. "HYLL"u8, encoding, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, InvalidCount];

    /// <summary>A group is three bytes, which hold four registers.</summary>
    private static int GroupAt(int index) => HeaderBytes + (index / 4 * 3);

    private static int ShiftOf(int index) => index % 4 * RegisterBits;

    private static int GroupOf(ReadOnlySpan<byte> bytes) => bytes[0] | (bytes[1] << 8) | (bytes[2] << 16);

    private static void WriteGroup(Span<byte> bytes, int bits)
    {
        for (var index = 0; index < 3; index++)
            bytes[index] = byte.CreateTruncating(bits >> (8 * index));
    }

    private static void MergeDense(HyperLogLog counter, ReadOnlySpan<byte> bytes)
    {
        counter.IsDense = true;
        for (var first = 0; !bytes.IsEmpty; first += 4)
        {
            var bits = GroupOf(bytes);
            for (var index = 0; index < 4; index++)
                counter.Raise(first + index, (bits >> ShiftOf(index)) & RegisterMask);
            bytes = bytes[3..];
        }
    }

    private static void MergeSparse(HyperLogLog counter, ReadOnlySpan<byte> bytes)
    {
        var first = 0;
        while (!bytes.IsEmpty)
        {
            var (rank, run, length) = bytes switch
            {
                [>= RankRun and var code, ..] => (1 + ((code - RankRun) / RankRunMax), 1 + (code % RankRunMax), 1),
                [< LongZeroRun and var code, ..] => (0, 1 + code, 1),
                [var high, var low, ..] => (0, 1 + ((high - LongZeroRun) << 8) + low, 2),
                _ => throw Damaged,
            };
            if (first + run > HyperLogLog.RegisterCount)
                throw Damaged;
            for (var index = 0; rank > 0 && index < run; index++)
                counter.Raise(first + index, rank);
            first += run;
            bytes = bytes[length..];
        }

        if (first < HyperLogLog.RegisterCount)
            throw Damaged;
    }

    private static byte[] Dense(ReadOnlySpan<byte> registers)
    {
        var bytes = new byte[DenseBytes];
        Header(0).CopyTo(bytes, 0);
        for (var offset = HeaderBytes; !registers.IsEmpty; offset += 3)
        {
            WriteGroup(bytes.AsSpan(offset), registers[0] | (registers[1] << 6) | (registers[2] << 12) | (registers[3] << 18));
            registers = registers[4..];
        }

        return bytes;
    }

    private static byte[]? TrySparse(ReadOnlySpan<byte> registers)
    {
        List<byte> bytes = [.. Header(1)];
        while (!registers.IsEmpty && registers[0] <= SparseRankMax)
        {
            var rank = registers[0];
            var longest = rank == 0 ? registers : registers[..Math.Min(RankRunMax, registers.Length)];
            var other = longest.IndexOfAnyExcept(rank);
            var more = (other < 0 ? longest.Length : other) - 1;
            if (rank == 0 && more >= LongZeroRun)
                bytes.Add((byte)(LongZeroRun + (more >> 8)));
            bytes.Add(byte.CreateTruncating(rank == 0 ? more : RankRun + ((rank - 1) * RankRunMax) + more));
            registers = registers[(1 + more)..];
        }

        return registers.IsEmpty && bytes.Count <= SparseMaxBytes ? [.. bytes] : null;
    }
}
