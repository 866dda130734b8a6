using System.Globalization;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Files;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Cli.Mirrors;

/// <param name="Backup">The file for what is replaced; null chooses a new name.</param>
/// <param name="RetentionMin">In nanoseconds.</param>
internal sealed record PromotionChoices(bool IsForced, bool IsSure, bool Replaces = false, string? Backup = null, long RetentionMin = PromotionChoices.Hour)
{
    public const long Hour = 3600 * AisTime.NanosecondsPerSecond;

    /// <summary>Names or patterns; none means all checkpoints.</summary>
    public string[] Names { get; init; } = [];
}

/// <summary>
/// Moves a mirror's copy into a running cluster.
/// <code>
///   check the target --> the first site refuses writes --> a last round --> the mirror stops for good --> import
///          `--after an interruption: no write since that round-----------------------^
/// </code>
/// A forced promotion leaves out the steps that ask the first site. The mirror tells that site of the move whenever it reaches it.
/// </summary>
internal sealed class MirrorPromotion(Invocation invocation, HostLink mirror, HostLink target, PromotionChoices choices)
{
    /// <summary>In nanoseconds. The first cluster asks each checkpoint's entity for its openers.</summary>
    public const long CallLimit = 300 * AisTime.NanosecondsPerSecond;

    private readonly PromotionTarget _target = new(target, mirror, invocation.Terminal.Clock);
    private readonly NamePatterns _names = new(choices.Names);
    private EarlierAttempts? _earlier;
    private int _checkpoints;
    private List<CheckpointName> _unnamed = [];

    /// <summary>The caller prints a result of its own.</summary>
    public bool IsSilent { get; init; }

    private TimeProvider Clock => invocation.Terminal.Clock;

    public async Task RunAsync(CancellationToken cancel)
    {
        // Without it, a second command would take this one for interrupted, and delete what it has imported.
        using var turn = DirectoryLock.TryTake(Path.GetDirectoryName(FileCalls.RealPath(mirror.SocketPath))!) ?? throw CliFailure.Refused(
            AisStatus.Busy, $"another command is promoting the mirror {mirror.HostName}; nothing was done", "wait for its end");
        await mirror.RequireProtocolAsync(cancel);
        var status = await mirror.AskAsync<MirrorStatus>(new GetMirrors(), cancel);
        var isResumed = status.Report.State == MirrorState.Promoting;
        if (status.Cluster == Guid.Empty)
            throw CliFailure.Refused(AisStatus.BadOperation, $"the mirror {mirror.HostName} has never saved a round", "'checkpoint mirror status' says why");
        if (status.Report.State == MirrorState.Promoted)
            throw CliFailure.Refused(
                AisStatus.BadOperation, $"the mirror {mirror.HostName} has been promoted already", "'checkpoint export' can still read its copy");
        var backup = ChooseBackup(isResumed);
        _earlier = isResumed ? new(status.PromotedAt, await RecallImportersAsync(cancel)) : null;
        var move = new Move((await target.AskAsync<NodeMirrors>(new GetMirrors(), cancel)).Cluster, _names.Parsed);
        var source = choices.IsForced ? null : new PromotionSource(mirror, move, Clock, Say);
        status = await BeginAsync(status, move, source, backup, cancel);

        var (importer, notes) = await FinishAsync(status, backup, cancel);
        if (isResumed && choices.Replaces)
            notes.Add("keep the backups of the interrupted attempts too: only they have what those attempts have replaced");
        if (!IsSilent)
            Report(status, importer, notes, source?.NotMirrored ?? 0);
    }

    /// <summary>The backup of an interrupted promotion may be the only copy of what that has replaced, so it stays.</summary>
    private string ChooseBackup(bool isResumed)
    {
        var wanted = choices.Backup ?? Path.GetFullPath(string.Create(CultureInfo.InvariantCulture, $"replaced-{Clock.GetUtcNow():yyyyMMdd-HHmmss}.export"));
        var backup = wanted;
        for (var number = 2; isResumed && Path.Exists(backup); number++)
            backup = $"{wanted}.{number}";
        return backup;
    }

    private async Task<(CheckpointImporter Importer, List<string> Notes)> FinishAsync(MirrorStatus status, string backup, CancellationToken cancel)
    {
        try
        {
            var imported = await ImportAsync(status, backup, cancel);
            await mirror.AskAsync<MirrorStatus>(new EndPromotion(), CancellationToken.None);
            return imported;
        }
        catch
        {
            Say("the mirror keeps its copy, and no longer follows. Repeat this command before you start any program");
            throw;
        }
    }

    private async Task<IReadOnlyList<SessionId>> RecallImportersAsync(CancellationToken cancel) =>
        (await mirror.AskAsync<KnownImporters>(new GetImporters(), cancel)).Sessions;

