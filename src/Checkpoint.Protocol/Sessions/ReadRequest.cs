namespace Checkpoint.Protocol;

/// <summary>
/// A <see cref="SessionProtocol.Read"/> decoded inside its frame, without allocation. An instance is reused; its elements are valid as long as the
/// message's memory. Not thread-safe.
/// </summary>
public sealed class ReadRequest
{
    /// <summary>Longer vectors are left to <see cref="SessionCodec.Read"/>.</summary>
    public const int ElementsMax = 64;

    private readonly Element[] _elements = new Element[ElementsMax];
    private int _count;

    public ulong Id { get; private set; }

    /// <summary>As in <see cref="SessionProtocol.Request"/>.</summary>
    public long Budget { get; private set; }

    public ulong Handle { get; private set; }

    public ReadOnlySpan<Element> Elements => _elements.AsSpan(0, _count);

    /// <returns>False when it is another message, or a vector above <see cref="ElementsMax"/>; nothing is known of it then.</returns>
    /// <exception cref="WireFormatException">A Read, but not exactly one: as <see cref="SessionCodec.Read"/> says.</exception>
    public bool TryDecode(ReadOnlyMemory<byte> message)
    {
        _count = 0;
        var from = new WireReader(message);
        if (from.U8() != SessionCodec.RequestTag)
            return false;
        (Id, Budget) = (from.U64(), from.I64());
        var command = from.U8();
        if (command is not (CommandCodec.ReadTag or CommandCodec.ReadSectionTag))
            return false;
        Handle = from.U64();
        if (command == CommandCodec.ReadSectionTag)
        {
            var id = from.Raw(from.U16());
            var size = from.Remaining > 0 ? from.I64() : ReadElement.Whole;
            from.End();
            _elements[0] = new(id, 0, size) { HasHead = true };
            _count = 1;
            return true;
        }

        var count = from.Count(ReadCodec.ElementSizeMinBytes);
        if (count > ElementsMax)
            return false;
        for (var index = 0; index < count; index++)
            _elements[index] = new(from.Raw(from.U16()), from.I64(), from.I64());
        from.End();
        _count = count;
        return true;
    }

    /// <summary>One <see cref="ReadElement"/>.</summary>
    public readonly record struct Element(ReadOnlyMemory<byte> Id, long Offset, long Size)
    {
        /// <summary>The answer has a <see cref="SectionHead"/> as a buffer of its own, before the bytes.</summary>
        public bool HasHead { get; init; }

        public ByteRange Range => ByteRange.Of(Offset, Size);
    }
}
