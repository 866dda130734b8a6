using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// When an open with <see cref="OwnOpenFlags.FollowsName"/> has to wait. Such programs open the name again as soon as it is unlinked. They
/// must neither take the name from the operator's next command, nor begin on a part of an import. Times are monotonic.
/// </summary>
internal sealed class NameFollowers
{
    /// <summary>Half of a call's default timeout, so that an unlink alone fails no call.</summary>
    public static readonly TimeSpan DefaultPause = TimeSpan.FromSeconds(5);

    /// <summary>Only the entity's present run knows it. After a failover, an import may find that the name exists.</summary>
    public long PausedUntil { get; private set; } = long.MinValue;

    /// <summary>Programs that wait for a failed import are no openers yet, and what it has replaced is about to be put back.</summary>
    public static bool AreAffected(CheckpointLife life) => life.Openers.Samples.Any(opener => opener.FollowsName || opener.IsImporting);

    public void Pause(long until) => PausedUntil = until;

    /// <returns>Null if the other rules decide.</returns>
    public CheckpointDecision.Refuse? Refusal(CheckpointState state, CheckpointProtocol.Open open, long now)
    {
        if (open.Reattach is not null)
            return null;
        var openers = state.Linked?.Openers.Samples ?? [];
        if (open is { Opener.IsImporting: true, Create: null } && !openers.All(opener => opener.FollowsName))
            return new(AisStatus.Busy, $"a program that would keep the old content has {open.Name} open");
        if (!open.Opener.FollowsName)
            return null;
        if (openers.Any(opener => opener.IsImporting))
            return new(AisStatus.TryAgain, $"{open.Name} is being imported");
        return state.Linked is null && now < PausedUntil
            ? new(AisStatus.TryAgain, $"{open.Name} was just unlinked, and an import may follow")
            : null;
    }
}
