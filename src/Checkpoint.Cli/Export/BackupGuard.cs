using System.Globalization;
using Checkpoint.Cli.Files;
using Contents = System.Collections.Generic.Dictionary<Checkpoint.CheckpointName, System.Collections.Generic.Dictionary<Checkpoint.SectionId, bool>>;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Decides whether a new export may replace an old one. The new export may lack a checkpoint only if that was deleted on purpose. This is
/// assumed if the hosts no longer have it and have kept their content since the old file was written: they report no later loss, and still
/// have a checkpoint from before that time. Sections are compared for two kinds of checkpoint: those with corrupted sections, and, if
/// content may have been lost, those created after the old file. Programs recreate their checkpoints empty after a restart of all hosts.
/// </summary>
internal static class BackupGuard
{
    private const int NamesShownMax = 10;

    /// <param name="report">The report of the new export.</param>
    /// <param name="now">Nanoseconds since 1970 UTC. Sections that have expired by then are no loss.</param>
    /// <returns>
    /// Why the old export must be kept; null if it may be replaced. A file that is damaged or is not an export may always be replaced.
    /// </returns>
    /// <exception cref="IOException">The new export cannot be read.</exception>
    public static string? WhyKeepOld(string oldPath, string newPath, ExportReport report, long now)
    {
        var written = WrittenAt(oldPath);
        var hasKeptContent = !(report.LastLoss?.FoundAt >= written)
            && report.Checkpoints.Exists(checkpoint => checkpoint.Created < written);
        var comparedBySection = report.Checkpoints
            .Where(checkpoint => (!hasKeptContent && checkpoint.Created >= written) || checkpoint.Corrupted > 0)
            .Select(checkpoint => checkpoint.Name).ToHashSet();
        Contents before;
        try
        {
            using var old = FileCalls.Open(oldPath, FileAccess.Read);
            if (ExportReader.IsOfLaterRelease(old))
                return "it was written by a later release, and cannot be compared with the new export";
            before = Read(old, comparedBySection, now);
        }
        catch (WireFormatException)
        {
            return null;
        }
        catch (IOException fault)
        {
            return $"it cannot be read, to compare it with the new export: {fault.Message}";
        }

        using var file = FileCalls.Open(newPath, FileAccess.Read);
        var lost = Losses(before, Read(file, comparedBySection, now), name => hasKeptContent && !report.Existing.Contains(name))
            .Order(StringComparer.Ordinal).ToList();
        var more = lost.Count > NamesShownMax ? $" and {lost.Count - NamesShownMax} more" : "";
        return lost.Count == 0 ? null : $"it has what the new export lacks: {string.Join(", ", lost.Take(NamesShownMax))}{more}";
    }

    /// <summary>
    /// Keeps the last export before a loss under a second name. After a loss, programs may have written their initial state under the same
    /// ids, which cannot be told from a restored backup.
    /// </summary>
    /// <returns>That name; null when there was no loss since the old file was written.</returns>
    /// <exception cref="IOException">The name cannot be made.</exception>
    public static string? KeepIfBeforeLoss(string oldPath, SessionProtocol.Loss? loss)
    {
        if (loss is null || loss.FoundAt < WrittenAt(oldPath))
            return null;
        var name = string.Create(CultureInfo.InvariantCulture, $"{oldPath}.before-{AisTime.ToUtc(loss.FoundAt):yyyyMMdd'T'HHmmss'Z'}");
        if (!File.Exists(name))
            File.CreateHardLink(name, oldPath);
        return name;
    }

    private static long WrittenAt(string path) => AisTime.FromUtc(File.GetLastWriteTimeUtc(path));

    private static IEnumerable<string> Losses(Contents before, Contents after, Func<CheckpointName, bool> isDeleted)
    {
        foreach (var (name, sections) in before.Where(checkpoint => !isDeleted(checkpoint.Key)))
        {
            if (!after.TryGetValue(name, out var present))
                yield return name.ToString();
            else if (sections.Count(section => !present.TryGetValue(section.Key, out var hasData) || (section.Value && !hasData)) is > 0 and var count)
                yield return $"{name} ({count} sections)";
        }
    }

    /// <returns>Every checkpoint; for those that are compared by section also each unexpired section, and whether it has data.</returns>
    private static Contents Read(Stream file, HashSet<CheckpointName> comparedBySection, long now)
    {
        using var reader = new ExportReader(file);
        Contents contents = [];
        Dictionary<SectionId, bool>? sections = null;
        foreach (var record in reader.Records())
        {
            switch (record)
            {
                case ExportRecord.Checkpoint { Name: var name }:
                    contents[name] = [];
                    sections = comparedBySection.Contains(name) ? contents[name] : null;
                    break;
                case ExportRecord.Section section when section.ExpirationTime > now:
                    sections?[section.Id] = !section.Data.IsEmpty;
                    break;
                case ExportRecord.Changed changed:
                    foreach (var id in changed.Ids)
                        sections?.Remove(id);
                    break;
            }
        }

        return contents;
    }
}
