using System.Globalization;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Migration;

/// <summary>The URL of a Redis database, read as redis-cli does.</summary>
/// <param name="Login">The arguments of AUTH; none without a user and a password.</param>
internal sealed record RedisAddress(string Host, int Port, bool UsesTls, int Database, string[] Login)
{
    /// <summary>Other users can see a command line, so the password may be given in this variable.</summary>
    public const string PasswordVariable = "REDISCLI_AUTH";

    private const int StandardPort = 6379;

    /// <exception cref="CliFailure">It is no such URL. The message does not repeat it, because it may have a password.</exception>
    public static RedisAddress Parse(string text, Terminal terminal)
    {
        if (!text.Contains("://", StringComparison.Ordinal) && (File.Exists(text) || Path.GetExtension(text) is ".rdb" or ".aof"))
            throw new CliFailure(ExitCode.Usage, "migrate reads a running Redis, and no file", HowToServe(Path.GetFullPath(text)));
        var wrong = new CliFailure(ExitCode.Usage, "URL is not the address of a Redis database", "write redis://[USER:PASSWORD@]HOST[:PORT][/DATABASE], or rediss:// for TLS");
        if (!Uri.TryCreate(text, UriKind.Absolute, out var url)
            || url is not { Scheme: "redis" or "rediss" or "valkey" or "valkeys", Host: not "", Port: not 0, Query: "", Fragment: "" })
            throw wrong;
        var path = url.AbsolutePath.TrimStart('/');
        if (!int.TryParse(path == "" ? "0" : path, NumberStyles.None, CultureInfo.InvariantCulture, out var database))
            throw wrong;
        return new(url.IdnHost, url.Port > 0 ? url.Port : StandardPort, url.Scheme is "rediss" or "valkeys", database, LoginOf(url, terminal));
    }

    private static string HowToServe(string file)
    {
        const string Server = "redis-server --bind 127.0.0.1 --port 6390 --save \"\"";
        const string Then = "and name redis://127.0.0.1:6390 when it has loaded";
        var name = Path.GetFileName(file);

        // An append-only file begins with a dump, which Redis would load without the later writes. Redis may also rewrite the file.
        if (name.Contains(".aof", StringComparison.Ordinal))
            return $"this is an append-only file, or a part of one. Serve a copy of its Redis's whole data directory, {Then}. "
                + $"Add that Redis's appendfilename and appenddirname, if it sets them: {Server} --appendonly yes --dir COPY";
        var directory = Path.GetDirectoryName(file)!;
        return $"serve the dump, {Then}: {Server} --dir {EscapedText.Quoted(directory)} --dbfilename {EscapedText.Quoted(name)}";
    }

    private static string[] LoginOf(Uri url, Terminal terminal)
    {
        var parts = Array.ConvertAll(url.UserInfo.Split(':', 2), Uri.UnescapeDataString);
        var password = parts[^1] == "" ? terminal.Variable(PasswordVariable) ?? "" : parts[^1];
        if (parts is [not "" and var user, _])
            return [user, password];
        return password == "" ? [] : [password];
    }
}
