using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Views;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <summary>The first site in a planned promotion. It is reached through the mirror.</summary>
/// <param name="move">Programs may go on using the other checkpoints.</param>
/// <param name="say">Shows the progress.</param>
internal sealed class PromotionSource(HostLink mirror, Move move, TimeProvider clock, Action<string> say)
{
    private const string ForceAdvice = "if that site is lost and stays off, add --force";

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    /// <summary>Enough for a change of sender.</summary>
    private static readonly TimeSpan TroubleMax = TimeSpan.FromSeconds(30);

    private PromotionPrepared? _prepared;
    private bool _mayHaveMoved;

    /// <summary>The number of checkpoints with the level memory, after <see cref="StopWritesAsync"/>.</summary>
    public int NotMirrored => _prepared!.NotMirrored;

    /// <summary>Ends when the first site refuses writes to the moved checkpoints, and the mirror has all earlier ones.</summary>
    /// <exception cref="CliFailure">A program has a mirrored checkpoint open, or the site does not answer.</exception>
    public async Task StopWritesAsync(MirrorStatus status, CancellationToken cancel)
    {
        var isResumed = status.Report.State == MirrorState.Promoting;

        // The first pass keeps a promotion that must fail from stopping any program.
        await CatchUpAsync();
        await RecordMoveAsync(cancel);
        await CatchUpAsync();

        Task CatchUpAsync() => isResumed ? ResumeAsync(status, cancel) : DrainAsync(cancel);
    }

    /// <summary>Lets the first site take writes again after a failure, unless the mirror has stopped following.</summary>
    public async Task AbandonAsync()
    {
        try
        {
            if (_mayHaveMoved)
                await mirror.AskAsync<MirrorStatus>(new UndoMove(), CancellationToken.None);
        }
        catch (Exception failure) when (failure is CheckpointException or CliFailure)
        {
            say($"the first site may refuse writes now ({failure.Message}). Repeat this command, "
                + $"or stop the mirror and run 'checkpoint mirror forget {mirror.HostName}' there");
        }
    }

    private async Task RecordMoveAsync(CancellationToken cancel)
    {
        _mayHaveMoved = true;
        try
        {
            await mirror.AskAsync<MirrorStatus>(new RecordMove(move), cancel);
        }
        catch (CheckpointException old) when (old.Status == AisStatus.NotSupported)
        {
            // A mirror of 0.10 may follow a cluster below protocol 11.
            throw CliFailure.Refused(
                old.Status,
                $"nothing was done: {old.Reason}",
                $"upgrade the first site's hosts to 0.10, and run 'checkpoint upgrade' there. Or, {ForceAdvice}");
        }
        catch (CheckpointException refused)
        {
            throw CliFailure.Refused(
                refused.Status,
                $"nothing was done. The first site has not recorded the move: {refused.Reason}",
                "'checkpoint status' there shows its alarms");
        }
    }

    /// <summary>Ends when the mirror has saved every write that was acknowledged before this call.</summary>
    private async Task DrainAsync(CancellationToken cancel)
    {
        _prepared = await RequirePreparedAsync(cancel);
        await WaitForLastRoundAsync(cancel);
    }

    /// <summary>
    /// After an interruption the mirror no longer follows, so the first site must have had no write since its last round.
    /// </summary>
    /// <exception cref="CliFailure">It may have had one, a program has a mirrored checkpoint open, or the site does not answer.</exception>
    private async Task ResumeAsync(MirrorStatus status, CancellationToken cancel)
    {
        var present = await RequirePreparedAsync(cancel);
        _prepared = await RecallAsync(cancel);
        var isKnown = _prepared?.Host == present.Host;
        if (isKnown && present.WrittenAt <= _prepared!.WrittenAt)
            return;
        throw CliFailure.Refused(
            AisStatus.BadOperation,
            $"nothing was done. The mirror has stopped following at {MirrorView.TimeOf(status)}, "
                + $"and programs {(isKnown ? "have" : "may have")} written at the first site since",
            "to lose nothing, run 'checkpoint export FILE' at the first site, and 'checkpoint import FILE --replace' here; "
                + "both take names. Then remove the mirror, because its promotion would bring the older copy back. "
                + "Only if nobody uses this site yet, --force goes on without these writes");
    }

    private async Task<PromotionPrepared> RequirePreparedAsync(CancellationToken cancel)
    {
        try
        {
            return await mirror.AskAsync<PromotionPrepared>(new PreparePromotion { Names = move.Names }, cancel);
        }
        catch (CheckpointException refused)
        {
            throw refused.Status == AisStatus.Busy
                ? CliFailure.Refused(
                    refused.Status, $"nothing was done. At the first site, {refused.Reason}", "stop them, and the Redis clients")
                : CliFailure.Refused(
                    AisStatus.Unavailable, $"nothing was done. The first cluster does not answer: {refused.Reason}", ForceAdvice);
        }
    }

    /// <returns>Null if the mirror has restarted since, or was stopped by a forced promotion.</returns>
    private async Task<PromotionPrepared?> RecallAsync(CancellationToken cancel)
    {
        try
        {
            return await mirror.AskAsync<PromotionPrepared>(new GetPreparation(), cancel);
        }
        catch (CheckpointException unknown) when (unknown.Status == AisStatus.NotExist)
        {
            return null;
        }
    }

    /// <summary>A lag below the time of this wait shows a saved round that began after it.</summary>
    private async Task WaitForLastRoundAsync(CancellationToken cancel)
    {
        var began = clock.GetTimestamp();
        var workedAt = TimeSpan.Zero;
        var shownAt = TimeSpan.Zero;
        while (true)
        {
            var waited = clock.GetElapsedTime(began);
            var report = (await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel)).Report;
            if (report.State == MirrorState.Following && report.Lag < AisTime.FromTimeSpan(waited))
                return;
            if (report.State is MirrorState.Following or MirrorState.Copying)
                workedAt = waited;
            if (waited - workedAt > TroubleMax)
                throw CliFailure.Refused(
                    AisStatus.Unavailable,
                    $"nothing was done, because the last writes do not arrive; {report.Text}",
                    report.AdviceAtMirror);
            if (waited - shownAt > ProgressInterval)
            {
                say($"waiting for the last writes; {report.Text}");
                shownAt = waited;
            }

            await Task.Delay(LookInterval, clock, cancel);
        }
    }
}
