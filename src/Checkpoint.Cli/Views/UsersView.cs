using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>Some users of a users file, with the limits of their databases.</summary>
/// <param name="password">The one that was just made for the only user, if any.</param>
internal sealed class UsersView(IReadOnlyList<RedisUser> users, IReadOnlyList<DatabaseLimit> limits, string? password)
{
    public void WriteText(TextWriter to)
    {
        foreach (var user in users)
        {
            var rights = string.Join("  ", user.Grants.Select((grant, index) => $"{index}={grant}"));
            to.WriteLine($"{user.Name}  {rights}{(user.OldPasswordHash is null ? "" : "  (the old password works too)")}");
        }

        foreach (var limit in users.SelectMany(LimitsOf).Distinct())
            to.WriteLine($"limit of {limit.Name}: {SizeText.Of(limit.MaxBytes)}{(limit.IsCache ? ", a cache" : "")}");
        if (password is not null)
            to.WriteLine($"password (shown only now): {password}");
    }

    public IEnumerable<UserJson> ToJson() => users.Select(user => new UserJson(
        user.Name,
        password,
        user.OldPasswordHash is not null,
        user.Grants.Select(grant => $"{grant}"),
        LimitsOf(user).Select(limit => new DatabaseLimitJson(limit.Name, limit.MaxBytes, limit.IsCache))));

    private IEnumerable<DatabaseLimit> LimitsOf(RedisUser user) => limits.Where(limit => user.Grants.Any(grant => grant.Name == limit.Name));
}

internal sealed record UserJson(
    string User, string? Password, bool HasOldPassword, IEnumerable<string> Rights, IEnumerable<DatabaseLimitJson> Limits);

internal sealed record DatabaseLimitJson(string Checkpoint, long BytesMax, bool Cache);
