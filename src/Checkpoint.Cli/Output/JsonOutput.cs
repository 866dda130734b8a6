using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Checkpoint.Cli.Output;

/// <summary>
/// Prints one JSON value per command, or one per line for a stream. Names and ids are text as <see cref="ByteText"/> writes it.
/// Scripts depend on the members of the printed records, which <c>docs/CLI.md</c> lists. Each folder lists its records in a context of
/// its own, so that folders form no circle. The contexts generate writers only, which keeps the start of a command short.
/// </summary>
public static class JsonOutput
{
    private static readonly JsonWriterOptions OneLine = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static JsonWriterOptions Indented { get; } = OneLine with { Indented = true, NewLine = "\n" };

    /// <summary>Indented, ends with a newline.</summary>
    public static void Document<T>(Terminal terminal, T value, JsonTypeInfo<T> shape) => Print(terminal, value, shape, Indented);

    /// <summary>On one line.</summary>
    public static void Line<T>(Terminal terminal, T value, JsonTypeInfo<T> shape) => Print(terminal, value, shape, OneLine);

    public static string ToText<T>(T value, JsonTypeInfo<T> shape)
    {
        using var stream = new MemoryStream();
        using (var json = new Utf8JsonWriter(stream, OneLine))
            JsonSerializer.Serialize(json, value, shape);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private static void Print<T>(Terminal terminal, T value, JsonTypeInfo<T> shape, JsonWriterOptions options)
    {
        terminal.Out.Flush();
        using (var json = new Utf8JsonWriter(terminal.Output, options))
            JsonSerializer.Serialize(json, value, shape);
        terminal.Output.WriteByte((byte)'\n');
    }
}
