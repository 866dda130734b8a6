namespace Checkpoint.Trials.Promises;

/// <summary>Those that need one observation only. Each returns what is wrong with it, or null.</summary>
public static class Judges
{
    private const int BytesShown = 24;

    /// <summary>The judges allow for clocks that are shifted by this much.</summary>
    public static readonly TimeSpan ClockShiftMax = TimeSpan.FromSeconds(5);

    /// <summary>A retention that began on a host that has died may be off by what two clocks differ (docs/FAILURES.md).</summary>
    private static readonly TimeSpan RetentionSlack = 2 * ClockShiftMax;

    /// <summary>Several times <c>reattach-grace</c>, which begins anew whenever a starved machine costs a host its place.</summary>
    private static readonly TimeSpan RetentionPatience = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan ServedPatience = TimeSpan.FromSeconds(30);

    /// <summary>L1, of a call that was not served.</summary>
    /// <param name="calm">For how long the client has asked since all hosts serve again.</param>
    public static string? Refused(string client, AisStatus status, TimeSpan calm) =>
        calm > ServedPatience ? $"{client} is not served {calm.TotalSeconds:0} s after the fault: {status}" : null;

    /// <summary>S9. Whether it was closed does not matter: a program that has lost its connection is no opener until it is attached again.</summary>
    /// <param name="unused">From the start of the last call that had it open until it was known to be gone.</param>
    public static string? Gone(string name, TimeSpan retention, TimeSpan unused) =>
        unused < retention - RetentionSlack ? $"{name} is gone {unused.TotalSeconds:0.0} s after it was open, with a retention of {retention.TotalSeconds:0} s" : null;

    /// <summary>S9.</summary>
    /// <param name="calm">Since the last fault, which came after the last close.</param>
    public static string? StillThere(string name, TimeSpan retention, TimeSpan calm) =>
        calm > retention + RetentionPatience ? $"{name} is there {calm.TotalSeconds:0} s after the last close and fault, with a retention of {retention.TotalSeconds:0} s" : null;

    /// <summary>S12 and S18. Null is a section that is not there.</summary>
    public static string? Copy(string section, byte[]? original, byte[]? copy) =>
        (original is null ? copy is null : copy is not null && original.SequenceEqual(copy)) ? null : $"{section} is {Text(original)}, and the copy {Text(copy)}";

    /// <summary>S13, of an iteration that came to its end.</summary>
    /// <param name="steady">The sections that were there all the while.</param>
    public static string? Iteration(IEnumerable<string> steady, IEnumerable<string> returned)
    {
        var times = returned.CountBy(section => section).ToDictionary();
        return steady.FirstOrDefault(section => times.GetValueOrDefault(section) != 1) is { } wrong
            ? $"an iteration returned section {wrong} {times.GetValueOrDefault(wrong)} times"
            : null;
    }

    /// <summary>S15.</summary>
    public static string? Openers(int handles, int counted) => counted == handles ? null : $"{counted} openers are counted, and {handles} handles are open";

    /// <summary>S17.</summary>
    /// <param name="steady">How many sections were there all the while.</param>
    /// <param name="creates">The answers to creates of different sections, none of which anybody has tried to delete.</param>
    /// <param name="counted">By the status afterwards; null when there was no answer.</param>
    public static string? Limit(int maxSections, int steady, IEnumerable<AisStatus> creates, int? counted)
    {
        var sections = Math.Max(steady + creates.Count(status => status == AisStatus.Ok), counted ?? 0);
        return sections > maxSections ? $"there are {sections} sections, and maxSections is {maxSections}" : null;
    }

    /// <summary>S18.</summary>
    public static string? Same(IReadOnlyList<HostCopy> copies) => copies.SelectMany(copy => Differences(copies[0], copy)).FirstOrDefault();

    private static IEnumerable<string> Differences(HostCopy first, HostCopy copy)
    {
        foreach (var section in first.Sections.Keys.Union(copy.Sections.Keys))
            if (Copy(section, first.Sections.GetValueOrDefault(section), copy.Sections.GetValueOrDefault(section)) is { } difference)
                yield return $"at {first.Host} {difference} at {copy.Host}";
        var (sections, bytes) = (copy.Sections.Count, copy.Sections.Values.Sum(data => (long)data.Length));
        foreach (var count in copy.Counts.Where(count => count != (sections, bytes)))
            yield return $"{copy.Host} counts {count.Sections} sections of {count.Bytes} bytes, and {sections} of {bytes} are read there";
    }

    private static string Text(byte[]? data) => data is null ? "not there" : $"{data.Length} bytes, {Convert.ToHexStringLower(data.AsSpan(0, Math.Min(data.Length, BytesShown)))}";
}
