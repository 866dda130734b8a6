using System.CommandLine;
using System.Text;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Users;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Commands;

/// <summary>Manages the file that <c>checkpoint.redis.users-file</c> names.</summary>
public static class UsersCommand
{
    public static Command Build(CommandTree tree) =>
        new("users", "Manage the users of the Redis protocol") { Set(tree), Limit(tree), Remove(tree), List(tree) };

    private static Argument<string> FileArgument() => new("FILE") { Description = "The users file; each host needs a copy" };

    private static Command Set(CommandTree tree)
    {
        var file = FileArgument();
        var name = new Argument<string>("USER") { Description = $"A client that gives only a password is '{RedisUser.DefaultName}'" };
        var rights = new Argument<string[]>("RIGHT")
        {
            Description = "write:CHECKPOINT or read:CHECKPOINT, for the databases 0, 1 and so on. Without any, the user's rights stay",
        };
        var renews = new Option<bool>("--new-password") { Description = "Make and print a random password, as for a new user" };
        var reads = new Option<bool>("--password-stdin") { Description = "Read the password from standard input" };
        var databases = Values.Number<int>(
            "--databases", "Give the user N databases in all. The added ones have the right of database 0, to CHECKPOINT.1 and so on", "N");
        var keeps = new Option<bool>("--keep-old-password") { Description = "With a new password: the present one works too" };
        var drops = new Option<bool>("--drop-old-password") { Description = "End a change that began with --keep-old-password" };
        var force = new Option<bool>("--force") { Description = "Accept a name that looks like a mistake" };
        var command = new Command("set", "Add or change a user; hosts notice within a second")
        {
            file, name, rights, databases, renews, reads, keeps, drops, force,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            var path = parsed.GetRequiredValue(file);
            if (parsed.GetValue(renews) && parsed.GetValue(reads))
                throw new CliFailure(ExitCode.Usage, "--new-password and --password-stdin exclude each other");
            if (parsed.GetValue(keeps) && (parsed.GetValue(drops) || !(parsed.GetValue(renews) || parsed.GetValue(reads))))
                throw new CliFailure(ExitCode.Usage, "--keep-old-password needs --new-password or --password-stdin, and no --drop-old-password");
            var change = new UserChange(parsed.GetRequiredValue(name), parsed.GetValue(rights) ?? [], parsed.GetValue(databases))
            {
                Password = parsed.GetValue(reads) ? await PasswordInput.ReadAsync(invocation.Terminal.Input, cancel) : null,
                KeepsOldPassword = parsed.GetValue(keeps),
                DropsOldPassword = parsed.GetValue(drops),
                AcceptsAnyName = parsed.GetValue(force),
            };
            string? made = null;
            UsersEditor.Change(path, change.Name, old =>
            {
                made = change.Password is null && (old is null || parsed.GetValue(renews)) ? RedisUser.NewPassword() : null;
                return (made is null ? change : change with { Password = Encoding.ASCII.GetBytes(made) }).ApplyTo(old);
            });
            Print(invocation, path, user => user.Name == change.Name, made);
        });
        return command;
    }

    private static Command Limit(CommandTree tree)
    {
        var file = FileArgument();
        var checkpoint = new Argument<string>("CHECKPOINT") { Description = "A checkpoint that a user may write" };
        var size = new Argument<string>("SIZE") { Description = "Such as 256MiB, or 'none'" };
        var cache = new Option<bool>("--cache") { Description = "At the limit, evict the keys that were written longest ago" };
        var force = new Option<bool>("--force") { Description = "Has no effect; accepted for scripts written for 0.10" };
        var command = new Command("limit", "Limit the memory of a database, or make it a cache") { file, checkpoint, size, cache, force };
        tree.SetAction(command, (invocation, parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            var name = parsed.GetRequiredValue(checkpoint);
            var limit = LimitOf(name, parsed.GetRequiredValue(size), parsed.GetValue(cache));
            var before = UsersEditor.Read(path);
            if (!before.Users.Any(user => user.Grants.Contains(new(name, MayWrite: true))) && before.Limits.All(old => old.Name != name))
                throw new CliFailure(ExitCode.Usage, $"no user of {path} may write {name}", $"'checkpoint users list {path}' shows the rights");
            UsersEditor.ChangeLimit(path, name, limit);
            Print(invocation, path, user => user.Grants.Any(grant => grant.Name == name));
            return Task.CompletedTask;
        });
        return command;
    }

    private static Command Remove(CommandTree tree)
    {
        var (file, name) = (FileArgument(), new Argument<string>("USER") { Description = "The user's name" });
        var command = new Command("remove", "Remove a user; hosts close its connections, and its checkpoints stay") { file, name };
        tree.SetAction(command, (invocation, parsed, _) =>
        {
            var (path, user) = (parsed.GetRequiredValue(file), parsed.GetRequiredValue(name));
            UsersEditor.Change(
                path, user, old => old is null ? throw new CliFailure(ExitCode.LocalFile, $"{path} has no user {user}") : null);
            if (invocation.Json)
                Print(invocation, path, _ => true);
            else
                invocation.Terminal.Out.WriteLine($"{user} removed");
            return Task.CompletedTask;
        });
        return command;
    }

    private static Command List(CommandTree tree)
    {
        var file = FileArgument();
        var command = new Command("list", "List the users with their rights") { file };
        tree.SetAction(command, (invocation, parsed, _) =>
        {
            Print(invocation, parsed.GetRequiredValue(file), _ => true);
            return Task.CompletedTask;
        });
        return command;
    }

    private static DatabaseLimit? LimitOf(string name, string size, bool isCache)
    {
        if (size == "none")
            return isCache ? throw new CliFailure(ExitCode.Usage, "a cache needs a limit") : null;
        if (!SizeText.TryParse(size, out var bytes, out var fault))
            throw new CliFailure(ExitCode.Usage, fault);
        return bytes >= DatabaseLimit.MinBytes
            ? new(name, bytes, isCache)
            : throw new CliFailure(ExitCode.Usage, $"a limit must be at least {SizeText.Of(DatabaseLimit.MinBytes)}, or 'none'");
    }

    private static void Print(Invocation invocation, string path, Func<RedisUser, bool> isShown, string? password = null)
    {
        var file = UsersEditor.Read(path);
        foreach (var warning in file.Warnings)
            invocation.Terminal.Error.WriteLine($"checkpoint: note: {warning}");
        var view = new UsersView([.. file.Users.Where(isShown)], file.Limits, password);
        if (invocation.Json)
            JsonOutput.Document(invocation.Terminal, view.ToJson(), ViewShapes.Default.UsersJson);
        else
            view.WriteText(invocation.Terminal.Out);
    }
}
