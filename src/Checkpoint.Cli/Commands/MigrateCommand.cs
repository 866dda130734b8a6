using System.CommandLine;
using System.Text.Json;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Export;
using Checkpoint.Cli.Migration;
using Checkpoint.Cli.Output;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;
using StackExchange.Redis;
using Command = System.CommandLine.Command;

namespace Checkpoint.Cli.Commands;

/// <summary>Copies one database of a running Redis into a checkpoint.</summary>
public static class MigrateCommand
{
    public static Command Build(CommandTree tree)
    {
        var url = new Argument<string>("URL") { Description = $"redis://HOST:PORT/DATABASE, or rediss://. The password may be in {RedisAddress.PasswordVariable}" };
        var name = Values.Name();
        var overwrite = new Option<bool>("--overwrite") { Description = "Copy into a checkpoint that has keys, and overwrite those of the same names" };
        var command = new Command("migrate", "Copy the keys of a running Redis, with their types and expirations") { url, name, overwrite };
        tree.SetAction(command, (invocation, parsed, cancel) =>
            RunAsync(invocation, parsed.GetRequiredValue(url), parsed.GetRequiredValue(name), parsed.GetValue(overwrite), cancel));
        return command;
    }

    private static async Task<int> RunAsync(Invocation invocation, string url, CheckpointName name, bool overwrites, CancellationToken cancel)
    {
        var address = RedisAddress.Parse(url, invocation.Terminal, invocation.Budget);
        await using var link = await (invocation with { Budget = invocation.Budget.ForEach() }).ConnectAsync(cancel);
        var protocol = await link.ProtocolAsync(cancel);
        if (protocol is null or < ProtocolFor.Collections)
            throw CliFailure.Refused(AisStatus.NotSupported, "migrate needs host protocol 6", "upgrade every host, then run 'checkpoint upgrade'");
        KeyCopier? copier = null;
        try
        {
            await using var redis = await ConnectionMultiplexer.ConnectAsync(address);
            var server = redis.GetServer(address.EndPoints[0]);
            if (server.ServerType != ServerType.Standalone)
                throw new CliFailure(ExitCode.Usage, "URL names a Sentinel or a Redis Cluster", "name one Redis that has all keys");
            var source = new RedisSource(server, address.DefaultDatabase!.Value, invocation.Terminal.Clock);
            var others = await source.OtherDatabasesAsync();
            var target = await OpenAsync(link, name, overwrites, cancel);
            using (var progress = new SectionProgress(invocation.Terminal, 1))
            {
                progress.BeginCheckpoint();
                copier = new(link, target, progress);
                await copier.CopyAsync(source.ReadAllAsync(), cancel);
            }

            await link.CloseAsync(target, cancel);
            Report(invocation, name, copier, others);
            return copier.LeftOut.Count == 0 ? ExitCode.Ok : ExitCode.Refused;
        }
        catch (Exception failed) when (failed is RedisException or RedisTimeoutException)
        {
            throw new CliFailure(ExitCode.Unreachable, $"Redis cannot be read: {CauseOf(failed)}; {Copied()}", "check the URL and the password");
        }
        catch (CheckpointException refused) when (copier is not null)
        {
            throw CliFailure.Refused(refused.Status, $"{refused.Reason}; {Copied()}", "remove the cause, and run this again with --overwrite");
        }

        string Copied() => $"{copier?.Copied ?? 0} keys were copied";
    }

    /// <summary>For a failed connection, the library's own message advises options that this command does not have.</summary>
    private static string CauseOf(Exception failed) => failed switch
    {
        RedisConnectionException { FailureType: ConnectionFailureType.AuthenticationFailure } => "the login or the TLS handshake has failed",
        RedisConnectionException => "it does not answer, or has closed the connection",
        _ => failed.Message,
    };

    private static async Task<ICheckpoint> OpenAsync(HostLink link, CheckpointName name, bool overwrites, CancellationToken cancel)
    {
        var existing = await link.CallAsync(client => client.TryShowAsync(name, cancel), cancel);
        if (existing is { Attributes.Flags: not CreationFlags.WriteAllReplicas })
            throw CliFailure.Refused(AisStatus.BadFlags, $"{name} is asynchronous or collocated, so Redis clients cannot use it", "choose another name");
        if (existing is { NumSections: > 0 } && !overwrites)
            throw CliFailure.Refused(AisStatus.Exist, $"{name} has {existing.NumSections} keys; nothing was copied", "add --overwrite to replace those that Redis has too");
        var attributes = existing?.Attributes ?? RedisKeys.Attributes;
        return await link.CallAsync(client => client.OpenExactlyAsync(name, attributes, OpenFlags.Write, cancel), cancel);
    }

    private static void Report(Invocation invocation, CheckpointName name, KeyCopier copier, List<string> others)
    {
        var terminal = invocation.Terminal;
        if (invocation.Json)
        {
            JsonOutput.Document(terminal, json => WriteJson(json, name, copier, others));
            return;
        }

        foreach (var (key, reason) in copier.LeftOut)
            terminal.Error.WriteLine($"checkpoint: not copied: {EscapedText.Quoted(key)}: {reason}");
        foreach (var number in others)
            terminal.Error.WriteLine($"checkpoint: note: Redis also has keys in database {number}, which needs a run and a checkpoint of its own");
        terminal.Out.WriteLine($"{name}: {copier.Copied} keys copied, {SizeText.Of(copier.Bytes)}; {copier.LeftOut.Count} not copied");
    }

    private static void WriteJson(Utf8JsonWriter json, CheckpointName name, KeyCopier copier, List<string> others)
    {
        json.WriteStartObject();
        json.WriteString("safCkpt", name.ToString());
        json.WriteNumber("keys", copier.Copied);
        json.WriteNumber("bytes", copier.Bytes);
        json.WriteStartArray("notCopied");
        foreach (var (key, reason) in copier.LeftOut)
        {
            json.WriteStartObject();
            json.WriteString("key", key);
            json.WriteString("reason", reason);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("otherDatabases");
        others.ForEach(json.WriteStringValue);
        json.WriteEndArray();
        json.WriteEndObject();
    }
}
