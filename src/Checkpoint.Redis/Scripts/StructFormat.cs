using System.Globalization;

namespace Checkpoint.Redis;

internal enum StructKind
{
    /// <summary>A zero byte, or no byte at all for an option that only changes the later fields.</summary>
    Filler,
    Signed,
    Unsigned,
    Float,
    Double,
    FixedString,

    /// <summary>Its length is the value that was unpacked before it.</summary>
    CountedString,

    /// <summary>A zero byte ends it.</summary>
    TerminatedString,
}

/// <param name="SizeBytes">0 if it depends on the value.</param>
internal readonly record struct StructField(StructKind Kind, int SizeBytes = 0, int Alignment = 1, bool IsBigEndian = false)
{
    /// <summary>Redis uses a mask even if the alignment is no power of two, and data that it has packed must stay readable.</summary>
    public int PaddingAt(long offset)
    {
        var mask = Alignment - 1;
        var excess = (int)(offset & mask);
        return (Alignment - excess) & mask;
    }
}

/// <summary>Reads the format that is the first argument of a function of struct. Its sizes are those of Redis on 64-bit Linux.</summary>
internal ref struct StructFormat(LibraryCall call, bool skipsUnknownLetters = false)
{
    public const int NumberMaxBytes = 32;

    private ReadOnlySpan<byte> _rest = call.StringArgument(1);
    private int _alignmentMax = 1;
    private bool _isBigEndian;

    public readonly bool HasMore => _rest is [not 0, ..];

    public StructField Take()
    {
        call.Spend(1);
        var option = (char)_rest[0];
        _rest = _rest[1..];
        var integer = char.IsAsciiLetterLower(option) ? StructKind.Signed : StructKind.Unsigned;
        return option switch
        {
            'b' or 'B' => Number(integer, 1),
            'h' or 'H' => Number(integer, 2),
            'i' or 'I' => Number(integer, TakeCount(usual: 4)),
            'l' or 'L' or 'T' => Number(integer, 8),
            'f' => Number(StructKind.Float, 4),
            'd' => Number(StructKind.Double, 8),
            'c' => Characters(TakeCount(usual: 1)),
            's' => new(StructKind.TerminatedString),
            'x' => new(StructKind.Filler, 1),
            _ => TakeSetting(option),
        };
    }

    private static StructField Characters(int count) => new(count == 0 ? StructKind.CountedString : StructKind.FixedString, count);

    private readonly StructField Number(StructKind kind, int sizeBytes) => sizeBytes <= NumberMaxBytes
        ? new(kind, sizeBytes, Math.Clamp(sizeBytes, 1, _alignmentMax), _isBigEndian)
        : throw new LibraryException($"integral size {sizeBytes} is larger than limit of {NumberMaxBytes}");

    private StructField TakeSetting(char option)
    {
        var isSkipped = option == ' ' || (skipsUnknownLetters && char.IsAsciiLetterOrDigit(option));
        if (option is '<' or '>')
            _isBigEndian = option == '>';
        else if (option == '!')
            _alignmentMax = TakeAlignment();
        else if (!isSkipped)
            throw call.BadArgument(1, $"invalid format option '{option}'");
        return new(StructKind.Filler);
    }

    private int TakeAlignment()
    {
        var alignment = TakeCount(usual: 8);
        return int.IsPow2(alignment) ? alignment : throw new LibraryException($"alignment {alignment} is not a power of 2");
    }

    private int TakeCount(int usual)
    {
        var end = _rest.IndexOfAnyExceptInRange((byte)'0', (byte)'9');
        var digits = end < 0 ? _rest : _rest[..end];
        if (digits.IsEmpty)
            return usual;
        _rest = _rest[digits.Length..];
        return int.TryParse(digits, CultureInfo.InvariantCulture, out var count)
            ? count
            : throw new LibraryException("integral size overflow");
    }
}
