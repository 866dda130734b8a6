using System.Text.Json;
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

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartArray();
        foreach (var user in users)
        {
            json.WriteStartObject();
            json.WriteString("user", user.Name);
            json.WriteString("password", password);
            json.WriteBoolean("hasOldPassword", user.OldPasswordHash is not null);
            json.WriteStartArray("rights");
            foreach (var grant in user.Grants)
                json.WriteStringValue($"{grant}");
            json.WriteEndArray();
            WriteLimits(json, user);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private void WriteLimits(Utf8JsonWriter json, RedisUser user)
    {
        json.WriteStartArray("limits");
        foreach (var limit in LimitsOf(user))
        {
            json.WriteStartObject();
            json.WriteString("checkpoint", limit.Name);
            json.WriteNumber("bytesMax", limit.MaxBytes);
            json.WriteBoolean("cache", limit.IsCache);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private IEnumerable<DatabaseLimit> LimitsOf(RedisUser user) => limits.Where(limit => user.Grants.Any(grant => grant.Name == limit.Name));
}
