using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Active;

internal static class RunLog
{
    /// <summary>With the time: it is read in a log, among the program's own lines.</summary>
    public static void Log(this Terminal terminal, string what) =>
        terminal.Error.WriteLine($"checkpoint: {DurationText.OfTime(AisTime.Now(terminal.Clock))} {what}");
}
