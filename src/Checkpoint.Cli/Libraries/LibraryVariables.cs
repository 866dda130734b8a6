using System.Globalization;
using Checkpoint.Cli.Hosts;

namespace Checkpoint.Cli.Libraries;

/// <summary>The C library's rules for its environment variables (Checkpoint.Native/src/base/variables.c).</summary>
internal static class LibraryVariables
{
    private static readonly (string Name, Func<string, bool> IsUsable, string Usable)[] Rules =
    [
        ("CHECKPOINT_TIMEOUT_MS", IsTimeLimit, "a number of milliseconds from 1 to 3600000"),
        ("CHECKPOINT_PROFILE", value => value is "strict" or "opensaf" or "openais", "strict, opensaf or openais"),
        ("CHECKPOINT_DEBUG", IsSwitch, "0 or 1"),
        ("SA_ENABLE_EXTENDED_NAMES", IsSwitch, "0 or 1"),
    ];

    /// <returns>One finding for each value that the library would ignore.</returns>
    public static IEnumerable<Finding> Check(Terminal terminal) =>
        from rule in Rules
        let value = terminal.Variable(rule.Name)
        where !string.IsNullOrEmpty(value) && !rule.IsUsable(value)
        select new Finding($"the C library ignores {rule.Name}={value}", $"set it to {rule.Usable}, or unset it");

    private static bool IsTimeLimit(string value) =>
        int.TryParse(value, NumberStyles.AllowLeadingWhite | NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var limit)
        && limit is >= 1 and <= 3_600_000;

    private static bool IsSwitch(string value) => value is "0" or "1";
}
