using System.Globalization;
using Checkpoint.Actors.Mirror;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Mirror;

/// <summary>The files in a mirror's directory, beside its store (docs/WIRE.md, "The mirror").</summary>
/// <param name="clock">Its timestamps are nanoseconds.</param>
internal sealed class MirrorFiles(string directory, TimeProvider clock, Action<string> warn) : IMirrorFiles
{
    private const long RoundFormat = 1;

    private static readonly TimeSpan ExportKeepTime = TimeSpan.FromDays(7);

    /// <summary>An empty file marks each stage, because a full disk must not prevent a promotion.</summary>
    public Promotion Promotion { get; private set; } = ((Promotion[])[Promotion.Done, Promotion.Begun])
        .FirstOrDefault(stage => File.Exists(MarkerOf(directory, stage)));

    /// <summary>In nanoseconds since 1970 UTC; 0 if no promotion has begun.</summary>
    public long PromotedAt =>
        Promotion == Promotion.None ? 0 : AisTime.FromTimeSpan(File.GetLastWriteTimeUtc(MarkerOf(directory, Promotion.Begun)) - DateTime.UnixEpoch);

    public List<string> KeptExports =>
        Directory.Exists(directory) ? [.. Directory.GetFiles(directory, "kept-*.export").Order(StringComparer.Ordinal)] : [];

    private string RoundFile => Path.Combine(directory, "round");

    /// <summary>The monotonic clock plus this is the wall clock, which alone outlives a restart.</summary>
    private long WallOffset => AisTime.Now(clock) - clock.GetTimestamp();

    /// <param name="wallOffset">As <see cref="WallOffset"/>.</param>
    /// <returns>Null if the text is no record of a round.</returns>
    public static SavedRound? RoundOf(string text, long wallOffset, long now)
    {
        var numbers =
            Array.ConvertAll(text.Split(' '), word => long.TryParse(word, CultureInfo.InvariantCulture, out var number) ? number : -1);
        return numbers is [RoundFormat, > 0 and var time, > 0 and var askedAt, .. var restores]
            ? new(time, Math.Min(askedAt - wallOffset, now), restores.ToHashSet())
            : null;
    }

    public SavedRound? ReadRound() =>
        File.Exists(RoundFile) ? RoundOf(File.ReadAllText(RoundFile), WallOffset, clock.GetTimestamp()) : null;

    /// <summary>For a store that lacks its last commits, of which the record would promise too much.</summary>
    public void ForgetRound() => File.Delete(RoundFile);

    /// <summary>If a power cut undoes the rename, the earlier record only promises less.</summary>
    public void Record(SavedRound round)
    {
        // SQLite goes on writing to a file that has been deleted.
        if (!File.Exists(Path.Combine(directory, StoreFile.Name)))
            throw new IOException($"the store in {directory} has been removed, so the copy is only in memory");
        Replace(RoundFile, file =>
        {
            using var text = new StreamWriter(file, leaveOpen: true);
            text.WriteLine(string.Join(' ', (long[])[RoundFormat, round.Time, round.AskedAt + WallOffset, .. round.Restores]));
        });
    }

    public void Record(Promotion promotion)
    {
        // The copy in memory can be promoted even if the store has been removed.
        Directory.CreateDirectory(directory, StoreFile.Private | UnixFileMode.UserExecute);
        File.Open(MarkerOf(directory, promotion), FileMode.OpenOrCreate).Dispose();
        Promotion = promotion;
        StoreRows.Sync(directory);
    }

    public void Export(IReadOnlyList<SavedCheckpoint> checkpoints)
    {
        var path = Path.Combine(directory, string.Create(CultureInfo.InvariantCulture, $"kept-{clock.GetUtcNow():yyyyMMdd-HHmmss-fff}.export"));
        Replace(path, file => Write(checkpoints, file));
        StoreRows.Sync(directory);
        warn($"the cluster has lost, deleted or restored {checkpoints.Count} checkpoints since the last round, such as {checkpoints[0].State.Name}. "
            + $"Their earlier content stays in {path} for {ExportKeepTime.TotalDays:0} days");
    }

    public void DeleteOldExports()
    {
        foreach (var path in KeptExports.Where(path => clock.GetUtcNow() - File.GetLastWriteTimeUtc(path) > ExportKeepTime))
            File.Delete(path);
    }

    private static string MarkerOf(string directory, Promotion stage) => Path.Combine(directory, stage == Promotion.Done ? "promoted" : "promoting");

    private static void Write(IReadOnlyList<SavedCheckpoint> checkpoints, Stream file)
    {
        using var writer = new ExportWriter(file);
        var copy = new DumpCopy(writer, _ => true);
        foreach (var checkpoint in checkpoints)
        {
            using var dump = checkpoint.Dump();
            while (!dump.IsDone)
                copy.Add(dump.Next());
        }

        writer.Finish();
    }

    private void Replace(string path, Action<Stream> write)
    {
        var draft = Path.Combine(directory, "draft");
        try
        {
            using (var file = File.Create(draft))
            {
                write(file);
                file.Flush();
                FileSync.Sync(file.SafeFileHandle, path);
            }

            File.Move(draft, path, overwrite: true);
        }
        finally
        {
            File.Delete(draft);
        }
    }
}
