using System.Text.RegularExpressions;

namespace Checkpoint.Protocol;

/// <summary>
/// Hosts of 0.10 send no <see cref="RefusalCause"/>, and no host sends one to another at protocol 11. The decoders then take it from the
/// sentence. Clients of 0.10 read the same words, so the hosts keep them.
/// </summary>
internal static partial class RefusalSentences
{
    /// <summary>A checkpoint's name or a section's id can have any words, so the rules for sentences with one come first.</summary>
    public static RefusalCause CauseOf(AisStatus status, string? reason) => status switch
    {
        _ when reason is null => RefusalCause.None,
        AisStatus.NotExist when reason.EndsWith("has no active replica", StringComparison.Ordinal) => RefusalCause.NoActiveReplica,
        AisStatus.BadHandle when reason.EndsWith("was unlinked, and this handle follows its name", StringComparison.Ordinal) =>
            RefusalCause.Unlinked,
        _ when reason.StartsWith("section ", StringComparison.Ordinal) => RefusalCause.NamesSection,
        AisStatus.Access when reason.StartsWith("the term has ended:", StringComparison.Ordinal) => RefusalCause.TermEnded,
        AisStatus.BadOperation when reason.StartsWith("the journal cannot record a view", StringComparison.Ordinal) => RefusalCause.NoView,
        AisStatus.NoResources when reason.StartsWith("the store of ", StringComparison.Ordinal) => RefusalCause.StoreFailing,
        AisStatus.NoResources or AisStatus.NoMemory when FullMemory().IsMatch(reason) => RefusalCause.MemoryFull,
        _ => RefusalCause.None,
    };

    [GeneratedRegex(@"is out of memory|is at its memory limit|holds \d+ bytes and its limit|takes \d+ more bytes")]
    private static partial Regex FullMemory();
}
