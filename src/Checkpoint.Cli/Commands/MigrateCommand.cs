using System.CommandLine;
using Checkpoint.Cli.Connection;
using Checkpoint.Cli.Migration;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Commands;

/// <summary>Copies one database of a running Redis into a checkpoint, or back.</summary>
public static class MigrateCommand
{
    public static Command Build(CommandTree tree)
    {
        var url = new Argument<string>("URL")
        {
            Description = $"redis://HOST:PORT/DATABASE, rediss:// or valkey://. The password may be in {RedisAddress.PasswordVariable}",
        };
        var name = Values.Name("The checkpoint's name; --check takes none");
        name.Arity = ArgumentArity.ZeroOrOne;
        var overwrite = Switch("--overwrite", "Copy into a target that has keys, and overwrite those of the same names");
        var check = Switch("--check", "Copy nothing, and name the keys and commands of Redis that Checkpoint lacks; needs no cluster");
        var ignore = Switch("--ignore-missing-commands", "Succeed although Redis has run commands that Checkpoint lacks");
        var otherKeys = Switch("--allow-other-keys", "With --overwrite: succeed although the target keeps keys that the source lacks");
        var empty = Switch("--allow-empty", "Succeed although the source has no keys");
        var stale = Switch("--allow-stale-replica", "Read a replica that does not hear from its master, and so may lack writes");
        var back = Switch("--to-redis", "Copy the other way, from the checkpoint to Redis or Valkey");
        var certificate = FileOption("--redis-certificate", "The client certificate for a Redis with TLS");
        var key = FileOption("--redis-key", "Its private key [default: in the certificate's file]");
        var authority = FileOption("--redis-authority", "The authority of Redis's own certificate [default: those of this machine]");
        var command = new Command("migrate", "Copy keys from or to a running Redis, with their types and expirations")
        {
            url, name, overwrite, check, ignore, otherKeys, empty, stale, back, certificate, key, authority,
        };
        tree.SetAction(command, (invocation, parsed, cancel) =>
        {
            var address = RedisAddress.Parse(parsed.GetRequiredValue(url), invocation.Terminal);
            var tls = new RedisTls(parsed.GetValue(certificate), parsed.GetValue(key), parsed.GetValue(authority));
            var report = new MigrationReport(parsed.GetValue(name))
            {
                IsCheck = parsed.GetValue(check),
                IsToRedis = parsed.GetValue(back),
                IgnoresMissingCommands = parsed.GetValue(ignore),
                AllowsOtherKeys = parsed.GetValue(otherKeys),
                AllowsEmpty = parsed.GetValue(empty),
                AllowsStaleReplica = parsed.GetValue(stale),
            };
            var run = new MigrationRun(invocation, address, tls.For(address), report);
            return RunAsync(invocation, run, parsed.GetValue(name), parsed.GetValue(overwrite), cancel);
        });
        return command;
    }

    private static Option<bool> Switch(string name, string description) => new(name) { Description = description };

    private static Option<string?> FileOption(string name, string description) => new(name) { Description = description, HelpName = "FILE" };

    private static async Task<int> RunAsync(Invocation invocation, MigrationRun run, CheckpointName? name, bool overwrites, CancellationToken cancel)
    {
        var report = run.Report;
        if (report.IsCheck && (name is not null || overwrites || report.IsToRedis))
            throw new CliFailure(ExitCode.Usage, "--check reads only Redis", "leave out NAME, --overwrite and --to-redis");
        if (report is { IsToRedis: true, IgnoresMissingCommands: true })
            throw new CliFailure(ExitCode.Usage, "--to-redis checks no commands", "leave out --ignore-missing-commands");
        if (name is not null)
            await run.CopyAsync(name, overwrites, cancel);
        else if (report.IsCheck)
            await run.CheckAsync(cancel);
        else
            throw new CliFailure(ExitCode.Usage, "NAME is missing", "name the checkpoint, or add --check");
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, report.ToJson(), MigrationShapes.Default.MigrationJson);
        else
            report.WriteText(invocation.Terminal);
        return report.IsComplete && report.HasAllCommands ? ExitCode.Ok : ExitCode.Refused;
    }
}
