using System.Data.Common;
using System.Text;
using System.Text.RegularExpressions;

namespace Checkpoint.Host.Configuration;

/// <summary>Translates the two forms of connection string that libpq reads, a URL and <c>keyword=value</c> pairs, into Npgsql's.</summary>
internal static partial class LibpqString
{
    private const string SocketDirectory = "/var/run/postgresql";
    private const string StandardPort = "5432";

    /// <summary>Keywords whose value means the same to Npgsql.</summary>
    private static readonly Dictionary<string, string> Keywords = new()
    {
        ["dbname"] = "Database",
        ["user"] = "Username",
        ["password"] = "Password",
        ["passfile"] = "Passfile",
        ["connect_timeout"] = "Timeout",
        ["client_encoding"] = "Client Encoding",
        ["options"] = "Options",
        ["application_name"] = "Application Name",
        ["keepalives_idle"] = "Tcp Keepalive Time",
        ["keepalives_interval"] = "Tcp Keepalive Interval",
        ["sslcert"] = "SSL Certificate",
        ["sslkey"] = "SSL Key",
        ["sslpassword"] = "SSL Password",
        ["sslrootcert"] = "Root Certificate",
        ["sslnegotiation"] = "SSL Negotiation",
        ["channel_binding"] = "Channel Binding",
        ["gssencmode"] = "GSS Encryption Mode",
        ["krbsrvname"] = "Kerberos Service Name",
        ["target_session_attrs"] = "Target Session Attributes",
    };

    /// <returns>A string that is already in Npgsql's form is returned unchanged.</returns>
    /// <exception cref="FormatException">The message follows the key's name, and holds no part of a password.</exception>
    public static string ForNpgsql(string text)
    {
        text = text.Trim();
        if (Url().Match(text) is { Success: true } url)
            return Translate(OfUrl(url));
        if (Scheme().IsMatch(text))
            throw new FormatException("is a URL that cannot be read: write postgresql://user@host:port/database, and in a password %40 for @ and %2F for /");
        return NpgsqlOnly().IsMatch(text) || !LibpqStart().IsMatch(text) ? text : Translate(OfPairs(text));
    }

    private static IEnumerable<(string Keyword, string Value)> OfUrl(Match url)
    {
        var servers = url.Groups["servers"].Value.Split(',').Select(server => Server().Match(server)).ToList();
        yield return ("host", string.Join(',', servers.Select(server => Uri.UnescapeDataString(server.Groups["host"].Value.Trim('[', ']')))));
        yield return ("port", string.Join(',', servers.Select(server => server.Groups["port"].Value)));
        foreach (var keyword in new[] { "user", "password", "dbname" })
            yield return (keyword, Uri.UnescapeDataString(url.Groups[keyword].Value));
        foreach (var parameter in url.Groups["query"].Value.Split('&', StringSplitOptions.RemoveEmptyEntries))
        {
            yield return parameter.Split('=', 2) switch
            {
                ["ssl", "true"] => ("sslmode", "require"),
                [var keyword, var value] => (Uri.UnescapeDataString(keyword), Uri.UnescapeDataString(value)),
                _ => throw new FormatException("has a parameter without '=': write %26 for & in a value"),
            };
        }
    }

    private static IEnumerable<(string Keyword, string Value)> OfPairs(string text)
    {
        for (var at = 0; at < text.Length;)
        {
            var pair = Pair().Match(text, at);
            if (!pair.Success)
                throw new FormatException($"cannot be read from character {at + 1} on: write keyword=value, and a value with spaces in single quotes");
            at += pair.Length;
            yield return (pair.Groups["keyword"].Value, Escape().Replace(pair.Groups["value"].Value, "$1"));
        }
    }

    private static string Translate(IEnumerable<(string Keyword, string Value)> pairs)
    {
        OrderedDictionary<string, string> given = [];
        foreach (var (keyword, value) in pairs.Where(pair => pair.Value.Length > 0))
            given[keyword] = value;
        var text = new StringBuilder();
        var (host, port) = Servers(given);
        DbConnectionStringBuilder.AppendKeyValuePair(text, "Host", host);
        DbConnectionStringBuilder.AppendKeyValuePair(text, "Port", port);
        given.TryAdd("dbname", Environment.GetEnvironmentVariable("PGDATABASE") ?? given.GetValueOrDefault("user") ?? Environment.GetEnvironmentVariable("PGUSER") ?? Environment.UserName);
        foreach (var (keyword, value) in given.Where(pair => pair.Key is not ("host" or "hostaddr" or "port")))
        {
            if (Translate(keyword, value, given) is var (name, meaning))
                DbConnectionStringBuilder.AppendKeyValuePair(text, name, meaning);
        }

        return text.ToString();
    }

