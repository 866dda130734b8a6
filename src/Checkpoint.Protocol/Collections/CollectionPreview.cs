using System.Globalization;
using static Checkpoint.Protocol.Collections.StoredEntries;

namespace Checkpoint.Protocol.Collections;

/// <summary>Some adjacent elements of a collection, as text for an operator. Its cost depends neither on their number nor on their size.</summary>
/// <param name="Length">The number of elements in the collection.</param>
/// <param name="HasMore">The collection has further elements, which were not counted and cannot be shown.</param>
/// <param name="First">The index of the first row.</param>
public sealed record CollectionPreview(int Length, bool HasMore, int First, IReadOnlyList<string> Columns, IReadOnlyList<string[]> Rows)
{
    public const int RowsMax = 20;

    /// <summary>A longer text is cut, and ends with its size.</summary>
    public const int TextMaxBytes = 1024;

    /// <summary>A flat value has to be walked to be counted. Only a hash that was written in protocol 5 can have so many entries.</summary>
    public const int FlatEntriesMax = 10_000;

    /// <param name="stored">The type in the section's tag.</param>
    /// <param name="size">Of the section.</param>
    /// <param name="first">An index behind the end gives the last rows.</param>
    /// <exception cref="WireFormatException">The value is damaged, or is no collection.</exception>
    public static CollectionPreview Of(byte stored, long size, RangeReader read, long first)
    {
        var type = RedisKeys.TypeOf(stored);
        var columns = ColumnsOf(type);
        var section = new StoredEntries(read, size);
        var flat = RedisKeys.IsPaged(stored) ? null : section.Between(0, size).Take(FlatEntriesMax).ToList();
        var extra = flat?.Count(entry => type == KeyType.Stream && IsOfGroup(section, entry)) ?? section.ExtraCount();
        var count = (flat?.Count ?? section.Root().Count) - extra;
        var length = type switch
        {
            KeyType.SortedSet => count / 2,
            KeyType.Stream => Math.Max(0, count - 1),
            _ => count,
        };
        var start = first < length ? (int)first : Math.Max(0, length - 1) / RowsMax * RowsMax;

        // The second half of a sorted set is in the order of the scores.
        var rank = extra + (type == KeyType.SortedSet ? length + start : start);
        var entries = flat?.Skip(rank) ?? section.Below(section.Root(), rank);
        var hashBytes = flat is null ? CollectionValue.HashBytes : 0;
        var rows = entries.Take(Math.Min(RowsMax, length - start)).Select(entry => RowOf(section, type, entry, hashBytes));
        return new(length, flat is [.., var last] && last.Value.End < size, start, columns, [.. rows]);
    }

    private static bool IsOfGroup(StoredEntries section, Entry entry) =>
        entry.Key.Length > StreamId.SizeBytes && section.Read(entry.Key.Offset, 1).Span[0] == 0;

    private static string[] ColumnsOf(KeyType type) => type switch
    {
        KeyType.Hash => ["field", "value"],
        KeyType.Set => ["member"],
        KeyType.SortedSet => ["member", "score"],
        KeyType.List => ["element"],
        KeyType.Stream => ["id", "fields"],
        _ => throw new WireFormatException($"the type {(byte)type} is no collection"),
    };

    private static string[] RowOf(StoredEntries section, KeyType type, Entry entry, int hashBytes) => type switch
    {
        KeyType.Hash => [TextOf(section, entry.Key.After(hashBytes)), TextOf(section, entry.Value)],
        KeyType.Set => [TextOf(section, entry.Key.After(hashBytes))],
        KeyType.SortedSet => [TextOf(section, entry.Key.After(1 + sizeof(double))), ScoreOf(section, entry.Key.After(1))],
        KeyType.Stream => [StreamId.Decode(section.Read(entry.Key.Offset, StreamId.SizeBytes).Span).ToString(), FieldsOf(section, entry.Value)],
        _ => [TextOf(section, entry.Value)],
    };

    private static string ScoreOf(StoredEntries section, Place score) =>
        ScoredMembers.Decode(section.Read(score.Offset, sizeof(double)).Span).ToString(CultureInfo.InvariantCulture);

    /// <summary>One line for each field that begins within <see cref="TextMaxBytes"/>.</summary>
    private static string FieldsOf(StoredEntries section, Place fields)
    {
        var shown = section.Between(fields.Offset, Math.Min(fields.End, fields.Offset + TextMaxBytes)).ToList();
        var lines = shown.ConvertAll(pair => $"{TextOf(section, pair.Key)}: {TextOf(section, pair.Value)}");
        if (shown is [.., var last] && last.Value.End < fields.End)
            lines.Add("… (more fields)");
        return string.Join('\n', lines);
    }

    private static string TextOf(StoredEntries section, Place place)
    {
        var text = ByteText.Of(section.Read(place.Offset, Math.Min(place.Length, TextMaxBytes)).Span);
        return place.Length > TextMaxBytes ? string.Create(CultureInfo.InvariantCulture, $"{text}… ({place.Length:N0} bytes)") : text;
    }
}
