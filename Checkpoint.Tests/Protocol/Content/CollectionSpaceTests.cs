using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Protocol;

/// <summary>How many pages a queue takes. It is stored after each change, and never rebuilt.</summary>
public sealed class CollectionSpaceTests : IDisposable
{
    private readonly MemoryStream _section = new();
    private byte _stored = (byte)KeyType.List;

    public void Dispose() => _section.Dispose();

    [Theory(DisplayName = "A job of 300 bytes takes at most 350 at either end of a list")]
    [InlineData(true)]
    [InlineData(false)]
    public void Short_jobs(bool atFront)
    {
        for (var job = 0; job < 1000; job++)
            Change<ElementList>(list => list.Insert(atFront ? 0 : list.Count, new byte[300]));

        Assert.InRange(_section.Length / 1000, 300, 350);
        Assert.Equal((byte)TreeVersion.First, _section.GetBuffer()[0]);
    }

    [Theory(DisplayName = "Long entries waste at most a quarter of a list or a stream")]
    [InlineData(1030)]
    [InlineData(1400)]
    [InlineData(2100)]
    [InlineData(4100)]
    [InlineData(8200)]
    [InlineData(16_400)]
    [InlineData(33_000)]
    [InlineData(66_000)]
    [Trait("Category", "Long")]
    public void Long_jobs(int bytes)
    {
        const int Jobs = 300;
        for (var job = 0; job < Jobs; job++)
            Change<ElementList>(list => list.Insert(0, new byte[bytes]));
        Open().Verify();
        Assert.InRange(_section.Length / Jobs, bytes, bytes * 4 / 3);

        _stored = (byte)KeyType.Stream;
        _section.SetLength(0);
        for (var job = 0; job < Jobs; job++)
            Change<StreamEntries>(stream => stream.Add(stream.LastId.Next, [[1], new byte[bytes]]));
        Open().Verify();
        Assert.InRange(_section.Length / Jobs, bytes, bytes * 4 / 3);
    }

    [Fact(DisplayName = "A backlog that rises and falls ten times does not grow, and no removal needs a page")]
    public void Rises_and_falls()
    {
        int[] sizes = [4000, 11_000, 2100, 2100, 2100];
        List<long> lengths = [];
        for (var round = 0; round < 10; round++)
        {
            for (var step = 0; step < 20; step++)
                Change<ElementList>(list => Push(list, Enumerable.Range(0, 100).Select(index => sizes[index % sizes.Length])));
            lengths.Add(_section.Length);
            RemoveFirst(Open().Count - 10);

            Assert.Equal(lengths[^1], _section.Length);
            Open().Verify();
        }

        Assert.Equal(lengths[2], lengths[^1]);
        Assert.InRange(lengths[^1], lengths[0], lengths[0] * 1.02);
    }

    [Fact(DisplayName = "A list whose free pages overflow the header gets the second version")]
    public void Overflow()
    {
        Change<ElementList>(list => Push(list, Enumerable.Repeat(4000, 700)));
        RemoveFirst(500);
        Assert.Equal((byte)TreeVersion.First, _section.GetBuffer()[0]);

        RemoveFirst(100);

        Open().Verify();
        Assert.Equal((byte)TreeVersion.Second, _section.GetBuffer()[0]);
        Assert.InRange(PagedTree.UsedBytesOf(_section.GetBuffer()) / PagedTree.PageBytes, 102, 104);
    }

    [Fact(DisplayName = "A rebuild fills its leaves, and its pieces are the same bytes however they are cut")]
    public void Rebuilt()
    {
        var list = (ElementList)CollectionValue.Empty(KeyType.List);
        for (var job = 0; job < 14 * 64; job++)
            list.Insert(job / 2, Enumerable.Repeat((byte)job, 300).ToArray());

        var whole = list.Encode().Data;

        Assert.InRange(whole.Length / list.Count, 300, 350);
        Assert.True(whole.Span.SequenceEqual([.. list.ToImage().Pieces(1000).SelectMany(piece => piece)]));
    }

    private static void Push(ElementList list, IEnumerable<int> sizes)
    {
        foreach (var size in sizes)
            list.Insert(list.Count, new byte[size]);
    }

    /// <summary>A longer step would give the tree the third version.</summary>
    private void RemoveFirst(int count)
    {
        foreach (var step in Enumerable.Range(0, count).Chunk(10))
            Change<ElementList>(list => list.RemoveRange(0, step.Length));
    }

    private CollectionValue Open() => CollectionValue.Open(_stored, _section.GetBuffer().AsMemory(0, (int)_section.Length));

    private void Change<T>(Action<T> change)
        where T : CollectionValue
    {
        var collection = (T)Open();
        change(collection);
        if (!collection.CanPatch)
        {
            (_stored, var whole) = collection.Encode();
            _section.SetLength(0);
            _section.Write(whole.Span);
            return;
        }

        foreach (var (offset, data) in collection.ToPatch())
        {
            _section.Position = offset;
            _section.Write(data.Span);
        }
    }
}
