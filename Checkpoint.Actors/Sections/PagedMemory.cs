using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>The answer to a long read, in pages: as one array it would go to the large object heap.</summary>
internal sealed class PagedMemory(byte[][] pages, int length) : ScatteredMemory(length)
{
    /// <summary>A shorter answer is one array.</summary>
    public const int BytesMin = 64 * 1024;

    protected override IEnumerable<ReadOnlyMemory<byte>> Parts(int start, int bytes)
    {
        while (bytes > 0)
        {
            var (page, within, length) = SectionPages.FirstOf(start, bytes);
            yield return pages[page].AsMemory(within, length);
            (start, bytes) = (start + length, bytes - length);
        }
    }
}
