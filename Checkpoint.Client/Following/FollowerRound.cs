namespace Checkpoint.Client.Following;

/// <param name="Sequence">Of a change of the section.</param>
/// <param name="Size">About its bytes.</param>
internal readonly record struct SectionVersion(long Sequence, long Size);

/// <summary>The work of one round of a <see cref="FollowerState"/>.</summary>
/// <param name="since">When the first of its changes was told.</param>
internal sealed class FollowerRound(long since)
{
    public long Since => since;

    /// <summary>It begins with a listing of all sections, which then decides what is wanted.</summary>
    public bool Lists { get; set; }

    /// <summary>The sections that its listing has named so far.</summary>
    public HashSet<SectionId> Listed => field ??= [];

    /// <summary>The sections to read.</summary>
    public Dictionary<SectionId, SectionVersion> Wanted { get; } = [];

    /// <summary>The follower has every update up to here when the round ends.</summary>
    public long Position { get; set; }
}
