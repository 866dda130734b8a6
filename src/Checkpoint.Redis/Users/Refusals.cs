namespace Checkpoint.Redis;

/// <summary>The errors that one user has got on this host, and that Redis would not have given, by command. Thread-safe.</summary>
internal sealed class Refusals
{
    /// <summary>Further ones count as <see cref="KnownCommands.Other"/>, which bounds the metrics and the status.</summary>
    public const int CommandsMax = 64;

    private const int ReasonMax = 300;

    private static readonly TimeSpan LogInterval = TimeSpan.FromMinutes(1);

    private readonly Dictionary<string, Entry> _entries = [];

    /// <param name="command">In lower case; a subcommand follows a bar.</param>
    /// <returns>A line for the log, at most once in a minute for each command; otherwise null.</returns>
    public string? Add(string user, string command, Reply.Error error, TimeProvider clock)
    {
        var reason = error.Kind == ErrorKind.UnknownCommand ? "ERR unknown command" : Printable(error.LoggedText ?? error.Text);
        var shown = KnownCommands.ShownNameOf(command);
        var now = clock.GetTimestamp();
        lock (_entries)
        {
            var name = _entries.Count < CommandsMax || _entries.ContainsKey(shown) ? shown : KnownCommands.Other;
            var before = _entries.GetValueOrDefault(name);
            var isLogged = before is null || clock.GetElapsedTime(before.LoggedAt, now) >= LogInterval;
            var row = new SessionProtocol.RedisRefusalRow(user, name, (before?.Row.Count ?? 0) + 1, AisTime.Now(clock), reason);
            _entries[name] = new(row, isLogged ? now : before!.LoggedAt);
            return isLogged ? $"the command {name} of the Redis user {user} was refused ({row.Count} so far): {reason}" : null;
        }
    }

    public List<SessionProtocol.RedisRefusalRow> Rows()
    {
        lock (_entries)
            return [.. _entries.Values.Select(entry => entry.Row).OrderBy(row => row.Command, StringComparer.Ordinal)];
    }

    private static string Printable(string text) => string.Concat(text.Take(ReasonMax).Select(letter => char.IsControl(letter) ? ' ' : letter));

    private sealed record Entry(SessionProtocol.RedisRefusalRow Row, long LoggedAt);
}
