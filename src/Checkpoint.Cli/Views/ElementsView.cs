using System.Globalization;
using System.Text.Json.Serialization;
using Checkpoint.Protocol.Collections;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Checkpoint.Cli.Views;

/// <summary>The elements of a Redis collection, as <c>dump</c> prints them.</summary>
public sealed class ElementsView
{
    private ElementsView(IEnumerable<ElementJson> elements) => Elements = [.. elements];

    internal IReadOnlyList<ElementJson> Elements { get; }

    /// <returns>Null if the bytes are no collection of that type. A key can have been replaced since its type was read.</returns>
    public static ElementsView? TryOf(byte storedType, ReadOnlyMemory<byte> data)
    {
        if (storedType == (byte)KeyType.Text)
            return null;
        try
        {
            return new(ElementsOf(CollectionValue.Open(storedType, data)));
        }
        catch (WireFormatException)
        {
            return null;
        }
    }

    public void WriteText(TextWriter to)
    {
        foreach (var (id, field, member, score, value) in Elements)
            to.WriteLine($"  {string.Join('\t', new[] { id, field, member, score, value }.OfType<string>())}");
    }

    private static IEnumerable<ElementJson> ElementsOf(CollectionValue collection) => collection switch
    {
        FieldMap { Type: KeyType.Hash } hash => hash.All.Select(one => new ElementJson(Field: TextOf(one.Key), Value: TextOf(one.Value))),
        FieldMap set => set.All.Select(one => new ElementJson(Member: TextOf(one.Key))),
        ScoredMembers sorted => sorted.Range(0, sorted.Count)
            .Select(one => new ElementJson(Member: TextOf(one.Member), Score: one.Score.ToString(CultureInfo.InvariantCulture))),
        StreamEntries stream =>
            from entry in stream.Range(0, stream.Count)
            from pair in entry.Fields.Select(TextOf).Chunk(2)
            select new ElementJson(Id: $"{entry.Id}", Field: pair[0], Value: pair.ElementAtOrDefault(1)),
        _ => ((ElementList)collection).Range(0, collection.Count).Select(value => new ElementJson(Value: TextOf(value))),
    };

    private static string TextOf(ReadOnlyMemory<byte> bytes) => ByteText.Of(bytes.Span);
}

/// <summary>An element has only the members of its collection's type.</summary>
internal sealed record ElementJson(
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Id = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Field = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Member = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Score = null,
    [property: JsonIgnore(Condition = WhenWritingNull)] string? Value = null);
