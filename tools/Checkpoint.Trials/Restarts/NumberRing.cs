using System.Buffers.Binary;
using System.Globalization;

namespace Checkpoint.Trials.Restarts;

/// <summary>What one section has to hold: number n stands in slot n modulo <see cref="Slots"/>, from when its write was acknowledged until the next one of that slot.</summary>
public sealed class NumberRing
{
    public const int Slots = 512;

    public const int Bytes = Slots * sizeof(long);

    private readonly long[] _acknowledged = new long[Slots];

    /// <summary>A write of unknown outcome may have been done.</summary>
    private readonly long[] _possible = new long[Slots];

    public static long OffsetOf(long number) => number % Slots * sizeof(long);

    public void Acknowledged(long number) => _acknowledged[number % Slots] = _possible[number % Slots] = number;

    public void Unknown(long number) => _possible[number % Slots] = number;

    /// <returns>What is not as acknowledged, or null.</returns>
    public string? FaultIn(ReadOnlySpan<byte> found)
    {
        for (var slot = 0; slot < Slots; slot++)
        {
            var number = BinaryPrimitives.ReadInt64LittleEndian(found[(slot * sizeof(long))..]);
            if (number < _acknowledged[slot] || number > _possible[slot])
                return string.Create(CultureInfo.InvariantCulture, $"slot {slot} has {number}, acknowledged is {_acknowledged[slot]}");
        }

        return null;
    }
}
