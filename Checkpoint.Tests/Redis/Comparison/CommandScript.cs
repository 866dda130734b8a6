using System.Globalization;

namespace Checkpoint.Tests.Redis;

/// <summary>An EVAL that runs the commands in its arguments, each after the number of its words, and returns their replies.</summary>
internal static class CommandScript
{
    private const string Start = "local replies, at = {}, 1 ";

    /// <param name="function">"call" or "pcall".</param>
    public static string[] Of(string function, string[][] commands) =>
    [
        "EVAL",
        $"{Start}while ARGV[at] do local last = at + ARGV[at] "
        + $"replies[#replies + 1] = redis.{function}(unpack(ARGV, at + 1, last)) at = last + 1 end return replies",
        "0",
        .. commands.SelectMany(command => command.Prepend($"{command.Length}")),
    ];

    /// <returns>Null for any other command.</returns>
    public static List<string[]>? CommandsOf(string[] command)
    {
        if (command is not ["EVAL" or "EVAL_RO", var script, ..] || !script.StartsWith(Start, StringComparison.Ordinal))
            return null;
        List<string[]> commands = [];
        for (var at = 3; at < command.Length; at += 1 + commands[^1].Length)
            commands.Add(command.AsSpan(at + 1, int.Parse(command[at], CultureInfo.InvariantCulture)).ToArray());
        return commands;
    }
}
