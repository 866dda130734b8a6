using System.Globalization;
using System.Text;

namespace Checkpoint.Redis;

/// <summary>Reads the arguments of commands as Redis does.</summary>
internal static class Argument
{
    public const string NoInteger = "ERR value is not an integer or out of range";

    /// <summary>No keyword is longer, and errors quote no more.</summary>
    public const int QuotedMax = 128;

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

    public static byte[] Of(long number) => Encoding.ASCII.GetBytes(number.ToString(CultureInfo.InvariantCulture));
}