    private async Task<MirrorStatus> BeginAsync(
        MirrorStatus status, Move move, PromotionSource? source, string backup, CancellationToken cancel)
    {
        var all = await mirror.ListCurrentAsync(cancel);
        foreach (var pattern in _names.RequireIn(all.Select(row => row.Name)))
            Say($"note: no checkpoint of the mirror matches {pattern}");
        var plan = await CheckTargetAsync(status, cancel);
        if (plan.Replaced.Count > 0)
            ReplacedBackup.Check(backup);
        await CheckClockAsync(cancel);
        if (choices is { IsForced: true, IsSure: false })
            throw new CliFailure(
                ExitCode.Usage,
                $"nothing was done. The writes after {MirrorView.TimeOf(status)} would be lost; {status.Report.Text}",
                "make sure that the first site is switched off and stays so, and add --yes");
        var begin = new BeginPromotion(move, await _target.SessionsForAsync(plan.Arriving, cancel));
        if (source is null)
            return await mirror.AskAsync<MirrorStatus>(begin, cancel);
        try
        {
            await source.StopWritesAsync(status, cancel);
            return await mirror.AskAsync<MirrorStatus>(begin, cancel);
        }
        catch
        {
            await source.AbandonAsync();
            throw;
        }
    }

    /// <summary>In a disaster nobody can correct the first site's clock, so a forced promotion goes on.</summary>
    private async Task CheckClockAsync(CancellationToken cancel)
    {
        if (await _target.FindClockLeadAsync(cancel) is not { } lead)
            return;
        if (!choices.IsForced)
            throw CliFailure.Refused(AisStatus.BadOperation, $"nothing was done: {lead}", "set the clocks of both sites");
        Say($"note: {lead}");
    }

    private Task<TargetPlan> CheckTargetAsync(MirrorStatus status, CancellationToken cancel) =>
        _target.CheckAsync(status, choices, _earlier, cancel);

    private async Task<(CheckpointImporter Importer, List<string> Notes)> ImportAsync(MirrorStatus status, string backup, CancellationToken cancel)
    {
        // The last round may have brought further names.
        var changes = await CheckTargetAsync(status, cancel);
        var replaced = changes.Replaced;
        var notes = replaced.Count > 0 ? await ReplacedBackup.KeepAsync(target, replaced, backup, invocation, cancel) : [];
        if (changes.Obsolete.Count > 0)
            notes.Add($"the mirrored cluster no longer has these, so they are deleted here too: {PromotionTarget.Names(changes.Obsolete)}");
        await _target.ClearAsync(changes, status.Cluster, _names.Parsed, cancel);
        var export = new MirrorExport(invocation, mirror, _names);
        IReadOnlyList<PlannedCheckpoint> plan = [];
        await export.ReadAsync(file => Task.Run(() => plan = ImportPlan.Of(file), cancel), cancel);
        _checkpoints = plan.Count;
        Say($"importing {plan.Count} checkpoints, {SizeText.Of(plan.Sum(planned => planned.Bytes))}, through {target.HostName}");
        var importer = new CheckpointImporter(target, replaced, backup, choices.RetentionMin, invocation.Terminal);
        await export.ReadAsync(file => importer.RunAsync(file, plan, cancel), cancel);
        await _target.RaiseFencingNumbersAsync(cancel);

        _unnamed = [.. (await mirror.ListCurrentAsync(cancel)).Select(row => row.Name).Where(name => !_names.Match(name))];
        if (_unnamed.Count > 0)
            notes.Add($"these were not named, and only 'checkpoint export' can still move them: {PromotionTarget.Names(_unnamed)}");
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

    private void Report(MirrorStatus status, CheckpointImporter importer, List<string> notes, int notMirrored)
    {
        if (notMirrored > 0)
            notes.Add($"{notMirrored} checkpoints have the level memory, and stay at the first site: move them with 'checkpoint export' and 'import'");
        var isLossless = !choices.IsForced && notMirrored == 0;
        var loss = (choices.IsForced, notMirrored) switch
        {
            (true, _) => $"any writes after {MirrorView.TimeOf(status)} are lost",
            (false, 0) when _unnamed.Count > 0 => "no write of these is lost",
            (false, 0) => "nothing is lost",
            _ => "no mirrored write is lost",
        };
        if (!invocation.Json)
        {
            notes.ForEach(note => Say($"note: {note}"));
            invocation.Terminal.Out.WriteLine(
                $"promoted {mirror.HostName}: {_checkpoints} checkpoints with {importer.Sections} sections, {SizeText.Of(importer.Bytes)}; {loss}");
            return;
        }

        var json = new PromotionJson(mirror.HostName, isLossless, status.RoundTime, _checkpoints, importer.Sections, importer.Bytes, notes);
        JsonOutput.Document(invocation.Terminal, json, MirrorShapes.Default.PromotionJson);
    }

    /// <summary>With <c>--json</c>, scripts expect at most one document on standard error.</summary>
    private void Say(string line)
    {
        if (!invocation.Json)
            invocation.Terminal.Error.WriteLine($"checkpoint: {line}");
    }
}

internal sealed record PromotionJson(
    string Mirror, bool Lossless, long RoundTime, int Checkpoints, int Sections, long Bytes, IEnumerable<string> Notes);
