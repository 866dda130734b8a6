namespace Checkpoint.Protocol;

/// <summary>The bytes of a <see cref="LimitSet"/>.</summary>
internal static class LimitSetWire
{
    public const int SizeBytes = sizeof(uint) + (3 * sizeof(ulong));

    public static void Limits(this WireWriter to, LimitSet limits)
    {
        to.U32(limits.MaxSections);
        to.U64(limits.MaxSectionSize);
        to.U64(limits.MaxSectionIdSize);
        to.U64(limits.CheckpointSize);
    }

    public static LimitSet Limits(this ref WireReader from) => new(from.U32(), from.U64(), from.U64(), from.U64());
}
