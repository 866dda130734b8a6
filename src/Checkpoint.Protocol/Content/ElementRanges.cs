namespace Checkpoint.Protocol;

/// <summary>
/// What the numbers in elements mean. A C program gives any SaOffsetT and SaSizeT, 64 bits each without a sign.
/// </summary>
public static class ElementRanges
{
    extension(WriteElement element)
    {
        /// <summary>The bytes that it writes.</summary>
        public ByteRange Range => ByteRange.Of(element.Offset, element.Data.Length);
    }

    extension(ReadElement element)
    {
        /// <summary>The bytes that it reads, unless <see cref="ReadElement.IsWhole"/>.</summary>
        public ByteRange Range => ByteRange.Of(element.Offset, element.Size);
    }
}
