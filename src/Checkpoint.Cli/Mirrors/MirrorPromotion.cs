using System.Globalization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <param name="Backup">The file for what is replaced; null chooses a new name.</param>
/// <param name="RetentionMin">In nanoseconds.</param>
internal sealed record PromotionChoices(bool IsForced, bool IsSure, bool Replaces = false, string? Backup = null, long RetentionMin = PromotionChoices.Hour)
{
    public const long Hour = 3600 * AisTime.NanosecondsPerSecond;
}

/// <summary>
/// Moves a mirror's copy into a running cluster.
/// <code>
///   check the target --> unless forced: no openers, a last round --> the mirror stops for good --> import --> done
///                                                                       an interruption resumes here --^
/// </code>
/// </summary>
internal sealed class MirrorPromotion(Invocation invocation, HostLink mirror, HostLink target, PromotionChoices choices)
{
    /// <summary>In nanoseconds. The first cluster asks each checkpoint's entity for its openers.</summary>
    public const long CallLimit = 300 * AisTime.NanosecondsPerSecond;

    private const string ForceAdvice = "if that site is lost and stays off, add --force";

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    /// <summary>Enough for a change of sender.</summary>
    private static readonly TimeSpan TroubleMax = TimeSpan.FromSeconds(30);

    private readonly PromotionTarget _target = new(target, invocation.Terminal.Clock);

    /// <summary>The caller prints a result of its own.</summary>
    public bool IsSilent { get; init; }

    private TimeProvider Clock => invocation.Terminal.Clock;

    public async Task RunAsync(CancellationToken cancel)
    {
        var status = await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel);
        var isResumed = status.Report.State == MirrorState.Promoting;
        if (status.Cluster == Guid.Empty)
            throw CliFailure.Refused(AisStatus.BadOperation, $"the mirror {mirror.HostName} has never saved a round", "'checkpoint mirror status' says why");
        if (status.Report.State == MirrorState.Promoted)
            throw CliFailure.Refused(
                AisStatus.BadOperation, $"the mirror {mirror.HostName} has been promoted already", "'checkpoint export' can still read its copy");
        if (!isResumed)
            status = await BeginAsync(status, cancel);

