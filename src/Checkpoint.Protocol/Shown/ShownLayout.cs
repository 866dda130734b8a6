namespace Checkpoint.Protocol;

/// <summary>
/// Where what lies in the memory in which a host shows sections to the programs of its machine (docs/WIRE.md, "Shown sections"). libSaCkpt has the same
/// numbers in shown.c.
/// </summary>
public static class ShownLayout
{
    /// <summary>"CKPTSHW" and the version of this layout.</summary>
    public const ulong Magic = 0x31_57_48_53_54_50_4B_43;

    public const int MagicAt = 0;

    /// <summary>u32: how many slots there are.</summary>
    public const int SlotsAt = 8;

    /// <summary>u64: what was shown in an earlier epoch counts no more.</summary>
    public const int EpochAt = 16;

    /// <summary>u64: the first eight bytes of the host's mutex while the host lives.</summary>
    public const int AliveAt = 40;

    /// <summary>i64: until then, in nanoseconds of CLOCK_BOOTTIME, the host may answer reads by itself.</summary>
    public const int BootUntilAt = 48;

    /// <summary>i64: CLOCK_BOOTTIME when the memory was last given to a client. One whose clock is behind is in another time namespace.</summary>
    public const int BootGivenAt = 56;

    /// <summary>A robust pthread mutex that the host holds; the kernel marks it when the host dies, before it closes any of the host's connections.</summary>
    public const int MutexAt = 64;

    public const int MutexBytes = 64;

    /// <summary>u32 each, by an incarnation's hash: what was shown of it with an earlier stamp counts no more.</summary>
    public const int StampsAt = 4096;

    public const int Stamps = 1024;

    public const int FirstSlotAt = 8192;

    /// <summary>Whole pages, so that small sections touch one each.</summary>
    public const int SlotBytes = 5 * 4096;

    /// <summary>A section is in one of so many slots that follow each other.</summary>
    public const int Ways = 4;

    /// <summary>u32, bytes of the section; above <see cref="DataMaxBytes"/> the bytes themselves are not there. Before it is a u32 that is odd while the slot is written to, and another one after each time.</summary>
    public const int SizeAt = 4;

    public const int SlotEpochAt = 8;

    public const int SlotStampAt = 16;

    /// <summary>u32, bytes of the section's id; <see cref="Hidden"/> where nothing is shown.</summary>
    public const int IdLengthAt = 20;

    public const uint Hidden = uint.MaxValue;

    public const int IncarnationAt = 24;

    /// <summary>u64, bytes: a read of a range that ends behind it is the host's to answer (max-section-size).</summary>
    public const int RangeMaxAt = 40;

    /// <summary>i64, nanoseconds since 1970 UTC.</summary>
    public const int ExpirationAt = 48;

    /// <summary>i64, nanoseconds since 1970 UTC.</summary>
    public const int LastUpdateAt = 56;

    public const int IdAt = 64;

    public const int IdMaxBytes = DataAt - IdAt;

    public const int DataAt = 128;

    /// <summary>Of larger sections only what describes them is shown: a call costs little beside their copy.</summary>
    public const int DataMaxBytes = SlotBytes - DataAt;

    public static long BytesFor(int slots) => FirstSlotAt + ((long)slots * SlotBytes);

    public static long SlotAt(int slot) => FirstSlotAt + ((long)slot * SlotBytes);

    /// <summary>The first of the slots in which a section can be.</summary>
    public static int FirstSlotOf(ulong hash, int slots) => (int)(hash % (uint)(slots / Ways)) * Ways;

    public static int StampOf(ulong incarnationHash) => (int)(incarnationHash % Stamps);

    /// <summary>FNV-1a of the incarnation's 16 bytes; <see cref="Hash"/> goes on with the section's id.</summary>
    public static ulong HashOf(IncarnationId incarnation)
    {
        Span<byte> bytes = stackalloc byte[16];
        incarnation.Value.TryWriteBytes(bytes);
        return Hash(14695981039346656037, bytes);
    }

    public static ulong Hash(ulong hash, ReadOnlySpan<byte> bytes)
    {
        foreach (var one in bytes)
            hash = (hash ^ one) * 1099511628211;
        return hash;
    }
}
