using System.Globalization;
using System.Text.Json;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Views;

/// <summary>The elements of a Redis collection, as <c>dump</c> prints them.</summary>
public sealed class ElementsView
{
    private readonly string[] _columns;
    private readonly List<string[]> _rows;

    private ElementsView(string[] columns, IEnumerable<string[]> rows)
    {
        _columns = columns;
        _rows = [.. rows];
    }

    /// <returns>Null if the bytes are no collection of that type. A key can have been replaced since its type was read.</returns>
    public static ElementsView? TryOf(byte storedType, ReadOnlyMemory<byte> data)
    {
        if (storedType == (byte)KeyType.Text)
            return null;
        try
        {
            return Of(CollectionValue.Open(storedType, data));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    public void WriteText(TextWriter to)
    {
        foreach (var row in _rows)
            to.WriteLine($"  {string.Join('\t', row)}");
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartArray("elements");
        foreach (var row in _rows)
        {
            json.WriteStartObject();
            foreach (var (column, text) in _columns.Zip(row))
                json.WriteString(column, text);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private static ElementsView Of(CollectionValue collection) => collection switch
    {
        FieldMap { Type: KeyType.Hash } hash => new(["field", "value"], hash.All.Select(entry => new[] { TextOf(entry.Key), TextOf(entry.Value) })),
        FieldMap set => new(["member"], set.All.Select(entry => new[] { TextOf(entry.Key) })),
        ScoredMembers sorted => new(
            ["member", "score"],
            sorted.Range(0, sorted.Count).Select(one => new[] { TextOf(one.Member), one.Score.ToString(CultureInfo.InvariantCulture) })),
        StreamEntries stream => new(
            ["id", "field", "value"],
            from entry in stream.Range(0, stream.Count)
            from pair in entry.Fields.Chunk(2)
            select (string[])[$"{entry.Id}", .. pair.Select(TextOf)]),
        _ => new(["value"], ((ElementList)collection).Range(0, collection.Count).Select(value => new[] { TextOf(value) })),
    };

    private static string TextOf(ReadOnlyMemory<byte> bytes) => ByteText.Of(bytes.Span);
}
