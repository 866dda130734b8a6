namespace Checkpoint.Actors.Storage;

/// <summary>Bytes in a block that no update changes. Whoever got them releases them once. The default value has none.</summary>
internal readonly struct FrozenBytes(ContentBlock? block, int offset, int length)
{
    public ReadOnlySpan<byte> Span => block is null ? default : block.Span.Slice(offset, length);

    public void Release() => block?.Release();
}
