using System.Globalization;
using System.Text.RegularExpressions;

namespace Checkpoint.Protocol;

/// <summary>Durations and sizes as the HOCON specification defines them.</summary>
public static partial class HoconUnits
{
    private const string PowerLetters = "KMGTPEZY";

    private static readonly string[] DecimalPrefixes = ["kilo", "mega", "giga", "tera", "peta", "exa", "zetta", "yotta"];
    private static readonly string[] BinaryPrefixes = ["kibi", "mebi", "gibi", "tebi", "pebi", "exbi", "zebi", "yobi"];

    /// <summary>As <c>250ms</c>, <c>3 seconds</c>, <c>-1h</c>. A number alone is milliseconds.</summary>
    public static bool TryDuration(string text, out TimeSpan duration)
    {
        const int NanosecondsPerTick = 100;
        var ticks = Split(text) is var (number, unit) ? Product(number / NanosecondsPerTick, NanosecondsOf(unit)) : null;
        duration = TimeSpan.FromTicks(ticks ?? 0);
        return ticks is not null;
    }

    /// <summary>As <c>64 KiB</c>, <c>1G</c> (2^30), <c>512MB</c> (512,000,000). A number alone is bytes.</summary>
    public static bool TryBytes(string text, out long bytes)
    {
        var size = Split(text) is var (number, unit) ? Product(number, BytesOf(unit)) : null;
        bytes = size ?? 0;
        return size is not null;
    }

    /// <returns>Null: it is not a number with a word, or with nothing, after it.</returns>
    public static (decimal Number, string Unit)? Split(string text) =>
        Quantity().Match(text) is { Success: true } match && decimal.TryParse(match.Groups[1].ValueSpan, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? (number, match.Groups[2].Value)
            : null;

    /// <returns>Null: there is no unit, or the result does not fit.</returns>
    public static long? Product(decimal number, decimal? unit) =>
        unit is { } factor && Math.Abs(number) <= long.MaxValue / factor ? (long)Math.Clamp(number * factor, -long.MaxValue, long.MaxValue) : null;

    /// <summary>Null for a word that is no unit of time.</summary>
    public static decimal? NanosecondsOf(string unit) => unit switch
    {
        "ns" or "nano" or "nanos" or "nanosecond" or "nanoseconds" => 1,
        "us" or "µs" or "micro" or "micros" or "microsecond" or "microseconds" => 1_000,
        "" or "ms" or "milli" or "millis" or "millisecond" or "milliseconds" => AisTime.NanosecondsPerMillisecond,
        "s" or "second" or "seconds" => AisTime.NanosecondsPerSecond,
        "m" or "min" or "minute" or "minutes" => 60 * AisTime.NanosecondsPerSecond,
        "h" or "hour" or "hours" => 3_600 * AisTime.NanosecondsPerSecond,
        "d" or "day" or "days" => 86_400 * AisTime.NanosecondsPerSecond,
        "w" or "week" or "weeks" => 7 * 86_400 * AisTime.NanosecondsPerSecond,
        _ => null,
    };

    /// <summary>Null for a word that is no unit of size. Case counts: <c>mb</c> could mean either kind of megabyte.</summary>
    public static decimal? BytesOf(string unit)
    {
        if (unit is "" or "B" or "b" or "byte" or "bytes")
            return 1;
        var (binary, metric) = (1m, 1m);
        for (var power = 0; power < PowerLetters.Length; power++)
        {
            (binary, metric) = (binary * 1024, metric * 1000);
            var letter = PowerLetters[power];
            if (unit == $"{letter}" || unit == $"{char.ToLowerInvariant(letter)}" || unit == $"{letter}i" || unit == $"{letter}iB" || IsWord(BinaryPrefixes[power]))
                return binary;
            if (unit == (power == 0 ? "kB" : $"{letter}B") || IsWord(DecimalPrefixes[power]))
                return metric;
        }

        return null;

        bool IsWord(string prefix) => unit == $"{prefix}byte" || unit == $"{prefix}bytes";
    }

    [GeneratedRegex(@"^\s*(-?[0-9.]+(?:[eE][+-]?[0-9]+)?)\s*(\p{L}*)\s*$")]
    private static partial Regex Quantity();
}
