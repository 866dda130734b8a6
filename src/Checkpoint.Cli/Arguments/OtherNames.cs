using System.CommandLine;

namespace Checkpoint.Cli.Arguments;

/// <summary>Advice for the commands of other tools, for which the nearest spelling would mislead.</summary>
internal static class OtherNames
{
    /// <summary>For a line whose command exists.</summary>
    public static string? AdviceFor(ParseResult parsed) => parsed.CommandResult.Command.Name switch
    {
        "put" when parsed.Tokens.Any(token => token.Value.Split('=')[0] is "--ttl" or "--ex" or "--lifetime") => "did you mean --expires?",
        "delete" when parsed.CommandResult.Tokens.Count == 1 => "delete takes a checkpoint and its sections; did you mean unlink, for a whole checkpoint?",
        _ => null,
    };

    public static string? AdviceFor(string word) => word.ToLowerInvariant() switch
    {
        "set" or "write" or "create" or "add" => "did you mean put?",
        "read" or "cat" => "did you mean get?",
        "ls" or "keys" => "did you mean list?",
        "del" or "rm" or "remove" or "drop" => "did you mean delete, for a section, or unlink, for a checkpoint?",
        "expire" or "ttl" => "did you mean retention?",
        "backup" or "save" => "did you mean export?",
        "restore" or "load" => "did you mean import?",
        "info" or "ping" or "health" => "did you mean status?",
        "start" or "up" => "did you mean serve?",
        "stop" or "down" or "shutdown" => "Ctrl-C stops 'checkpoint serve', and 'systemctl stop checkpointd' an installed host.",
        _ => null,
    };
}
