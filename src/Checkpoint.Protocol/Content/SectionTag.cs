namespace Checkpoint.Protocol;

/// <summary>A section's type and fencing number. Only a transaction gives it one; the default value means none.</summary>
/// <param name="Type">0 for plain bytes. Hosts do not interpret it, and a write without a tag resets it to 0.</param>
/// <param name="Fencing">Positive in a stored section. A change may also give <see cref="Kept"/> or <see cref="New"/>.</param>
public readonly record struct SectionTag(byte Type, long Fencing)
{
    /// <summary>An unexpired section keeps its number if it has one; otherwise as <see cref="New"/>.</summary>
    public const long Kept = -1;

    /// <summary>The section gets a number above all that the checkpoint has had.</summary>
    public const long New = -2;

    /// <summary>Numbers stay exact in a double.</summary>
    public const long FencingMax = 1L << 53;

    /// <summary>Of the encoded form.</summary>
    public const int SizeBytes = sizeof(byte) + sizeof(long);

    /// <summary>Whether this is the default value.</summary>
    public bool IsNone => Fencing == 0;

    /// <exception cref="WireFormatException">The bytes are too few.</exception>
    public static SectionTag Read(ref WireReader from) => new(from.U8(), from.I64());

    /// <summary>Writes <see cref="SizeBytes"/> bytes.</summary>
    public void Write(WireWriter to)
    {
        to.U8(Type);
        to.I64(Fencing);
    }
}
