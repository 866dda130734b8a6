namespace Checkpoint.Protocol;

/// <summary>The users of the Redis protocol, one on each line. Empty lines and those that begin with # are ignored.</summary>
public static class UsersFile
{
    /// <summary>Hosts read the file every second.</summary>
    public const int MaxBytes = 256 * 1024;

    /// <summary>Whether <see cref="Read"/> throws this for a file that cannot be used.</summary>
    public static bool IsUnusable(Exception failure) => failure is IOException or UnauthorizedAccessException or FormatException;

    /// <summary>An error names the line but never quotes it, since it may have a password.</summary>
    public static IReadOnlyList<RedisUser> Read(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (!file.CanSeek || file.Length > MaxBytes)
            throw new FormatException($"{path} must be a file of at most {MaxBytes} bytes");
        if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(file.SafeFileHandle).HasFlag(UnixFileMode.OtherWrite))
            throw new IOException($"everybody may change {path}: chmod 640 {path}");
        using var reader = new StreamReader(file);
        OrderedDictionary<string, RedisUser> users = [];
        for (var number = 1; reader.ReadLine()?.Trim(' ', '\t') is { } line; number++)
        {
            try
            {
                if (line is not ("" or ['#', ..]) && RedisUser.Parse(line) is var user && !users.TryAdd(user.Name, user))
                    throw new FormatException($"the user {user.Name} is there twice");
            }
            catch (FormatException wrong)
            {
                throw new FormatException($"{path}, line {number}: {wrong.Message}", wrong);
            }
        }

        return [.. users.Values];
    }
}
