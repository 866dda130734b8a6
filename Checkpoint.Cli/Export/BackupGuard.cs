using Checkpoint.Cli.Files;
using Contents = System.Collections.Generic.Dictionary<Checkpoint.CheckpointName, System.Collections.Generic.Dictionary<Checkpoint.SectionId, bool>>;

namespace Checkpoint.Cli.Export;

/// <summary>
/// Decides whether a new export may replace an old one. It may not when it lacks a checkpoint of the old one. Nor may it lack sections of a checkpoint that has corrupted
/// ones, or that was created after the old file was written: programs create their checkpoints anew after a restart of all hosts. Other sections were deleted on purpose.
/// </summary>
internal static class BackupGuard
{
    private const int NamesShownMax = 10;

    /// <param name="exported">The checkpoints of the new export.</param>
    /// <param name="now">Nanoseconds since 1970 UTC. Sections that have expired by then are no loss.</param>
    /// <returns>Why the old export must stay, or null. A file that is damaged or no export need not.</returns>
    /// <exception cref="IOException">The new export cannot be read.</exception>
    public static string? Objection(string oldPath, string newPath, IReadOnlyList<ExportedCheckpoint> exported, long now)
    {
        var written = AisTime.FromUtc(File.GetLastWriteTimeUtc(oldPath));
        var suspects = exported.Where(checkpoint => checkpoint.Created >= written || checkpoint.Corrupted > 0).Select(checkpoint => checkpoint.Name).ToHashSet();
        Contents before;
        try
        {
            using var old = FileCalls.Open(oldPath, FileAccess.Read);
            if (ExportReader.IsOfLaterRelease(old))
                return "it was written by a later release, and cannot be compared with the new export";
            before = Read(old, suspects, now);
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
        var lost = Losses(before, Read(file, suspects, now)).Order(StringComparer.Ordinal).ToList();
        var more = lost.Count > NamesShownMax ? $" and {lost.Count - NamesShownMax} more" : "";
        return lost.Count == 0 ? null : $"it has what the new export lacks: {string.Join(", ", lost.Take(NamesShownMax))}{more}";
    }

    private static IEnumerable<string> Losses(Contents before, Contents after)
    {
        foreach (var (name, sections) in before)
        {
            if (!after.TryGetValue(name, out var present))
                yield return name.ToString();
            else if (sections.Count(section => !present.TryGetValue(section.Key, out var hasData) || (section.Value && !hasData)) is > 0 and var count)
                yield return $"{name} ({count} sections)";
        }
    }

    /// <returns>Every checkpoint; for the suspects also each unexpired section, and whether it has data.</returns>
    private static Contents Read(Stream file, HashSet<CheckpointName> suspects, long now)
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
                    sections = suspects.Contains(name) ? contents[name] : null;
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
