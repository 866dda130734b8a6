using System.Text;
using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Users;

/// <summary>
/// Changes a users file atomically, and keeps its comments, owner and permissions. Its members throw <see cref="CliFailure"/>.
/// </summary>
internal static class UsersEditor
{
    public static IReadOnlyList<RedisUser> Read(string path) => Guard(() => UsersFile.Read(path));

    /// <param name="change">Gets the user, or null if there is none. Returns null to remove the user.</param>
    public static RedisUser? Change(string path, string name, Func<RedisUser?, RedisUser?> change) => Guard(() =>
    {
        path = File.Exists(path) ? FileCalls.RealPath(path) : Path.GetFullPath(path);
        using var turn = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        var old = FileCalls.StatusOf(path);
        var user = change(old is null ? null : UsersFile.Read(path).FirstOrDefault(user => user.Name == name));
        var others = old is null ? [] : File.ReadAllLines(path).Where(line => line.Trim().Split(' ', '\t')[0] != name);
        var text = Encoding.UTF8.GetBytes(string.Concat(others.Concat(user is null ? [] : [user.Line]).Select(line => $"{line}\n")));
        if (text.Length > UsersFile.MaxBytes)
            throw new IOException($"it would have more than {UsersFile.MaxBytes} bytes");

        using var file = new AtomicFile(path, AtomicFile.OwnerOnly | UnixFileMode.GroupRead);
        if (old is { } status && !file.TryKeepAccess(status))
            throw new IOException($"{path} would lose its owner or group, and the host might not read it; run this as its owner");
        file.Stream.Write(text);
        file.Commit(replaces: true);
        return user;
    });

    private static T Guard<T>(Func<T> work)
    {
        try
        {
            return work();
        }
        catch (Exception unusable) when (UsersFile.IsUnusable(unusable) || unusable is ArgumentException)
        {
            throw new CliFailure(ExitCode.LocalFile, $"the users file cannot be used: {unusable.Message}");
        }
    }
}
