using System.Diagnostics.CodeAnalysis;
using Akka.Event;

namespace Checkpoint.Host.Logging;

/// <summary>What one line of the log says, in whichever format it is written.</summary>
/// <param name="Category">The class that speaks.</param>
/// <param name="Source">Mostly an actor's path.</param>
public sealed record LogLine(DateTime Time, LogLevel Level, string Node, string Category, string Source, string Message, string? Exception = null)
{
    /// <summary>In the place of a node, category or source.</summary>
    public const string Unknown = "-";

    private const int CharsMax = 8 * 1024;

    /// <summary>What the log itself adds at the end: how often it came. Never cut off.</summary>
    public string Remark { get; init; } = "";

    public static LogLine Of(LogEvent logged, string nodeName) => new(
        logged.Timestamp,
        logged.LogLevel(),
        nodeName,
        HasName(logged.LogClass) ? logged.LogClass.FullName ?? logged.LogClass.Name : Unknown,
        Cut(PathOf(logged.LogSource)),
        Cut(logged.Message?.ToString() ?? ""),
        logged.Cause is { } cause ? Cut(cause.ToString()) : null);

    /// <summary>A line about the log itself, which no node's name is known to.</summary>
    public static LogLine Own(DateTimeOffset now, string text) => new(now.UtcDateTime, LogLevel.WarningLevel, Unknown, typeof(LogLine).Namespace!, Unknown, Cut(text));

    /// <summary>Akka's own, by name or because it has none.</summary>
    public bool IsAkkas => Category == Unknown || Category.StartsWith("Akka.", StringComparison.Ordinal);

    internal static string Cut(string text) => text.Length > CharsMax ? $"{text.AsSpan(0, CharsMax)} ..." : text;

    /// <summary>Akka gives a class of its own to sources that have none.</summary>
    private static bool HasName([NotNullWhen(true)] Type? type) => type is not null && !type.Name.StartsWith("Dummy", StringComparison.Ordinal);

    /// <summary>The actor's path without the system's address, which is the same in every line of a host.</summary>
    private static string PathOf(string? source)
    {
        if (source is null)
            return Unknown;

        var slash = source.IndexOf("://", StringComparison.Ordinal) is var scheme and >= 0 ? source.IndexOf('/', scheme + 3) : -1;
        return (slash >= 0 ? source[slash..].TrimEnd(']') : source).Replace(' ', '_');
    }
}
