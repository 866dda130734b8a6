using System.Text;
using Checkpoint.Cli.Files;
using Checkpoint.Cli.Users;

namespace Checkpoint.Cli.Serving;

/// <summary>
/// The user of <c>serve --redis</c>. Its password is kept in the private data directory, so that the address stays the same.
/// </summary>
public static class ServedRedis
{
    public const string UsersName = "redis-users";
    private const string PasswordName = "redis-password";

    private static readonly RedisGrant First = new("redis", MayWrite: true);

    /// <summary>Makes the users file at the first start.</summary>
    /// <returns>What goes before the host in an address; empty if the user was removed or has another password now.</returns>
    public static string LoginOf(string directory)
    {
        var (users, kept) = (Path.Combine(directory, UsersName), Path.Combine(directory, PasswordName));
        if (!File.Exists(users))
        {
            var made = Encoding.ASCII.GetBytes(RedisUser.NewPassword());
            using var file = new AtomicFile(kept, AtomicFile.OwnerOnly);
            file.Stream.Write(made);
            file.Commit(replaces: true);
            UsersEditor.Change(users, RedisUser.DefaultName, _ => new(RedisUser.DefaultName, RedisUser.HashOf(made), [First]));
        }

        // A directory of release 0.4 gets the other databases too. A user whose rights were changed is left alone.
        if (UsersEditor.Read(users).Users.Any(user => user.Name == RedisUser.DefaultName && user.Grants.SequenceEqual([First])))
            UsersEditor.Change(
                users,
                RedisUser.DefaultName,
                user => new(user!.Name, user.PasswordHash, NumberedDatabases.Fill(user.Grants, NumberedDatabases.OfRedis))
                {
                    OldPasswordHash = user.OldPasswordHash,
                });

        var password = File.Exists(kept) ? File.ReadAllBytes(kept) : [];
        var isValid = UsersEditor.Read(users).Users
            .Any(user => user.Name == RedisUser.DefaultName && user.PasswordHashes.Any(hash => RedisUser.IsHashOf(hash, password)));
        return isValid ? $"{RedisUser.DefaultName}:{Encoding.ASCII.GetString(password)}@" : "";
    }
}