    /// <returns>Null if no Npgsql setting is needed.</returns>
    private static (string Name, string Value)? Translate(string keyword, string value, OrderedDictionary<string, string> given) => (keyword, value) switch
    {
        // With an authority libpq verifies the server's certificate also where only encryption is asked for.
        ("sslmode", "require") when given.ContainsKey("sslrootcert") => ("SSL Mode", given["sslrootcert"] == "system" ? "VerifyFull" : "VerifyCA"),
        ("sslmode", "disable" or "allow" or "prefer" or "require" or "verify-ca" or "verify-full") => ("SSL Mode", value.Replace("-", "", StringComparison.Ordinal)),
        ("sslmode", _) => throw new FormatException("has an sslmode that is none of disable, allow, prefer, require, verify-ca, verify-full"),
        ("sslrootcert", "system") => given.ContainsKey("sslmode") ? null : ("SSL Mode", "VerifyFull"),
        ("keepalives", _) => ("Tcp Keepalive", value == "0" ? "false" : "true"),
        ("load_balance_hosts", "random" or "disable") => ("Load Balance Hosts", value == "random" ? "true" : "false"),
        ("fallback_application_name", _) => given.ContainsKey("application_name") ? null : ("Application Name", value),
        _ when Keywords.TryGetValue(keyword, out var name) => (name, value),
        _ => throw new FormatException(
            $"has {(given.IndexOf("password") is >= 0 and var at && at + 1 == given.IndexOf(keyword) ? "a keyword after the password" : keyword)}, which is not supported. "
            + $"These are: host, hostaddr, port, sslmode, keepalives, load_balance_hosts, {string.Join(", ", Keywords.Keys)}"),
    };

    private static (string Host, string Port) Servers(OrderedDictionary<string, string> given)
    {
        if (given.ContainsKey("host") && given.ContainsKey("hostaddr"))
            throw new FormatException("has both host and hostaddr: keep one");
        var hosts = (given.GetValueOrDefault("host") ?? given.GetValueOrDefault("hostaddr") ?? Environment.GetEnvironmentVariable("PGHOST") ?? SocketDirectory).Split(',');
        var ports = (given.GetValueOrDefault("port") ?? Environment.GetEnvironmentVariable("PGPORT") ?? "").Split(',');
        if ((ports.Length > 1 && ports.Length != hosts.Length) || !ports.All(port => port.All(char.IsAsciiDigit)))
            throw new FormatException("must have one port, or one for each host, and each must be a number");
        return hosts is [var only]
            ? (only, PortOf(0))
            : (string.Join(',', hosts.Select((host, index) => $"{(host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host)}:{PortOf(index)}")), StandardPort);

        string PortOf(int index) => ports[Math.Min(index, ports.Length - 1)] is { Length: > 0 } port ? port : StandardPort;
    }

    [GeneratedRegex(@"^postgres(?:ql)?://(?:(?<user>[^:@/]*)(?::(?<password>[^@/]*))?@)?(?<servers>(?:(?:\[[^\]@/]*\]|[^:,@/?]*)(?::[0-9]*)?(?:,|(?=[/?]|$)))+)(?:/(?<dbname>[^?@]*))?(?:\?(?<query>.*))?$", RegexOptions.None, matchTimeoutMilliseconds: 5000)]
    private static partial Regex Url();

    [GeneratedRegex(@"^(?<host>\[.*\]|[^:]*)(?::(?<port>.*))?$")]
    private static partial Regex Server();

    [GeneratedRegex(@"^[\w:+]+://")]
    private static partial Regex Scheme();

    [GeneratedRegex(@"(?:^|;)\s*(?:database|db)\s*=", RegexOptions.IgnoreCase)]
    private static partial Regex NpgsqlOnly();

    /// <summary>A lower-case keyword whose value does not end in a semicolon.</summary>
    [GeneratedRegex(@"^[a-z_]+\s*=\s*(?:'|[^\s;]*(?:\s|$))")]
    private static partial Regex LibpqStart();

    [GeneratedRegex(@"\G(?<keyword>[a-z_]+)\s*=\s*(?:'(?<value>(?:\\.|[^'\\])*)'|(?!')(?<value>(?:\\.|[^\s\\])*))(?:\s+|$)")]
    private static partial Regex Pair();

    [GeneratedRegex(@"\\(.)")]
    private static partial Regex Escape();
}
