using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Turns the bytes of a collection above 64 MiB into changes, each for a transaction of its own. The tree's header and the expiration time
/// come last, so that a part never passes for the whole.
/// </summary>
internal sealed class LargeKey(SectionId id, SectionTag tag, long expirationTime, long size)
{
    private ReadOnlyMemory<byte> _header;
    private long _offset;

    /// <param name="piece">The next bytes. The first piece has at least the header's page.</param>
    public IEnumerable<ContentOp> ChangesOf(ReadOnlyMemory<byte> piece)
    {
        if (_offset == 0)
        {
            _header = piece[..PagedTree.PageBytes];
            _offset = _header.Length;
            piece = piece[_header.Length..];
            yield return new ContentOp.Set(id, new byte[_header.Length], AisTime.End) { Tag = tag };
        }

        while (!piece.IsEmpty)
        {
            var length = Math.Min(piece.Length, ImportSteps.BytesMax);
            yield return new ContentOp.Patch(id, AisTime.End, [new(id, _offset, piece[..length])]);
            _offset += length;
            piece = piece[length..];
        }

        if (_offset == size)
            yield return new ContentOp.Patch(id, expirationTime, [new(id, 0, _header)]);
    }
}
