using System.Globalization;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>Reads and prints floating-point numbers as Redis and its C library do.</summary>
internal static class NumberText
{
    /// <summary>Up to here Redis prints a whole number with all its digits.</summary>
    private const double WholeMax = 1L << 62;

    /// <summary>The shortest text that is read as the same number. It is that of scores, and of a script's arguments.</summary>
    public static string Shortest(double number)
    {
        if (double.IsInteger(number) && Math.Abs(number) <= WholeMax)
            return ((long)number).ToString(CultureInfo.InvariantCulture);
        var sign = double.IsNegative(number) ? "-" : "";
        if (!double.IsFinite(number))
            return sign + (double.IsNaN(number) ? "nan" : "inf");
        var (digits, exponent) = PartsOf(Math.Abs(number).ToString("R", CultureInfo.InvariantCulture));
        var zerosBehind = exponent + 1 - digits.Length;
        var isPlain = zerosBehind >= 0 ? zerosBehind < 8 : zerosBehind > -7 || Math.Abs(exponent) < 4;
        return sign + (isPlain ? Plain(digits, exponent) : Scientific(digits, exponent, "+0;-0"));
    }

    /// <summary>As the format "%.14g", for a finite number.</summary>
    public static string Rounded(double number)
    {
        const int Precision = 14;
        var sign = double.IsNegative(number) ? "-" : "";
        if (number == 0)
            return $"{sign}0";
        var (digits, exponent) = PartsOf(Math.Abs(number).ToString($"E{Precision - 1}", CultureInfo.InvariantCulture));
        return sign + (exponent is >= -4 and < Precision ? Plain(digits, exponent) : Scientific(digits, exponent, "+00;-00"));
    }

    /// <summary>Reads the number with which a text begins, as strtod does, except that it skips no white space.</summary>
    /// <returns>The length is 0 if there is none. A number is out of range if it had to become zero or infinite.</returns>
    public static (double Value, int Length, bool IsOutOfRange) Read(ReadOnlySpan<byte> text)
    {
        var start = text is [(byte)'-' or (byte)'+', ..] ? 1 : 0;
        var (value, length, isOutOfRange) = ReadUnsigned(text[start..]);
        return length == 0 ? default : (text[0] == '-' ? -value : value, start + length, isOutOfRange);
    }

    private static (double Value, int Length, bool IsOutOfRange) ReadUnsigned(ReadOnlySpan<byte> text)
    {
        if (StartsWith(text, "inf"u8))
            return (double.PositiveInfinity, StartsWith(text, "infinity"u8) ? 8 : 3, false);
        if (StartsWith(text, "nan"u8))
            return (double.NaN, 3, false);
        var isHex = StartsWith(text, "0x"u8) && MantissaLength(text[2..], isHex: true) > 0;
        var start = isHex ? 2 : 0;
        var mantissa = text.Slice(start, MantissaLength(text[start..], isHex));
        if (mantissa.IsEmpty)
            return default;
        var rest = text[(start + mantissa.Length)..];
        var exponent = rest[..ExponentLength(rest, isHex ? "p"u8 : "e"u8)];
        var length = start + mantissa.Length + exponent.Length;
        var value = isHex ? OfHex(mantissa, exponent) : double.Parse(text[..length], NumberStyles.Float, CultureInfo.InvariantCulture);
        return (value, length, double.IsInfinity(value) || (value == 0 && mantissa.ContainsAnyExcept("0."u8)));
    }

    private static double OfHex(ReadOnlySpan<byte> mantissa, ReadOnlySpan<byte> exponent)
    {
        var value = 0.0;
        foreach (var digit in mantissa)
            if (digit != '.')
                value = (value * 16) + (digit <= '9' ? digit - '0' : (digit | 0x20) - 'a' + 10);
        var fractionDigits = mantissa.IndexOf((byte)'.') is >= 0 and var point ? mantissa.Length - point - 1 : 0;
        var power = exponent.IsEmpty ? 0 : double.Parse(exponent[1..], CultureInfo.InvariantCulture);
        return Math.ScaleB(value, int.CreateSaturating(power - (4.0 * fractionDigits)));
    }

    /// <returns>0 unless there is a digit.</returns>
    private static int MantissaLength(ReadOnlySpan<byte> text, bool isHex)
    {
        var whole = DigitsLength(text, isHex);
        if (text[whole..] is not [(byte)'.', .. var rest])
            return whole;
        var fraction = DigitsLength(rest, isHex);
        return whole + fraction == 0 ? 0 : whole + 1 + fraction;
    }

    private static int ExponentLength(ReadOnlySpan<byte> text, ReadOnlySpan<byte> letter)
    {
        if (!StartsWith(text, letter))
            return 0;
        var start = text is [_, (byte)'-' or (byte)'+', ..] ? 2 : 1;
        var digits = DigitsLength(text[start..], isHex: false);
        return digits == 0 ? 0 : start + digits;
    }

    private static int DigitsLength(ReadOnlySpan<byte> text, bool isHex)
    {
        var length = 0;
        while (length < text.Length && (isHex ? char.IsAsciiHexDigit((char)text[length]) : char.IsAsciiDigit((char)text[length])))
            length++;
        return length;
    }

    private static bool StartsWith(ReadOnlySpan<byte> text, ReadOnlySpan<byte> word) =>
        text.Length >= word.Length && Ascii.EqualsIgnoreCase(text[..word.Length], word);

    /// <returns>The significant digits of a positive number, and the power of ten of the first one.</returns>
    private static (string Digits, int Exponent) PartsOf(string text)
    {
        var parts = text.Split('E');
        var exponent = parts.Length == 2 ? int.Parse(parts[1], CultureInfo.InvariantCulture) : 0;
        var point = parts[0].IndexOf('.') is >= 0 and var index ? index : parts[0].Length;
        var all = parts[0].Replace(".", "");
        var leadingZeros = all.Length - all.TrimStart('0').Length;
        return (all.Trim('0'), exponent + point - leadingZeros - 1);
    }

    private static string Plain(string digits, int exponent)
    {
        if (exponent < 0)
            return $"0.{new string('0', -exponent - 1)}{digits}";
        return digits.Length <= exponent + 1 ? digits.PadRight(exponent + 1, '0') : digits.Insert(exponent + 1, ".");
    }

    private static string Scientific(string digits, int exponent, string exponentFormat) =>
        $"{Plain(digits, 0)}e{exponent.ToString(exponentFormat, CultureInfo.InvariantCulture)}";
}
