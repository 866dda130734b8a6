using System.CommandLine;

namespace Checkpoint.Trials.Commands;

/// <summary>Declares the options of trials. If an option is repeated, its last value counts.</summary>
internal static class OptionKinds
{
    public static Option Switch(string name, string help) => new Option<bool>($"--{name}") { Description = help, Arity = ArgumentArity.Zero };

    /// <param name="byDefault">If it is null, the trial gets the option only when the user gives it.</param>
    public static Option<string> Text(string name, string? byDefault, string help) => new($"--{name}")
    {
        Description = help,
        DefaultValueFactory = byDefault is null ? null : _ => byDefault,
        AllowMultipleArgumentsPerToken = true,
    };

    /// <param name="values">The first is the default.</param>
    public static Option OneOf(string name, string[] values, string help) => Text(name, values[0], help).AcceptOnlyFromAmong(values);

    public static Option Number(string name, int? byDefault, string help, int min = 1, int max = int.MaxValue)
    {
        var option = Text(name, byDefault?.ToString(CultureInfo.InvariantCulture), help);
        option.HelpName = "N";
        option.Validators.Add(result =>
        {
            if (!result.Tokens.All(token => IsWithin(token.Value, min, max)))
                result.AddError($"--{name} needs a number from {min} to {max}");
        });
        return option;
    }

    public static Option Rounds(int byDefault) => Number("rounds", byDefault, "How often it is repeated");

    public static Option Server() => Text("server", null, "The full path of a server that takes the place of Redis, such as valkey-server");

    public static Option WarmUp(int byDefault) => Number("warm", byDefault, "Seconds before the measurement", min: 0);

    private static bool IsWithin(string text, int min, int max) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min && number <= max;
}