        try
        {
            var (importer, notes) = await ImportAsync(status, cancel);
            await mirror.AskAsync<MirrorStatus>(new RecordPromotion(IsDone: true), CancellationToken.None);
            if (!IsSilent)
                Report(status, importer, notes, isLossless: !choices.IsForced && !isResumed);
        }
        catch
        {
            Say("the mirror keeps its copy, and no longer follows. Repeat this command before you start any program");
            throw;
        }
    }

    private async Task<MirrorStatus> BeginAsync(MirrorStatus status, CancellationToken cancel)
    {
        await CheckTargetAsync(status, cancel);
        if (choices is { IsForced: true, IsSure: false })
            throw new CliFailure(
                ExitCode.Usage,
                $"nothing was done. The writes after {MirrorView.TimeOf(status)} would be lost; {status.Report.Text}",
                "make sure that the first site is switched off and stays so, and add --yes");
        if (!choices.IsForced)
        {
            await PrepareFirstSiteAsync(cancel);
            await WaitForLastRoundAsync(cancel);
        }

        return await mirror.AskAsync<MirrorStatus>(new RecordPromotion(IsDone: false), cancel);
    }

    private async Task<List<SessionProtocol.CheckpointRow>> CheckTargetAsync(MirrorStatus status, CancellationToken cancel) =>
        await _target.CheckAsync(status, await mirror.ListCurrentAsync(cancel), choices.Replaces, cancel);

    private async Task PrepareFirstSiteAsync(CancellationToken cancel)
    {
        try
        {
            await mirror.CallAsync(client => client.Calls.CallAsync(new PreparePromotion(), cancel), cancel);
        }
        catch (CheckpointException refused)
        {
            throw refused.Status == AisStatus.Busy
                ? CliFailure.Refused(refused.Status, $"nothing was done. At the first site, {refused.Reason}", "stop them, and the Redis clients")
                : CliFailure.Refused(AisStatus.Unavailable, $"nothing was done. The first cluster does not answer: {refused.Reason}", ForceAdvice);
        }
    }

    /// <summary>A lag below the time of this wait shows a saved round that began after it.</summary>
    private async Task WaitForLastRoundAsync(CancellationToken cancel)
    {
        var began = Clock.GetTimestamp();
        var workedAt = TimeSpan.Zero;
        var shownAt = TimeSpan.Zero;
        while (true)
        {
            var waited = Clock.GetElapsedTime(began);
            var report = (await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel)).Report;
            if (report.State == MirrorState.Following && report.Lag < AisTime.FromTimeSpan(waited))
                return;
            if (report.State is MirrorState.Following or MirrorState.Copying)
                workedAt = waited;
            if (waited - workedAt > TroubleMax)
                throw CliFailure.Refused(AisStatus.Unavailable, $"nothing was done, because the last writes do not arrive; {report.Text}", report.Advice);
            if (waited - shownAt > ProgressInterval)
            {
                Say($"waiting for the last writes; {report.Text}");
                shownAt = waited;
            }

            await Task.Delay(LookInterval, Clock, cancel);
        }
    }

    private async Task<(CheckpointImporter Importer, List<string> Notes)> ImportAsync(MirrorStatus status, CancellationToken cancel)
    {
        // The last round may have brought further names.
        var replaced = (await CheckTargetAsync(status, cancel)).Select(row => row.Name).ToHashSet();
        var backup = choices.Backup ?? Path.GetFullPath(string.Create(CultureInfo.InvariantCulture, $"replaced-{Clock.GetUtcNow():yyyyMMdd-HHmmss}.export"));
        var notes = replaced.Count > 0 ? await ReplacedBackup.KeepAsync(target, replaced, backup, invocation.Terminal, cancel) : [];
        Say($"importing {status.Checkpoints} checkpoints, {SizeText.Of(status.Bytes)}, through {target.HostName}");
        var export = new MirrorExport(mirror);
        IReadOnlyList<PlannedCheckpoint> plan = [];
        await export.ReadAsync(file => Task.Run(() => plan = ImportPlan.Of(file), cancel), cancel);
        var importer = new CheckpointImporter(target, replaced, backup, choices.RetentionMin, invocation.Terminal) { Protocol = ProtocolFor.Mirrors };
        await export.ReadAsync(file => importer.RunAsync(file, plan, cancel), cancel);
        await _target.RaiseFencingNumbersAsync(cancel);

        if (importer.Expired > 0)
            notes.Add($"{importer.Expired} sections have expired: they are skipped");
        if (export.Corrupted > 0)
            notes.Add($"{export.Corrupted} sections were corrupted at the first site: they are skipped");
        if (status.KeptFiles.Count > 0)
            notes.Add($"what the first cluster had lost, deleted or restored is not imported; it is in {string.Join(", ", status.KeptFiles)}");
        if (await target.AskAsync<NodeMirrors>(new GetMirrors(), cancel) is { NotMirrored: > 0 and var unsaved })
            notes.Add($"the target keeps {unsaved} checkpoints only in memory: see its checkpoint.store");
        return (importer, notes);
    }

    private void Report(MirrorStatus status, CheckpointImporter importer, List<string> notes, bool isLossless)
    {
        if (!invocation.Json)
        {
            notes.ForEach(note => Say($"note: {note}"));
            invocation.Terminal.Out.WriteLine(
                $"promoted {mirror.HostName}: {status.Checkpoints} checkpoints with {importer.Sections} sections, {SizeText.Of(importer.Bytes)}; "
                + (isLossless ? "nothing is lost" : $"any writes after {MirrorView.TimeOf(status)} are lost"));
            return;
        }

        JsonOutput.Document(invocation.Terminal, json =>
        {
            json.WriteStartObject();
            json.WriteString("mirror", mirror.HostName);
            json.WriteBoolean("lossless", isLossless);
            json.WriteNumber("roundTime", status.RoundTime);
            json.WriteNumber("checkpoints", status.Checkpoints);
            json.WriteNumber("sections", importer.Sections);
            json.WriteNumber("bytes", importer.Bytes);
            json.WriteStartArray("notes");
            notes.ForEach(json.WriteStringValue);
            json.WriteEndArray();
            json.WriteEndObject();
        });
    }

    /// <summary>With <c>--json</c>, scripts expect at most one document on standard error.</summary>
    private void Say(string line)
    {
        if (!invocation.Json)
            invocation.Terminal.Error.WriteLine($"checkpoint: {line}");
    }
}
