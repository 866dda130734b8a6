using Akka.Event;

namespace Checkpoint.Host.Logging;

/// <summary>The process's own two outputs, shared by all that writes lines: nothing of a host writes to the console itself.</summary>
public static class StandardLines
{
    /// <summary>How long a process that ends tries to get its last lines out.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(1);

    private static readonly bool IsErrorJournal = JournalStream.Is(2);

    public static LineQueue Output { get; } = new("standard output", new DescriptorTarget(1), TimeProvider.System);

    /// <summary>Made with the other one: a host that ends because it may start no thread can still say so.</summary>
    public static LineQueue Error { get; } = new("standard error", new DescriptorTarget(2), TimeProvider.System);

    /// <param name="format">Null: whichever fits the standard output.</param>
    public static void Use(LogFormat? format) => Output.Format = format ?? (JournalStream.Is(1) ? LogFormat.Systemd : LogFormat.Plain);

    /// <summary>A line on standard error. It is text in every format, since it may say why the configuration cannot be read; journald is told its level.</summary>
    public static void Complain(string line, LogLevel level = LogLevel.ErrorLevel) => Error.Write(IsErrorJournal ? LineFormat.Priority(level) + line : line, urgent: true);
}
