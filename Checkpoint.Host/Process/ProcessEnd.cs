using Checkpoint.Host.Logging;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Lifecycle;

/// <summary>
/// The end of a process that must not go on: its reason in one line on standard error, then SIGABRT (exit code 134). The runtime's own ways to such an end
/// print first and never end when nobody reads what they print.
/// </summary>
public static class ProcessEnd
{
    /// <summary>What nobody catches ends the process so, too.</summary>
    public static void CatchUnhandled() => AppDomain.CurrentDomain.UnhandledException += (_, unhandled) =>
        Abort($"checkpointd ends by an unhandled exception: {unhandled.ExceptionObject}");

    public static void Abort(string why)
    {
        Say(why);
        Libc.abort();
    }

    /// <summary>One line on standard error, tried for a bounded time.</summary>
    public static void Say(string line)
    {
        StandardLines.Complain(line.ReplaceLineEndings(" ; "));
        StandardLines.Error.Flush(StandardLines.Patience);
    }
}
