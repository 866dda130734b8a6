namespace Checkpoint.Protocol;

/// <summary>
/// The users of the Redis protocol and the limits of their databases, one on each line. Empty lines and those that begin with # are ignored.
/// </summary>
/// <param name="Warnings">About lines that are valid, and probably do not do what their author meant.</param>
public sealed record UsersFile(IReadOnlyList<RedisUser> Users, IReadOnlyList<DatabaseLimit> Limits, IReadOnlyList<string> Warnings)
{
    /// <summary>Hosts read the file every second.</summary>
    public const int MaxBytes = 256 * 1024;

    /// <summary>Whether <see cref="Read"/> throws this for a file that cannot be used.</summary>
    public static bool IsUnusable(Exception failure) => failure is IOException or UnauthorizedAccessException or FormatException;

    /// <inheritdoc cref="Parse"/>
    public static UsersFile Read(string path) => Parse(path, ReadText(path));

    /// <summary>It refuses a file that is too large, or that everybody may change.</summary>
    public static string ReadText(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        if (!file.CanSeek || file.Length > MaxBytes)
            throw new FormatException($"{path} must be a file of at most {MaxBytes} bytes");
        if (!OperatingSystem.IsWindows() && File.GetUnixFileMode(file.SafeFileHandle).HasFlag(UnixFileMode.OtherWrite))
            throw new IOException($"everybody may change {path}: chmod 640 {path}");
        using var reader = new StreamReader(file);
        return reader.ReadToEnd();
    }

    /// <summary>An error names the line but never quotes it, since it may have a password.</summary>
    public static UsersFile Parse(string path, string text)
    {
        OrderedDictionary<string, RedisUser> users = [];
        OrderedDictionary<string, (DatabaseLimit Limit, string Place)> limits = [];
        List<string> warnings = [];
        foreach (var (number, line) in LinesOf(text))
        {
            var place = $"{path}, line {number}";
            try
            {
                if (line.Contains('\0', StringComparison.Ordinal))
                    throw new FormatException("this is not UTF-8: save the file as UTF-8");
                if (DatabaseLimit.Parse(line) is { } limit)
                {
                    AddOnce(limits, limit.Name, (limit, place), "the limit of");
                    continue;
                }

                var user = RedisUser.Parse(line);
                AddOnce(users, user.Name, user, "the user");
                warnings.AddRange(user.Grants.Select(grant => grant.Mistake).OfType<string>().Select(mistake => $"{place}: {mistake}"));
            }
            catch (FormatException wrong)
            {
                throw new FormatException($"{place}: {wrong.Message}", wrong);
            }
        }

        var written = users.Values.SelectMany(user => user.Grants).Where(grant => grant.MayWrite).Select(grant => grant.Name).ToHashSet();
        warnings.AddRange(
            from entry in limits.Values
            where !written.Contains(entry.Limit.Name)
            select $"{entry.Place}: the limit has no effect, because no user may write that checkpoint");
        return new([.. users.Values], [.. limits.Values.Select(entry => entry.Limit)], warnings);
    }

    private static void AddOnce<T>(OrderedDictionary<string, T> all, string name, T value, string what)
    {
        if (all.ContainsKey(name))
            throw new FormatException($"{what} {name} is there twice");
        all.Add(name, value);
    }

    private static IEnumerable<(int Number, string Line)> LinesOf(string text) =>
        text.Split(["\r\n", "\r", "\n"], StringSplitOptions.None)
            .Select((line, index) => (Number: index + 1, Line: line.Trim(' ', '\t')))
            .Where(numbered => numbered.Line is not ("" or ['#', ..]));
}
