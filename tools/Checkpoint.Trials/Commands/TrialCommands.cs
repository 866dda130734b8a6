using System.CommandLine;
using System.CommandLine.Help;
using System.Security.Cryptography;

namespace Checkpoint.Trials.Commands;

/// <summary>The command line of run.sh.</summary>
public static class TrialCommands
{
    private const string Script = "tools/Checkpoint.Trials/run.sh";

    private const string Help = """
        Runs one scenario, usually on real hosts, and writes its logs to .run/TRIAL.
        The exit code is 1 for wrong behavior, and 2 for a wrong option or a missing program.
        Times and sizes are printed, and judged only if an option sets a limit.
        """;

    public static IEnumerable<TrialCommand> All =>
    [
        .. FaultCommands.All, .. FailoverCommands.All, .. UpgradeCommands.All, .. RedisCommands.All, .. AkkaCommands.All,
        .. StandbyCommands.All, .. CarrierCommands.All, .. FigureCommands.All,
    ];

    /// <returns>The lines of shell that set the trial up and start it. There are none if the user has asked for help.</returns>
    /// <exception cref="FormatException">The command line is wrong.</exception>
    public static IReadOnlyList<string> Plan(string[] words, TextWriter help)
    {
        var trials = All.ToDictionary(trial => CommandOf(trial, isChosen: words.Contains(trial.Name)));
        var root = new Command("run.sh", Help) { new HelpOption() };
        foreach (var command in trials.Keys)
            root.Add(command);

        var parsed = root.Parse(words);
        if (parsed.Action is HelpAction)
        {
            parsed.Invoke(new() { Output = help });
            return [];
        }

        if (parsed.Errors.Count > 0)
            throw new FormatException($"{string.Join('\n', parsed.Errors.Select(error => error.Message))}\nSee {Script} [TRIAL] --help.");
        return Plan(trials[parsed.CommandResult.Command], parsed, words);
    }

    public static Trial Create(string name, TrialOptions options) =>
        All.FirstOrDefault(trial => trial.Name == name)?.Create?.Invoke(options) ?? throw new FormatException($"No trial is called {name}.");

    private static string[] Plan(TrialCommand trial, ParseResult parsed, string[] words)
    {
        var givenSeed = parsed.GetValue<string>("--seed");
        var seed = givenSeed ?? $"{RandomNumberGenerator.GetInt32(1_000_000_000)}";
        string[] pairs = [.. trial.Options.SelectMany(option => PairOf(option, parsed)), "--seed", seed];
        var options = new TrialOptions(pairs);
        var again = Line(givenSeed is null ? [Script, .. words, "--seed", seed] : [Script, .. words]);

        // Standard output belongs to the trial, because it may be JSON.
        return
        [
            Line("begin_trial", trial.Name, seed),
            .. trial.SetUp(options).Select(step => $"{Line(step.Split(' '))} >&2"),
            $"{Line("echo", $"this run again: {again}")} >&2",
            Line([.. trial.Start(options).Split(' '), trial.Name, .. pairs]),
        ];
    }

    private static Command CommandOf(TrialCommand trial, bool isChosen)
    {
        var command = new Command(trial.Name, isChosen ? trial.Help : trial.Help.Split('\n')[0]);
        foreach (var option in trial.Options)
            command.Add(option);
        command.Add(OptionKinds.Number("seed", null, "Fixes the random choices, but not their timing", min: 0));
        return command;
    }

    private static string[] PairOf(Option option, ParseResult parsed) => option switch
    {
        Option<bool> flag when parsed.GetValue(flag) => [option.Name, "on"],
        Option<string> text when parsed.GetValue(text) is { } value => [option.Name, value],
        _ => [],
    };

    private static string Line(params string[] words) => string.Join(' ', words.Select(Quoted));

    private static string Quoted(string word)
    {
        var isPlain = word.Length > 0 && word.All(letter => char.IsAsciiLetterOrDigit(letter) || "-_./,:".Contains(letter));
        return isPlain ? word : $"'{word.Replace("'", @"'\''", StringComparison.Ordinal)}'";
    }
}
