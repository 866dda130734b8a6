namespace Checkpoint.Simulation;

/// <summary>SplitMix64 with the few distributions that a schedule needs. One seed gives one schedule, on every machine.</summary>
public sealed class SimRandom(ulong seed)
{
    private ulong _state = seed;

    public ulong Next()
    {
        var z = _state += 0x9E3779B97F4A7C15UL;
        z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9UL;
        z = (z ^ (z >> 27)) * 0x94D049BB133111EBUL;
        return z ^ (z >> 31);
    }

    /// <summary>In [0, bound).</summary>
    public int Below(int bound) => (int)(Next() % (uint)bound);

    /// <summary>In [from, to].</summary>
    public long Between(long from, long to) => from + (long)(Next() % (ulong)(to - from + 1));

    public bool Chance(double probability) => (Next() >> 11) * (1.0 / (1UL << 53)) < probability;

    public T Pick<T>(IReadOnlyList<T> items) => items[Below(items.Count)];

    public Protocol.SessionId Session(bool isRelayed)
    {
        var bytes = Guid().ToByteArray();
        bytes[7] = isRelayed ? (byte)0x70 : (byte)0x40; // The UUID's version.
        return new(new Guid(bytes));
    }

    public Guid Guid()
    {
        Span<byte> bytes = stackalloc byte[16];
        BitConverter.TryWriteBytes(bytes, Next());
        BitConverter.TryWriteBytes(bytes[8..], Next());
        return new Guid(bytes);
    }
}
