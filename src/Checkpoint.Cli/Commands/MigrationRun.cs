using System.Net.Security;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Migration;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Commands;

/// <summary>Connects the two sides of one <c>checkpoint migrate</c>, checks the target, copies and compares.</summary>
internal sealed class MigrationRun(Invocation invocation, RedisAddress address, SslClientAuthenticationOptions? security, MigrationReport report)
{
    /// <summary>A socket's timeout has to fit into 31 bits of milliseconds.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);

    private static readonly TargetLimits NoLimits = new(long.MaxValue);

    public MigrationReport Report => report;

    private TimeProvider Clock => invocation.Terminal.Clock;

    public async Task CheckAsync(CancellationToken cancel)
    {
        try
        {
            using var redis = Connect(cancel);
            var source = new RedisSource(redis, address, NoLimits, Clock);
            await RequireSourceAsync(source, cancel);
            report.MissingCommands = source.FindMissingCommands();
            using var progress = BeginProgress();
            foreach (var key in source.ReadAll())
                Count(key, progress);
            report.OtherDatabases = source.OtherDatabases;
            report.Notes.AddRange(source.Notes);
        }
        catch (RedisSourceException failed)
        {
            throw new CliFailure(ExitCode.Unreachable, $"Redis cannot be read: {failed.Message}", failed.Next);
        }
    }

    public async Task CopyAsync(CheckpointName name, bool overwrites, CancellationToken cancel)
    {
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        await link.RequireProtocolAsync(cancel);
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        var hostClock = await HostClock.ReadAsync(link, Clock, cancel);
        var failure = report.IsToRedis ? "Redis cannot be written" : "Redis cannot be read";
        ICheckpoint? checkpoint = null;
        try
        {
            using var redis = Connect(cancel);
            var source = new RedisSource(redis, address, report.IsToRedis ? NoLimits : new(status.BytesMax), hostClock);
            if (report.IsToRedis && source.IsCheckpoint)
                throw new CliFailure(
                    ExitCode.Usage,
                    $"URL names a host of Checkpoint, which may have {name} itself; nothing was copied",
                    "name a Redis or a Valkey. Between clusters of Checkpoint, use 'checkpoint export' and 'import'");
            if (report.IsToRedis && source.IsReplica)
                throw new CliFailure(
                    ExitCode.Refused, "Redis is a replica, which would not keep the keys; nothing was copied", "name its master");
            if (!report.IsToRedis)
                await RequireSourceAsync(source, cancel);
            report.MissingCommands = report.IsToRedis ? [] : source.FindMissingCommands();
            checkpoint = report.IsToRedis
                ? await OpenToReadAsync(link, name, overwrites ? 0 : source.CountKeys(), cancel)
                : await OpenAsync(link, name, overwrites, report.Notes, cancel);
            await CopyAndCompareAsync(redis, source, link, checkpoint, hostClock, cancel);
        }
        catch (RedisSourceException failed) when (checkpoint is null)
        {
            throw new CliFailure(ExitCode.Unreachable, $"{failure}: {failed.Message}; 0 keys were copied", failed.Next);
        }
        catch (RedisSourceException failed)
        {
            var next = report.IsToRedis
                ? "Redis may have a part of a key, so run this again with --overwrite before its clients start"
                : "a restarted Redis may have lost writes. If it has the values that you want, run this again with --overwrite";
            throw new CliFailure(ExitCode.Unreachable, $"{failure}: {failed.Message}; {report.Copied.Count} keys were copied, and not compared", next);
        }
        catch (CheckpointException refused) when (checkpoint is not null)
        {
            throw CliFailure.Refused(
                refused.Status, $"{refused.Reason}; {report.Copied.Count} keys were copied", "remove the cause, and run this again with --overwrite");
        }

        await link.CloseAsync(checkpoint, cancel);
    }

    private async Task RequireSourceAsync(RedisSource source, CancellationToken cancel)
    {
        var doubt = report.AllowsStaleReplica ? source.WhyStale() : await source.AwaitMasterAsync(Clock, cancel);
        if (doubt is not null && !report.AllowsStaleReplica)
            throw new CliFailure(ExitCode.Refused, $"{doubt}; nothing was copied", MigrationReport.StaleAdvice);
        if (doubt is not null)
            report.Notes.Add(doubt);
        if (!report.AllowsEmpty && !source.HasKeys())
            throw new CliFailure(ExitCode.Refused, $"database {address.Database} of Redis has no keys", MigrationReport.EmptyAdvice);
        report.EvictionPolicy = source.EvictionPolicy;
    }

