using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Content;

/// <summary>A long range of a section as of one moment. It is copied out of the table page by page, while updates go on.</summary>
internal sealed class FrozenRange : IDisposable
{
    private readonly long _offset;
    private readonly int _length;
    private readonly WriteElement[] _pending;
    private readonly byte[][] _copies;
    private FrozenBytes[] _pages;
    private int _copied;

    /// <param name="section">The default value if uncommitted changes have replaced the section.</param>
    /// <param name="pending">Uncommitted writes to apply on top, oldest first.</param>
    public FrozenRange(Section section, long offset, int length, WriteElement[] pending)
    {
        (_offset, _length, _pending) = (offset, length, pending);

        // These writes may be applied before the copy ends, so their memory must not be reused.
        foreach (var write in pending)
            ReusedBuffer.Of(write.Data)?.TryHold();
        _copies = new byte[length < PagedMemory.BytesMin ? 1 : SectionPages.CountOf(length)][];
        _pages = new FrozenBytes[((offset + length - 1) / ContentLimits.PageSizeBytes) - FirstPage + 1];
        for (var index = 0; section.Exists && index < _pages.Length; index++)
            _pages[index] = section.Freeze(FirstPage + index);
    }

    public bool IsCopied => _copied == _copies.Length;

    /// <summary>Valid once <see cref="IsCopied"/> is true.</summary>
    public ReadOnlyMemory<byte> Bytes => _copies is [var only] ? only : new PagedMemory(_copies, _length).Memory;

    private int FirstPage => (int)(_offset / ContentLimits.PageSizeBytes);

    /// <returns>The number of bytes copied.</returns>
    public int CopyNext()
    {
        var done = _copied * ContentLimits.PageSizeBytes;
        var copy = _copies[_copied++] = GC.AllocateUninitializedArray<byte>(_copies.Length == 1 ? _length : Math.Min(_length - done, ContentLimits.PageSizeBytes));
        for (var filled = 0; filled < copy.Length;)
        {
            var (page, start, length) = SectionPages.FirstOf(_offset + done + filled, copy.Length - filled);
            SectionPages.Copy(_pages[page - FirstPage].Span, start, copy.AsSpan(filled, length));
            filled += length;
        }

        SectionPages.Cover(copy, _offset + done, _pending);
        if (IsCopied)
            Dispose();
        return copy.Length;
    }

    public void Dispose()
    {
        foreach (var page in _pages)
            page.Release();
        _pages = [];
    }
}
