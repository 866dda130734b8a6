using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Active;

internal static class RunLog
{
    /// <summary>Adds a timestamp, because the line ends up in a log among the program's own lines.</summary>
    public static void Log(this Terminal terminal, string what) =>
        terminal.Error.WriteLine($"checkpoint: {DurationText.OfTime(AisTime.Now(terminal.Clock))} {what}");
}
