using System.Globalization;
using Checkpoint.Actors.Mirror;
using Checkpoint.Host.Store;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>The files in a mirror's directory, beside its store (docs/WIRE.md, "The mirror").</summary>
/// <param name="keptMax">The bound of the kept exports, in bytes.</param>
/// <param name="clock">Its timestamps are nanoseconds.</param>
internal sealed class MirrorFiles(string directory, long keptMax, TimeProvider clock, Action<string> warn) : IMirrorFiles
{
    private const long RoundFormat = 1;

    /// <summary>An empty file marks each stage, because a full disk must not prevent a promotion.</summary>
    public Promotion Promotion { get; private set; } = ((Promotion[])[Promotion.Done, Promotion.Begun])
        .FirstOrDefault(stage => File.Exists(MarkerOf(directory, stage)));

    /// <summary>In nanoseconds since 1970 UTC; 0 if no promotion has begun.</summary>
    public long PromotedAt =>
        Promotion == Promotion.None ? 0 : AisTime.FromTimeSpan(File.GetLastWriteTimeUtc(MarkerOf(directory, Promotion.Begun)) - DateTime.UnixEpoch);

    /// <summary>What the promotion moves. It counts only once that has begun.</summary>
    public Move? Move { get; private set; } = MoveFile.Read(directory);

    public KeptExports Kept => KeptExports.In(directory, keptMax);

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
        WholeFile.Replace(RoundFile, file =>
        {
            using var text = new StreamWriter(file, leaveOpen: true);
            text.WriteLine(string.Join(' ', (long[])[RoundFormat, round.Time, round.AskedAt + WallOffset, .. round.Restores]));
        });
    }

    public void Record(Promotion promotion)
    {
        CreateDirectory();
        File.Open(MarkerOf(directory, promotion), FileMode.OpenOrCreate).Dispose();
        Promotion = promotion;
        StoreRows.Sync(directory);
    }

    /// <summary>What an earlier attempt has moved may be in use at the target, so it stays part of the move.</summary>
    public void Record(Move move)
    {
        if (Promotion != Promotion.None && Move is { } earlier && move.Names is { } names)
            move = move with { Names = earlier.Names?.Union(names).ToList() };
        Move = move;
        CreateDirectory();
        try
        {
            WholeFile.Replace(MoveFile.PathOf(directory, move), file => file.Write(MoveFile.ContentOf(move)));
        }
        catch (IOException e)
        {
            // A full disk must not prevent a promotion.
            warn($"after a restart, this mirror cannot tell the first site which checkpoints have moved: {e.Message}");
        }
    }

    public void Export(IReadOnlyList<SavedCheckpoint> checkpoints)
    {
        var loss = $"the cluster has lost, deleted or restored {checkpoints.Count} checkpoints since the last round, "
            + $"such as {checkpoints[0].State.Name}";
        if (Kept.IsFull)
        {
            warn($"{loss}. Their earlier content is not kept, because the exports have reached checkpoint.mirror.kept-max");
            return;
        }

        var path = KeptExport.Write(directory, clock.GetUtcNow(), checkpoints.Select(checkpoint => checkpoint.Dump()));
        warn($"{loss}. Their earlier content stays in {path}");
    }

    private static string MarkerOf(string directory, Promotion stage) => Path.Combine(directory, stage == Promotion.Done ? "promoted" : "promoting");

    /// <summary>The copy in memory can be promoted even if the store has been removed.</summary>
    private void CreateDirectory() => Directory.CreateDirectory(directory, StoreFile.Private | UnixFileMode.UserExecute);
}
