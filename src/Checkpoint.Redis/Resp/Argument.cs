using System.Globalization;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>Reads the arguments of commands as Redis does.</summary>
internal static class Argument
{
    public const string NoInteger = "ERR value is not an integer or out of range";

    /// <summary>No keyword is longer, and errors quote no more.</summary>
    public const int QuotedMax = 128;

    private const string NoReal = "ERR value is not a valid float";
    private const NumberStyles RealStyle = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint | NumberStyles.AllowExponent;

    /// <summary>One character for each byte.</summary>
    public static string Text(this byte[] bytes) => Encoding.Latin1.GetString(bytes);

    public static string Quoted(this byte[] bytes, int max = QuotedMax) => Encoding.Latin1.GetString(bytes, 0, Math.Min(bytes.Length, max));

    public static string Keyword(this byte[] bytes) => bytes.Quoted().ToLowerInvariant();

    public static long Integer(this ReadOnlySpan<byte> bytes, string error = NoInteger) =>
        bytes.TryInteger() ?? throw new ReplyException(error);

    /// <summary>Accepts only the shortest form: no plus sign, space or leading zero.</summary>
    public static long? TryInteger(this ReadOnlySpan<byte> bytes)
    {
        var digits = bytes is [(byte)'-', .. var rest] ? rest : bytes;
        if (bytes.Length > 20 || (digits is [(byte)'0', ..] && bytes.Length > 1) || digits.ContainsAnyExceptInRange((byte)'0', (byte)'9'))
            return null;
        return long.TryParse(bytes, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number) ? number : null;
    }

    /// <summary>An integer that must not be negative.</summary>
    public static long Unsigned(this byte[] bytes, string error = "ERR value is out of range, must be positive") =>
        bytes.TryInteger() is >= 0 and var count ? count : throw new ReplyException(error);

    /// <param name="what">What the error calls it.</param>
    public static long Positive(this byte[] bytes, string what) =>
        bytes.TryInteger() is > 0 and var count ? count : throw new ReplyException($"ERR {what} should be greater than 0");

    /// <summary>An integer whose sign can be changed.</summary>
    public static long Negatable(this byte[] bytes) => bytes.Integer() is > long.MinValue and var number
        ? number
        : throw new ReplyException($"ERR value is out of range, value must between {-long.MaxValue} and {long.MaxValue}");

    /// <summary>A number as C's strtod reads it, but not NaN, and none that is too large or too small for a double.</summary>
    public static double Real(this ReadOnlySpan<byte> bytes, string error = NoReal)
    {
        var (number, length, isOutOfRange) = NumberText.Read(bytes);
        return length > 0 && length == bytes.Length && !isOutOfRange && !double.IsNaN(number) ? number : throw new ReplyException(error);
    }

    /// <summary>The end of a range of scores. Redis checks it less than a score: an empty text is 0, for example.</summary>
    public static double Bound(this ReadOnlySpan<byte> bytes)
    {
        var text = bytes.IndexOf((byte)0) is >= 0 and var end ? bytes[..end] : bytes;
        var trimmed = text.TrimStart(" \t\n\v\f\r"u8);
        var (number, length, _) = NumberText.Read(trimmed);
        var isNumber = text.IsEmpty || (length > 0 && length == trimmed.Length && !double.IsNaN(number));
        return isNumber ? number : throw new ReplyException("ERR min or max is not a float");
    }

    /// <summary>Redis adds in a long double and prints 17 decimals, so that 0.1 and 0.2 make 0.3. A decimal does the same.</summary>
    /// <param name="error">For a value that is no number.</param>
    public static byte[] RealSum(ReadOnlySpan<byte> value, ReadOnlySpan<byte> amount, string error)
    {
        const double DecimalMax = 1e27;
        var left = value.Real(error);
        var right = amount.Real();
        if (!double.IsFinite(left + right))
            throw new ReplyException("ERR increment would produce NaN or Infinity");
        var text = Math.Abs(left) < DecimalMax && Math.Abs(right) < DecimalMax
            ? (DecimalOf(value, left) + DecimalOf(amount, right)).ToString("F17", CultureInfo.InvariantCulture)
            : (left + right).ToString("F17", CultureInfo.InvariantCulture);
        var trimmed = text.TrimEnd('0').TrimEnd('.');
        return Encoding.ASCII.GetBytes(trimmed == "-0" ? "0" : trimmed);

        // Only a hexadecimal number is not read.
        static decimal DecimalOf(ReadOnlySpan<byte> bytes, double number) =>
            decimal.TryParse(bytes, RealStyle, CultureInfo.InvariantCulture, out var exact) ? exact : (decimal)number;
    }

    /// <summary>Two indexes that may count from the end, as the first one and the number of those that exist.</summary>
    public static (int First, int Count) Span(long start, long end, int length)
    {
        var first = start < 0 ? Math.Max(0, start + length) : start;
        var last = Math.Min(end < 0 ? end + length : end, length - 1);
        return first > last ? (0, 0) : ((int)first, (int)(last - first + 1));
    }

    public static byte[] Of(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
