namespace Checkpoint.Cli.Users;

/// <summary>Frameworks expect the 16 databases of Redis, and keep caches apart from locks by their numbers.</summary>
internal static class NumberedDatabases
{
    public const int OfRedis = 16;

    /// <summary>Adds rights up to the count. Each is that of database 0, for its checkpoint's name with a dot and the number.</summary>
    /// <exception cref="FormatException">There are no rights or too many, or a new name is too long or in the list already.</exception>
    public static IReadOnlyList<RedisGrant> Fill(IReadOnlyList<RedisGrant> grants, int count)
    {
        if (grants.Count == 0)
            throw new FormatException("--databases needs the right to database 0, such as write:CHECKPOINT");
        if (count < grants.Count || count > RedisUser.GrantsMax)
            throw new FormatException($"--databases must be {grants.Count} to {RedisUser.GrantsMax} for this user");

        var numbers = Enumerable.Range(grants.Count, count - grants.Count);
        var added = numbers.Select(number => RedisGrant.Parse($"{grants[0]}.{number}")).ToList();
        if (added.Find(grant => grants.Any(given => given.Name == grant.Name)) is { } twice)
            throw new FormatException($"--databases would make {twice.Name} two databases, so name each right instead");
        return [.. grants, .. added];
    }
}
