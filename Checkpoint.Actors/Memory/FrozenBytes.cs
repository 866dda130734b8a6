namespace Checkpoint.Actors.Memory;

/// <summary>Bytes in a block that no update will change. The owner must release them once. The default value is empty.</summary>
internal readonly struct FrozenBytes(ContentBlock? block, int offset, int length)
{
    public ReadOnlySpan<byte> Span => block is null ? default : block.Span.Slice(offset, length);

    public void Release() => block?.Release();
}
