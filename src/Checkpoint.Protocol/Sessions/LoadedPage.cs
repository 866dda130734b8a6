namespace Checkpoint.Protocol;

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
