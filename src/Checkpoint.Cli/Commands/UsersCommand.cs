using System.CommandLine;
using System.Text;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Users;

namespace Checkpoint.Cli.Commands;

/// <summary>Manages the file that <c>checkpoint.redis.users-file</c> names.</summary>
public static class UsersCommand
{
    private const int PasswordMinBytes = 12;

    /// <summary>HMAC would hash a longer one first, and that hash would be a second password.</summary>
    private const int PasswordMaxBytes = 64;

    public static Command Build(CommandTree tree) =>
        new("users", "Manage the users of the Redis protocol") { Set(tree), Remove(tree), List(tree) };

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
        var databases = new Option<int?>("--databases")
        {
            Description = "Give the user N databases in all. The added ones have the right of database 0, to CHECKPOINT.1 and so on",
            HelpName = "N",
        };
        var command = new Command("set", "Add or change a user; hosts notice within a second")
        {
            file, name, rights, databases, renews, reads,
        };
        tree.SetAction(command, async (invocation, parsed, cancel) =>
        {
            if (parsed.GetValue(renews) && parsed.GetValue(reads))
                throw new CliFailure(ExitCode.Usage, "--new-password and --password-stdin exclude each other");
            var given = parsed.GetValue(reads) ? await ReadPasswordAsync(invocation.Terminal, cancel) : null;
            string? made = null;
            var user = UsersEditor.Change(parsed.GetRequiredValue(file), parsed.GetRequiredValue(name), old =>
            {
                made = given is null && (old is null || parsed.GetValue(renews)) ? RedisUser.NewPassword() : null;
                var password = made is null ? given : Encoding.ASCII.GetBytes(made);
                return Changed(parsed.GetRequiredValue(name), old, password, parsed.GetValue(rights), parsed.GetValue(databases));
            });
            Print(invocation, [user!], made);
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
                Print(invocation, UsersEditor.Read(path));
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
            Print(invocation, UsersEditor.Read(parsed.GetRequiredValue(file)));
            return Task.CompletedTask;
        });
        return command;
    }

    private static RedisUser Changed(string name, RedisUser? old, byte[]? password, string[]? rights, int? databases)
    {
        try
        {
            var grants = rights is [_, ..] ? [.. rights.Select(RedisGrant.Parse)] : old?.Grants ?? [];
            if (databases is { } count)
                grants = NumberedDatabases.Fill(grants, count);
            return new(name, password is null ? old!.PasswordHash : RedisUser.HashOf(password), grants);
        }
        catch (FormatException wrong)
        {
            throw new CliFailure(ExitCode.Usage, wrong.Message, "'checkpoint users set --help' has examples");
        }
    }

    private static async Task<byte[]> ReadPasswordAsync(Terminal terminal, CancellationToken cancel)
    {
        var buffer = new byte[2 * PasswordMaxBytes];
        var length = await terminal.Input.ReadAtLeastAsync(buffer, buffer.Length, throwOnEndOfStream: false, cancel);
        var password = buffer.AsSpan(0, length).TrimEnd("\r\n"u8);
        return password.Length is >= PasswordMinBytes and <= PasswordMaxBytes && !password.ContainsAny("\0\r\n"u8)
            ? password.ToArray()
            : throw new CliFailure(ExitCode.Usage, $"a password must be one line of {PasswordMinBytes} to {PasswordMaxBytes} bytes");
    }

    private static void Print(Invocation invocation, IReadOnlyList<RedisUser> users, string? password = null)
    {
        if (!invocation.Json)
        {
            foreach (var user in users)
                invocation.Terminal.Out.WriteLine(
                    $"{user.Name}  {string.Join("  ", user.Grants.Select((grant, index) => $"{index}={grant}"))}");
            if (password is not null)
                invocation.Terminal.Out.WriteLine($"password (shown only now): {password}");
            return;
        }

        JsonOutput.Document(invocation.Terminal, json =>
        {
            json.WriteStartArray();
            foreach (var user in users)
            {
                json.WriteStartObject();
                json.WriteString("user", user.Name);
                json.WriteString("password", password);
                json.WriteStartArray("rights");
                foreach (var grant in user.Grants)
                    json.WriteStringValue($"{grant}");
                json.WriteEndArray();
                json.WriteEndObject();
            }

            json.WriteEndArray();
        });
    }
}
