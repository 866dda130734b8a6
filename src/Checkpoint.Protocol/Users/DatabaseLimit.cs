using System.Globalization;

namespace Checkpoint.Protocol;

/// <summary>
/// The memory that Redis clients may fill in one checkpoint. It is a line of a <see cref="UsersFile"/>.
/// </summary>
/// <param name="Name">The checkpoint's name as text.</param>
/// <param name="IsCache">At the limit, the keys that were written longest ago are evicted. Otherwise writes are refused.</param>
public sealed record DatabaseLimit(string Name, long MaxBytes, bool IsCache)
{
    /// <summary>The lowest limit. A lower one is more likely a forgotten unit.</summary>
    public const long MinBytes = 64 * 1024;

    /// <summary>No user's name has a colon, so no user's line begins with this.</summary>
    private const string Prefix = "limit:";

    private const string Cache = "cache";

    /// <exception cref="FormatException">It is too low.</exception>
    public long MaxBytes { get; } = MaxBytes >= MinBytes ? MaxBytes : throw new FormatException("a limit must be at least 64 KiB");

    /// <summary>The fields, separated by spaces.</summary>
    public string Line => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{RedisUser.Escaped(Name)} {MaxBytes}{(IsCache ? $" {Cache}" : "")}");

    /// <returns>Null if the line is of another kind.</returns>
    /// <exception cref="FormatException">It is no <see cref="Line"/>.</exception>
    public static DatabaseLimit? Parse(string line)
    {
        if (RedisUser.FieldsOf(line) is not [var first, .. var rest] || !first.StartsWith(Prefix, StringComparison.Ordinal))
            return null;
        if (rest is not ([_] or [_, Cache]) || !long.TryParse(rest[0], NumberStyles.None, CultureInfo.InvariantCulture, out var bytes))
            throw new FormatException($"a limit must be {Prefix}CHECKPOINT, a number of bytes, and optionally '{Cache}'");
        return new(Uri.UnescapeDataString(first[Prefix.Length..]), bytes, IsCache: rest.Length == 2);
    }
}
