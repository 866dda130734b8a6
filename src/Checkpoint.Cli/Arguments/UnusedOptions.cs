using System.CommandLine;
using System.CommandLine.Parsing;

namespace Checkpoint.Cli.Arguments;

/// <summary>Finds the options that have no effect, as far as the command line alone shows that.</summary>
internal static class UnusedOptions
{
    private const string Host = "--socket --host --secret-file --certificate --server-name";

    private static readonly Rule[] Rules =
    [
        new("serve", Host, Instead: "use --port or --data"),
        new("host", Host, Instead: "set it in the file or with --set, as in --set checkpoint.gateway.socket=PATH"),
        new("demo config certs users completion manual faults", Host),
        new("cluster", $"{Host} --json"),
        new("cluster/init cluster/replace cluster/add cluster/remove cluster/renew", "--timeout"),
        new("relay", "--socket --host", Instead: "use HOSTS and --listen"),
        new("mirror/run", "--socket --host", Instead: "use HOSTS and --data"),
        new("mirror/status", "--host", Instead: "run it on the mirror's machine, or 'checkpoint status' for a host"),
        new("mirror/status", "--socket", With: "--data"),
        new("mirror/promote", "--yes", Without: "--force"),
        new("demo", "--kills", With: "--mirror"),
        new("serve host relay mirror/run demo config certs users completion manual faults", "--timeout"),
        new("completion manual faults", "--json"),
        new("status", "--expect", With: "--takeovers", Instead: "run 'checkpoint status --expect N' by itself"),
        new("export", "--force", Without: "--replace"),
        new("export", "--host-program", Without: "--store"),
        new("export", $"{Host} --accept-loss", With: "--store"),
        new("import", "--backup", Without: "--replace"),
        new("bench", "--rounds --row", Without: "--peers"),
        new("bench", $"--quick --c --contact --hostname {Host}", With: "--peers"),
        new("bench", "--contact --hostname", With: "--c"),
        new("bench", "--socket --host", With: "--contact"),
    ];

    /// <returns>A warning for each harmless one.</returns>
    public static IEnumerable<string> Of(ParseResult parsed) =>
        Find(parsed).Where(unused => unused.Rule.Instead is null).Select(unused => unused.Rule.TextOf(unused.Option));

    /// <exception cref="CliFailure">The user has asked for something that the command would not do.</exception>
    public static void RefuseMisleading(ParseResult parsed)
    {
        foreach (var (rule, option) in Find(parsed))
            if (rule.Instead is not null)
                throw new CliFailure(ExitCode.Usage, rule.TextOf(option), rule.Instead);
    }

    public static bool IsGiven(ParseResult parsed, Option option) => parsed.GetResult(option) is OptionResult { Implicit: false };

    private static IEnumerable<(Rule Rule, string Option)> Find(ParseResult parsed)
    {
        var command = parsed.CommandResult.Command;
        var name = command.Parents.FirstOrDefault() is Command group and not RootCommand ? group.Name : command.Name;
        var common = parsed.RootCommandResult.Command.Options;
        var given = common.Concat(command.Options.Where(own => common.All(option => option.Name != own.Name)))
            .Where(option => IsGiven(parsed, option))
            .Select(option => option.Name)
            .ToHashSet();
        return Rules
            .Where(rule => rule.Commands.Split(' ').Intersect([name, $"{name}/{command.Name}"]).Any())
            .Where(rule => (rule.With is null || given.Contains(rule.With)) && (rule.Without is null || !given.Contains(rule.Without)))
            .SelectMany(rule => rule.Options.Split(' ').Where(given.Contains).Select(option => (rule, option)));
    }

    /// <param name="Instead">What does that which the user means. Such an option is refused, and any other gets a warning.</param>
    private sealed record Rule(string Commands, string Options, string? With = null, string? Without = null, string? Instead = null)
    {
        public string TextOf(string option) =>
            $"{option} has no effect {(Without is null ? $"with {With ?? "this command"}" : $"without {Without}")}";
    }
}
