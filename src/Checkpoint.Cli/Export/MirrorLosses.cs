using System.Globalization;

namespace Checkpoint.Cli.Export;

/// <summary>A mirror follows a loss of its cluster. All that it knows of that loss afterwards is the export that it has kept.</summary>
internal static class MirrorLosses
{
    /// <returns>The kept exports; none if it is a host's store, which has no record of a round.</returns>
    public static IReadOnlyList<string> KeptIn(string directory) => File.Exists(Path.Combine(directory, "round"))
        ? [.. Directory.GetFiles(directory, "kept-*.export").Order(StringComparer.Ordinal)]
        : [];

    /// <returns>A loss without names, at the time in the name of the newest file; null if there is none.</returns>
    public static SessionProtocol.Loss? LastOf(IEnumerable<string> kept) => kept.Max(TimeOf) is { } time ? new(time, 0, []) : null;

    private static long? TimeOf(string path)
    {
        const string Format = "'kept-'yyyyMMdd-HHmmss-fff";
        var name = Path.GetFileNameWithoutExtension(path);
        var isTime = DateTimeOffset.TryParseExact(name, Format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time);
        return isTime ? AisTime.FromUtc(time.UtcDateTime) : null;
    }
}
