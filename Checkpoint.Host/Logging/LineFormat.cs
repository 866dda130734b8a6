using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Akka.Event;

namespace Checkpoint.Host.Logging;

/// <summary>
/// One event, one line:
/// <code>
///   plain     2026-01-31T12:00:00.000Z WARN  node1 Checkpoint.Actors.Views.ViewJournal /user/checkpoint/views: text | exception
///   systemd   &lt;4&gt;WARN  node1 Checkpoint.Actors.Views.ViewJournal /user/checkpoint/views: text | exception
///   json      {"Timestamp":"...","EventId":0,"LogLevel":"Warning","Category":"...","Message":"text","Exception":"...","State":{"Node":"node1","Source":"..."}}
/// </code>
/// Control characters become spaces (line ends <c> ; </c>), or JSON's escapes, so that no name or message can begin a line of its own.
/// </summary>
public static class LineFormat
{
    public static string Format(LogLine line, LogFormat format) => format switch
    {
        LogFormat.Json => Json(line),
        LogFormat.Systemd => Priority(line.Level) + Text(line),
        _ => $"{Time(line.Time)} {Text(line)}",
    };

    /// <summary>Scripts look for the word <c>ready</c> at the beginning of a line, so as text it has nothing before it that they would see.</summary>
    public static string Ready(string text, string nodeName, DateTimeOffset now, LogFormat format) => format switch
    {
        LogFormat.Json => Json(new LogLine(now.UtcDateTime, LogLevel.InfoLevel, nodeName, "Checkpoint.Host", LogLine.Unknown, text)),
        LogFormat.Systemd => Priority(LogLevel.InfoLevel) + text,
        _ => text,
    };

    /// <summary>A plain line without its time.</summary>
    public static string Text(LogLine line) => OneLine(LogLine.Cut(
        $"{NamesOf(line.Level).Plain} {line.Node} {line.Category} {line.Source}: {line.Message}{(line.Exception is null ? "" : " | ")}{line.Exception}")) + line.Remark;

    /// <summary>As sd-daemon(3) has it; journald takes it off.</summary>
    public static string Priority(LogLevel level) => NamesOf(level).Systemd;

    private static string Time(DateTime time) => time.ToUniversalTime().ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture);

    private static (string Plain, string Systemd, string Json) NamesOf(LogLevel level) => level switch
    {
        LogLevel.DebugLevel => ("DEBUG", "<7>", "Debug"),
        LogLevel.InfoLevel => ("INFO ", "<6>", "Information"),
        LogLevel.WarningLevel => ("WARN ", "<4>", "Warning"),
        _ => ("ERROR", "<3>", "Error"),
    };

    /// <summary>The fields of Microsoft.Extensions.Logging's JSON console formatter. Akka's events have no ids.</summary>
    private static string Json(LogLine line)
    {
        var bytes = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(bytes, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping })) // It is not put into HTML.
        {
            json.WriteStartObject();
            json.WriteString("Timestamp", Time(line.Time));
            json.WriteNumber("EventId", 0);
            json.WriteString("LogLevel", NamesOf(line.Level).Json);
            json.WriteString("Category", line.Category);
            json.WriteString("Message", line.Message + line.Remark);
            if (line.Exception is not null)
                json.WriteString("Exception", line.Exception);
            json.WriteStartObject("State");
            json.WriteString("Node", line.Node);
            json.WriteString("Source", line.Source);
            json.WriteEndObject();
            json.WriteEndObject();
        }

        return Encoding.UTF8.GetString(bytes.WrittenSpan);
    }

    private static string OneLine(string text)
    {
        if (!text.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            return text;
        var line = new StringBuilder(text).Replace("\r\n", " ; ").Replace("\n", " ; ");
        for (var at = 0; at < line.Length; at++)
        {
            if (char.IsControl(line[at]))
                line[at] = ' ';
        }

        return line.ToString();
    }
}
