namespace Checkpoint.Protocol;

/// <summary>What a lookup or a scan tells of a section besides its content.</summary>
/// <param name="Sequence">Of its last change, or <see cref="SectionCondition.Absent"/>.</param>
/// <param name="ExpirationTime">Nanoseconds since 1970 UTC; <see cref="AisTime.End"/> is never.</param>
public readonly record struct SectionFacts(long Sequence, long ExpirationTime, long Size, SectionTag Tag)
{
    /// <summary>Of the encoded form.</summary>
    public const int SizeBytes = (3 * sizeof(long)) + SectionTag.SizeBytes;

    /// <summary>Of a section that does not exist.</summary>
    public static readonly SectionFacts Absent = new(SectionCondition.Absent, 0, 0, default);

    /// <exception cref="WireFormatException">The bytes are too few.</exception>
    public static SectionFacts Read(ref WireReader from) => new(from.I64(), from.I64(), from.I64(), SectionTag.Read(ref from));

    /// <summary>Writes <see cref="SizeBytes"/> bytes.</summary>
    public void Write(WireWriter to)
    {
        to.I64(Sequence);
        to.I64(ExpirationTime);
        to.I64(Size);
        Tag.Write(to);
    }
}

/// <summary>A section as a lookup found it.</summary>
/// <param name="Data">As many of its first bytes as were asked for.</param>
public readonly record struct FoundSection(SectionFacts Facts, ReadOnlyMemory<byte> Data)
{
    /// <summary>Decodes the answer to a lookup: one buffer with the facts of all sections, then one with the data of each.</summary>
    public static FoundSection[] AllOf(IReadOnlyList<ReadOnlyMemory<byte>> buffers)
    {
        var facts = new WireReader(buffers[0]);
        var sections = new FoundSection[buffers.Count - 1];
        for (var index = 0; index < sections.Length; index++)
            sections[index] = new(SectionFacts.Read(ref facts), buffers[index + 1]);
        return sections;
    }
}

/// <summary>One step of a scan.</summary>
/// <param name="Next">The cursor of the next step; 0 at the end.</param>
public sealed record ScanPage(uint Next, IReadOnlyList<(SectionId Id, SectionFacts Facts)> Sections)
{
    /// <exception cref="WireFormatException">The bytes are malformed.</exception>
    public static ScanPage Read(ReadOnlyMemory<byte> bytes)
    {
        var from = new WireReader(bytes);
        var next = from.U32();
        List<(SectionId, SectionFacts)> sections = [];
        while (from.Remaining > 0)
            sections.Add((from.Section(), SectionFacts.Read(ref from)));
        return new(next, sections);
    }
}

/// <summary>A section of a <see cref="LoadedPage"/>.</summary>
/// <param name="LastUpdate">Nanoseconds since 1970 UTC; 0 without data.</param>
/// <param name="Data">A slice of the page; null if the page does not have it.</param>
internal readonly record struct LoadedSection(SectionId Id, SectionFacts Facts, long LastUpdate, ReadOnlyMemory<byte>? Data);

/// <summary>As <see cref="ScanPage"/>, with the data of some sections. Malformed bytes throw <see cref="WireFormatException"/>.</summary>
internal sealed class LoadedPage(ReadOnlyMemory<byte> bytes)
{
    /// <summary>The cursor of the next step; 0 at the end.</summary>
    public uint Next { get; } = new WireReader(bytes).U32();

    public IEnumerable<LoadedSection> Sections()
    {
        var from = new WireReader(bytes[sizeof(uint)..]);
        while (from.Remaining > 0)
        {
            var id = from.Section();
            var facts = SectionFacts.Read(ref from);
            yield return from.Bool() ? new(id, facts, from.I64(), from.Bytes()) : new(id, facts, 0, null);
        }
    }
}
