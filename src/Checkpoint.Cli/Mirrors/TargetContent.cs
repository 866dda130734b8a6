using Checkpoint.Cli.Connection;
using static Checkpoint.Protocol.MirrorProtocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>Decides whether a promotion may delete the checkpoints that its target has.</summary>
/// <param name="earlier">Null in the first attempt.</param>
internal sealed class TargetContent(HostLink target, HostLink mirror, PromotionChoices choices, EarlierAttempts? earlier)
{
    /// <param name="present">The target's checkpoints that would be deleted.</param>
    /// <param name="copies">The mirror's checkpoints that move, and of which the target may have newer content.</param>
    /// <param name="moved">The names that the target has handed over to the mirrored cluster.</param>
    /// <exception cref="CliFailure">That would undo writes, and the user has not asked for it.</exception>
    public async Task RequireReplaceableAsync(
        List<CheckpointRow> present, List<CheckpointRow> copies, HashSet<CheckpointName> moved, CancellationToken cancel)
    {
        var writes = await WritesOfAsync(present, cancel);
        var verdicts = writes.ToLookup(one => PromotionRules.Judge(one.Value, earlier), one => one.Key);
        if (verdicts[Replacement.Refused].ToList() is { Count: > 0 } used)
        {
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"programs may have written {PromotionTarget.Names(used)} at the target since the interrupted attempt; nothing was done",
                "to keep these, repeat the command with the names of the others. They may be incomplete, and the mirror still has its "
                + "copies. To replace them, 'checkpoint export' and 'unlink' them first");
        }

        var written = verdicts[Replacement.OnRequest].ToList();
        if (choices.Names.Length == 0)
            await RequireNoOwnContentAsync(copies.IntersectBy(written, row => row.Name), writes, moved, cancel);
        if (written.Count > 0 && !choices.Replaces)
        {
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"the target has content in {PromotionTarget.Names(written)}, or programs may have emptied them",
                "add --replace, which saves it to a file first");
        }
    }

    private async Task<Dictionary<CheckpointName, WriteHistory>> WritesOfAsync(List<CheckpointRow> rows, CancellationToken cancel)
    {
        Dictionary<CheckpointName, WriteHistory> writes = [];
        foreach (var name in rows.Select(row => row.Name))
            writes[name] = (await target.AskAsync<CheckpointWrites>(new GetWrites(name), cancel)).History;
        return writes;
    }

    /// <summary>Two sites that mirror each other both have the names that have ever moved between them.</summary>
    private async Task RequireNoOwnContentAsync(
        IEnumerable<CheckpointRow> copies,
        Dictionary<CheckpointName, WriteHistory> writes,
        HashSet<CheckpointName> moved,
        CancellationToken cancel)
    {
        var content = new OwnContent(mirror, target);
        List<SharedCheckpoint> shared = [];
        foreach (var copy in copies)
            shared.Add(await content.TimesOfAsync(copy, writes[copy.Name], cancel));
        if (PromotionRules.OwnContent(shared, moved) is { Count: > 0 } own)
        {
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"the target has content of its own in {PromotionTarget.Names(own)}, of which the mirror may have only a stale copy; "
                + "nothing was done",
                "name all that the mirrored cluster has served, or '*' if that is everything: checkpoint mirror promote NAME... --replace. "
                + "A mirror is promoted only once");
        }
    }
}
