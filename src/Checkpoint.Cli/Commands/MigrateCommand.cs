using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Migration;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Commands;

/// <summary>Copies one database of a running Redis into a checkpoint.</summary>
public static class MigrateCommand
{
    /// <summary>A socket's timeout has to fit into 31 bits of milliseconds.</summary>
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromDays(1);

    public static Command Build(CommandTree tree)
    {
        var url = new Argument<string>("URL") { Description = $"redis://HOST:PORT/DATABASE, or rediss://. The password may be in {RedisAddress.PasswordVariable}" };
        var name = Values.Name();
        var overwrite = new Option<bool>("--overwrite") { Description = "Copy into a checkpoint that has keys, and overwrite those of the same names" };
        var certificate = FileOption("--redis-certificate", "The client certificate for a Redis with TLS");
        var key = FileOption("--redis-key", "Its private key [default: in the certificate's file]");
        var authority = FileOption("--redis-authority", "The authority of Redis's own certificate [default: those of this machine]");
        var command = new Command("migrate", "Copy the keys of a running Redis, with their types and expirations")
        {
            url, name, overwrite, certificate, key, authority,
        };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            var tls = new RedisTls(parsed.GetValue(certificate), parsed.GetValue(key), parsed.GetValue(authority));
            return RunAsync(invocation, parsed.GetRequiredValue(url), tls, parsed.GetRequiredValue(name), parsed.GetValue(overwrite), cancel);
        });
        return command;
    }

    private static Option<string?> FileOption(string name, string description) => new(name) { Description = description, HelpName = "FILE" };

    private static async Task<int> RunAsync(Invocation invocation, string url, RedisTls tls, CheckpointName name, bool overwrites, CancellationToken cancel)
    {
        var address = RedisAddress.Parse(url, invocation.Terminal);
        var security = tls.For(address);
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        var protocol = await link.ProtocolAsync(cancel);
        if (protocol is null or < ProtocolFor.Collections)
            throw CliFailure.Refused(AisStatus.NotSupported, "migrate needs host protocol 6", "upgrade every host, then run 'checkpoint upgrade'");
        var status = await link.AskAsync<SessionProtocol.NodeStatus>(new SessionProtocol.GetNodeStatus(), cancel);
        var clock = invocation.Terminal.Clock;
        var report = new MigrationReport(name);
        ICheckpoint? target = null;
        try
        {
            using var redis = RedisConnection.Open(address, security, TimeoutOf(invocation.Budget), clock, cancel);
            var source = new RedisSource(redis, address, new(protocol.Value, status.BytesMax), clock);
            target = await OpenAsync(link, name, overwrites, report.Notes, cancel);
            await MigrateAsync(invocation.Terminal, source, link, target, report, cancel);
        }
        catch (RedisSourceException failed) when (target is null)
        {
            throw new CliFailure(ExitCode.Unreachable, $"Redis cannot be read: {failed.Message}; 0 keys were copied", failed.Next);
        }
        catch (RedisSourceException failed)
        {
            throw new CliFailure(
                ExitCode.Unreachable,
                $"Redis cannot be read: {failed.Message}; {report.Copied.Count} keys were copied, and not compared",
                "a restarted Redis may have lost writes. If it has the values that you want, run this again with --overwrite");
        }
        catch (CheckpointException refused) when (target is not null)
        {
            throw CliFailure.Refused(
                refused.Status, $"{refused.Reason}; {report.Copied.Count} keys were copied", "remove the cause, and run this again with --overwrite");
        }

        await link.CloseAsync(target, cancel);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, report.WriteJson);
        else
            report.WriteText(invocation.Terminal);
        return report.IsComplete ? ExitCode.Ok : ExitCode.Refused;
    }

    private static TimeSpan TimeoutOf(TimeBudget budget) =>
        TimeSpan.FromMilliseconds(Math.Clamp(budget.Total / AisTime.NanosecondsPerMillisecond, 1, (long)TimeoutMax.TotalMilliseconds));

    private static async Task MigrateAsync(
        Terminal terminal, RedisSource source, HostLink link, ICheckpoint target, MigrationReport report, CancellationToken cancel)
    {
        using (var progress = new SectionProgress(terminal, 1))
        {
            progress.BeginCheckpoint();
            await new KeyCopier(link, target, report, progress).CopyAsync(source, cancel);
        }

        using (var progress = new SectionProgress(terminal, 1))
        {
            progress.BeginCheckpoint();
            await new KeyComparer(link, target, source, report, terminal.Clock).CompareAsync(progress, cancel);
        }

        report.EvictedKeys = source.CountEvictedKeys();
        report.OtherDatabases = source.OtherDatabases;
        report.Notes.AddRange(source.Notes);
    }

    private static async Task<ICheckpoint> OpenAsync(
        HostLink link, CheckpointName name, bool overwrites, List<string> notes, CancellationToken cancel)
    {
        var existing = await link.CallAsync(client => client.TryShowAsync(name, cancel), cancel);
        if (existing is { Attributes.Flags: not CreationFlags.WriteAllReplicas })
            throw CliFailure.Refused(AisStatus.BadFlags, $"{name} is asynchronous or collocated, so Redis clients cannot use it", "choose another name");
        if (existing is { NumSections: > 0 } && !overwrites)
            throw CliFailure.Refused(AisStatus.Exist, $"{name} has {existing.NumSections} keys; nothing was copied", "add --overwrite to replace those that Redis has too");
        var attributes = existing?.Attributes ?? RedisKeys.Attributes;
        if (RedisKeys.WarningFor(name, attributes with { RetentionDuration = existing?.RetentionDuration ?? AisTime.End }) is { } warning)
            notes.Add(warning);
        return await link.CallAsync(client => client.OpenExactlyAsync(name, attributes, OpenFlags.Read | OpenFlags.Write, cancel), cancel);
    }
}
