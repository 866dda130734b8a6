using System.Globalization;

namespace Checkpoint.Cli.Output;

/// <summary>Byte counts as an operator types and reads them. Units are binary: 1k is 1,024 bytes.</summary>
public static class SizeText
{
    private static readonly string[] Units = ["B", "KiB", "MiB", "GiB", "TiB"];

    /// <summary>Accepts what a configuration file does, and short units in any case; false with a message for the user when it is no size.</summary>
    public static bool TryParse(string text, out long bytes, out string fault)
    {
        bytes = 0;
        if (HoconUnits.Split(text) is not (>= 0 and var count, var word) || BytesOf(word) is not { } unit || (unit == 1 && !decimal.IsInteger(count)))
            fault = $"'{text}' is not a size: write bytes, or a number with k, M or G, like 4096, 64k or 1M";
        else if (HoconUnits.Product(count, unit) is not { } size)
            fault = $"'{text}' is above {long.MaxValue} bytes";
        else
            (bytes, fault) = (size, "");
        return fault.Length == 0;
    }

    /// <summary>kB, MB and GB are powers of 1,000 in a configuration file. Here they stay powers of 1,024, on which scripts rely.</summary>
    /// <returns>Null: it means the same in both.</returns>
    public static string? Ambiguity(string text) => HoconUnits.Split(text) is (var count, var word) && word.ToUpperInvariant() is "KB" or "MB" or "GB"
        ? string.Create(CultureInfo.InvariantCulture, $"{text} is taken as {count} {Units[PowerOf(word)]}. A configuration file counts that unit in powers of 1,000: write {Units[PowerOf(word)]} in both")
        : null;

    /// <summary>Three digits or so: 512 B, 1.5 KiB, 64 MiB.</summary>
    public static string Of(long bytes)
    {
        var value = (double)bytes;
        var unit = 0;
        while (value >= 1024 && unit < Units.Length - 1)
        {
            value /= 1024;
            unit++;
        }

        var digits = unit == 0 || value >= 100 || value == Math.Floor(value) ? "0" : "0.0";
        return value.ToString(digits, CultureInfo.InvariantCulture) + " " + Units[unit];
    }

    private static decimal? BytesOf(string unit) => PowerOf(unit) is >= 0 and var power ? 1L << (10 * power) : HoconUnits.BytesOf(unit);

    private static int PowerOf(string unit) => unit.ToUpperInvariant() switch
    {
        "" or "B" => 0,
        "K" or "KB" or "KIB" => 1,
        "M" or "MB" or "MIB" => 2,
        "G" or "GB" or "GIB" => 3,
        _ => -1,
    };
}
