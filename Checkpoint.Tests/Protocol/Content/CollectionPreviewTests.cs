using System.Text;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Protocol.Content;

public sealed class CollectionPreviewTests
{
    private long _bytesRead;

    public static TheoryData<KeyType> Types => [KeyType.Hash, KeyType.Set, KeyType.SortedSet, KeyType.List, KeyType.Stream];

    [Theory(DisplayName = "The pages of a flat or paged collection have each element once, and an index behind the end gives the last page")]
    [MemberData(nameof(Types))]
    public void Pages(KeyType type)
    {
        foreach (var count in (int[])[1, 45, 1234])
        {
            var value = Filled(type, count, number => $"e{number}").Encode();
            var pages = Enumerable.Range(0, count).Chunk(CollectionPreview.RowsMax).Select(page => Preview(value, page[0])).ToList();
            var rows = pages.SelectMany(page => page.Rows).Select(row => string.Join('|', row));
            var expected = Enumerable.Range(0, count).Select(number => type switch
            {
                KeyType.Hash => $"e{number}|v",
                KeyType.SortedSet => $"e{number}|{number}.5",
                KeyType.Stream => $"1-{number}|f: e{number}",
                _ => $"e{number}",
            });

            Assert.All(pages, page => Assert.Equal((count, false), (page.Length, page.HasMore)));
            if (type is KeyType.Hash or KeyType.Set)
                Assert.Equal(expected.Order(StringComparer.Ordinal), rows.Order(StringComparer.Ordinal));
            else
                Assert.Equal(expected, rows);
            Assert.Equal(pages[^1].Rows, Preview(value, long.MaxValue).Rows);
        }
    }

    [Theory(DisplayName = "Of a huge element only the beginning is read")]
    [MemberData(nameof(Types))]
    public void Huge_elements(KeyType type)
    {
        foreach (var count in (int[])[2, 6])
        {
            var preview = Preview(Filled(type, count, number => $"{number}".PadLeft(200_000, 'x')).Encode(), 0);

            Assert.Equal(count, preview.Rows.Count(row => row.Any(text => text.EndsWith("x… (200,000 bytes)", StringComparison.Ordinal))));
            Assert.InRange(_bytesRead, 1, 20_000);
        }
    }

    [Fact(DisplayName = "A page of a deep tree needs only the nodes on its way")]
    public void Deep_tree()
    {
        var preview = Preview(Filled(KeyType.List, 5000, number => $"{number}".PadRight(900)).Encode(), 3990);

        Assert.Equal(Enumerable.Range(3990, 20).Select(number => $"{number}"), preview.Rows.Select(row => row[0].TrimEnd()));
        Assert.InRange(_bytesRead, 1, 50_000);
    }

    [Fact(DisplayName = "A large flat hash of protocol 5 and a stream entry with many fields are cut, and say so")]
    public void Cut()
    {
        var flat = new WireWriter();
        foreach (var number in Enumerable.Range(0, CollectionPreview.FlatEntriesMax + 1))
            new TreeEntry(BitConverter.GetBytes(number), default).Write(flat);
        var hash = Preview(((byte)KeyType.Hash, flat.Written), 0);
        var stream = (StreamEntries)CollectionValue.Empty(KeyType.Stream);
        stream.Add(new(1, 1), Enumerable.Repeat<byte[]>([0, 255], 10_000));
        var fields = Preview(stream.Encode(), 0).Rows[0][1];

        Assert.Equal((CollectionPreview.FlatEntriesMax, true), (hash.Length, hash.HasMore));
        Assert.EndsWith("\\x00\\xff: \\x00\\xff\n… (more fields)", fields, StringComparison.Ordinal);
        Assert.InRange(_bytesRead, 1, 5000);
    }

    [Theory(DisplayName = "A value that is cut short, or whose import has not finished, is reported as damaged")]
    [InlineData(3)]
    [InlineData(1000)]
    public void Damaged(int count)
    {
        var (stored, data) = Filled(KeyType.List, count, _ => "element").Encode();

        Assert.Throws<WireFormatException>(() => Preview((stored, data[..(data.Length / 2)]), long.MaxValue));
        Assert.Throws<WireFormatException>(() => Preview((stored, new byte[data.Length]), 0));
    }

    private static CollectionValue Filled(KeyType type, int count, Func<int, string> textOf)
    {
        var collection = CollectionValue.Empty(type);
        for (var number = 0; number < count; number++)
        {
            var text = Encoding.UTF8.GetBytes(textOf(number));
            if (collection is FieldMap map)
                map.Put(text, type == KeyType.Hash ? "v"u8.ToArray() : []);
            else if (collection is ScoredMembers sorted)
                sorted.Put(text, number + 0.5);
            else if (collection is StreamEntries stream)
                stream.Add(new(1, (ulong)number), ["f"u8.ToArray(), text]);
            else
                ((ElementList)collection).Insert(number, text);
        }

        return collection;
    }

    private CollectionPreview Preview((byte Stored, ReadOnlyMemory<byte> Data) value, long first)
    {
        _bytesRead = 0;
        return CollectionPreview.Of(value.Stored, value.Data.Length, Read, first);

        ReadOnlyMemory<byte> Read(long offset, int length)
        {
            _bytesRead += length;
            return value.Data.Slice((int)offset, length);
        }
    }
}