    private RedisConnection Connect(CancellationToken cancel)
    {
        var milliseconds = Math.Clamp(invocation.Budget.Total / AisTime.NanosecondsPerMillisecond, 1, (long)TimeoutMax.TotalMilliseconds);
        return RedisConnection.Open(address, security, TimeSpan.FromMilliseconds(milliseconds), Clock, cancel);
    }

    private SectionProgress BeginProgress()
    {
        var progress = new SectionProgress(invocation.Terminal, 1);
        progress.BeginCheckpoint();
        return progress;
    }

    private void Count(SourceKey key, SectionProgress progress)
    {
        if (key.Change is null)
        {
            report.NotCopied[key.Text] = key.Problem!;
            return;
        }

        var isNew = report.Copied.Add(key.Change.Id);
        var bytes = isNew ? key.Large?.Size ?? key.Change.DataBytes : 0;
        report.Bytes += bytes;
        progress.AddSection(bytes);
    }

    private async Task CopyAndCompareAsync(
        RedisConnection redis, RedisSource source, HostLink link, ICheckpoint checkpoint, HostClock hostClock, CancellationToken cancel)
    {
        var stored = new StoredKeys(link, checkpoint);
        using (var progress = BeginProgress())
        {
            if (report.IsToRedis)
                await new RedisWriter(redis, source, report, progress, hostClock).CopyAsync(stored, cancel);
            else
                await new KeyCopier(link, checkpoint, report, progress).CopyAsync(source, cancel);
        }

        using (var progress = BeginProgress())
            await new KeyComparer(stored, source, report, hostClock).CompareAsync(progress, cancel);
        if (report.IsToRedis && source.LacksAppendOnlyFile)
            report.Notes.Add("Redis has no append-only file, so a restart loses the copy until a snapshot is saved; BGSAVE saves one");
        if (!report.IsToRedis && !report.AllowsStaleReplica)
            report.StaleReplica = source.WhyStale();
        report.EvictedKeys = source.CountEvictedKeys();
        report.OtherDatabases = source.OtherDatabases;
        report.Notes.AddRange(source.Notes);
    }

    /// <param name="protectedKeys">The keys that Redis has, unless they may be overwritten.</param>
    private static async Task<ICheckpoint> OpenToReadAsync(HostLink link, CheckpointName name, long protectedKeys, CancellationToken cancel)
    {
        if (protectedKeys > 0)
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"Redis has {protectedKeys} keys; nothing was copied",
                "name an empty database, because old keys would bring back what the application has deleted since. "
                + "To repeat an interrupted copy, add --overwrite");
        return await link.VisitAsync(name, OpenFlags.Read, cancel);
    }

    private static async Task<ICheckpoint> OpenAsync(
        HostLink link, CheckpointName name, bool overwrites, List<string> notes, CancellationToken cancel)
    {
        var existing = await link.CallAsync(client => client.TryShowAsync(name, cancel), cancel);
        if (existing is { Attributes.Flags: not CreationFlags.WriteAllReplicas })
            throw CliFailure.Refused(AisStatus.BadFlags, $"{name} is asynchronous or collocated, so Redis clients cannot use it", "choose another name");
        if (existing is { NumSections: > 0 } && !overwrites)
            throw CliFailure.Refused(
                AisStatus.Exist,
                $"{name} has {existing.NumSections} keys; nothing was copied",
                "name a new checkpoint. To repeat an interrupted copy, add --overwrite");
        var attributes = existing?.Attributes ?? RedisKeys.Attributes;
        if (RedisKeys.WarningFor(name, attributes with { RetentionDuration = existing?.RetentionDuration ?? AisTime.End }) is { } warning)
            notes.Add(warning);
        return await link.CallAsync(client => client.OpenExactlyAsync(name, attributes, OpenFlags.Read | OpenFlags.Write, cancel), cancel);
    }
}
