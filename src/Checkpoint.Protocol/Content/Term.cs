namespace Checkpoint.Protocol;

/// <summary>One leader's time in office. It lasts while <see cref="ActiveNames.Checkpoint"/> has its claim.</summary>
/// <param name="Leadership">The claim's section, from <see cref="ActiveNames.SectionOf"/>.</param>
/// <param name="Fencing">The claim's <see cref="SectionOwner.Fencing"/>.</param>
internal sealed record Term(SectionId Leadership, long Fencing)
{
    /// <summary>Begins the reason of the ACCESS that a write of an ended term gets.</summary>
    public const string RefusalPrefix = "the term has ended:";

    public static Term Read(ref WireReader from) => new(from.Section(), from.I64());

    public void Write(WireWriter to)
    {
        to.Section(Leadership);
        to.I64(Fencing);
    }
}
