using System.Text;
using Checkpoint.Cli.Files;

namespace Checkpoint.Cli.Users;

/// <summary>
/// Changes a users file atomically, and keeps its comments, owner and permissions. Its members throw <see cref="CliFailure"/>.
/// </summary>
internal static class UsersEditor
{
    public static UsersFile Read(string path) => Guard(() => UsersFile.Read(path));

    /// <param name="change">Gets the user, or null if there is none. Returns null to remove the user.</param>
    public static void Change(string path, string name, Func<RedisUser?, RedisUser?> change) => Replace(
        path, line => line.Trim().Split(' ', '\t')[0] == name, file => change(file.Users.FirstOrDefault(user => user.Name == name))?.Line);

    /// <param name="limit">Null removes it.</param>
    public static void ChangeLimit(string path, string name, DatabaseLimit? limit) =>
        Replace(path, line => DatabaseLimit.Parse(line)?.Name == name, _ => limit?.Line);

    /// <param name="successorOf">Makes the line that takes the place of the old one, or null for none.</param>
    private static void Replace(string path, Predicate<string> isOld, Func<UsersFile, string?> successorOf) => Guard(() =>
    {
        path = File.Exists(path) ? FileCalls.RealPath(path) : Path.GetFullPath(path);
        using var turn = new FileStream($"{path}.lock", FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        var old = FileCalls.StatusOf(path);
        var successor = successorOf(old is null ? new([], [], []) : UsersFile.Read(path));
        var others = old is null ? [] : File.ReadAllLines(path).Where(line => !isOld(line));
        var text = Encoding.UTF8.GetBytes(string.Concat(others.Concat(successor is null ? [] : [successor]).Select(line => $"{line}\n")));
        if (text.Length > UsersFile.MaxBytes)
            throw new IOException($"it would have more than {UsersFile.MaxBytes} bytes");

        using var file = new AtomicFile(path, AtomicFile.OwnerOnly | UnixFileMode.GroupRead);
        if (old is { } status && !file.TryKeepAccess(status))
            throw new IOException($"{path} would lose its owner or group, and the host might not read it; run this as its owner");
        file.Stream.Write(text);
        file.Commit(replaces: true);
        return successor;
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
