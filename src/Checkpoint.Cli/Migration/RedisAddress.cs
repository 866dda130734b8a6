using System.Globalization;
using StackExchange.Redis;

namespace Checkpoint.Cli.Migration;

/// <summary>Reads the URL of a Redis database, as redis-cli does.</summary>
internal static class RedisAddress
{
    /// <summary>Other users can see a command line, so the password may be given in this variable.</summary>
    public const string PasswordVariable = "REDISCLI_AUTH";

    private const int StandardPort = 6379;

    /// <exception cref="CliFailure">It is no such URL. The message does not repeat it, because it may have a password.</exception>
    public static ConfigurationOptions Parse(string text, Terminal terminal, TimeBudget budget)
    {
        var wrong = new CliFailure(ExitCode.Usage, "URL is not the address of a Redis database", "write redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS");
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { Scheme: "redis" or "rediss", Host: not "", Query: "", Fragment: "" })
            throw wrong;
        var path = url.AbsolutePath.TrimStart('/');
        if (!int.TryParse(path == "" ? "0" : path, NumberStyles.None, CultureInfo.InvariantCulture, out var database))
            throw wrong;
        var login = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        var milliseconds = (int)Math.Clamp(budget.Total / AisTime.NanosecondsPerMillisecond, 1, int.MaxValue / 2);
        return new()
        {
            EndPoints = { { url.IdnHost, url.Port > 0 ? url.Port : StandardPort } },
            DefaultDatabase = database,
            Ssl = url.Scheme == "rediss",
            User = login is [not "" and var user, _] ? user : null,
            Password = login[^1] == "" ? terminal.Variable(PasswordVariable) : login[^1],
            AllowAdmin = true,
            ConnectRetry = 1,
            ConnectTimeout = milliseconds,
            AsyncTimeout = milliseconds,
            SyncTimeout = milliseconds,
            ConfigurationChannel = "",
            TieBreaker = "",
            IncludeDetailInExceptions = false,
        };
    }
}
