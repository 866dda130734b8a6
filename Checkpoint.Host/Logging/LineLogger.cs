using System.Text.RegularExpressions;
using Akka.Actor;
using Akka.Dispatch;
using Akka.Event;

namespace Checkpoint.Host.Logging;

/// <summary>Akka's logger of a host: every log event becomes one line of the host's <see cref="LineLog"/>, but for what repeats itself.</summary>
public sealed partial class LineLogger : ReceiveActor, IWithTimers, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    /// <summary>What Akka says of healthy clusters, and reads like a fault.</summary>
    private static readonly string[] Ordinary =
    [
        // A host joins whom the journal names.
        "No seed-nodes configured",
        // A host has ended, and its connections with it. Our own lines say which host is missing, and how long the others were without it.
        "Akka.Remote.EndpointDisassociatedException",
        "UID is now quarantined",
        "Removing receive buffers for [",
    ];

    private static readonly TimeSpan LookInterval = TimeSpan.FromSeconds(5);

    private readonly LineLog _log;
    private readonly RepeatedLines _repeated;

    public LineLogger()
    {
        _log = Context.System.Settings.Setup.Get<LineLogSetup>().Value.Log;
        _repeated = new RepeatedLines(_log.Clock);
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(OnEvent);
        Receive<Look>(_ => Say(_repeated.Due()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer("look", Look.Instance, LookInterval);

    protected override void PostStop() => Say(_repeated.All());

    private void OnEvent(LogEvent logged)
    {
        var line = LogLine.Of(logged, _log.NodeName);
        if (line is { IsAkkas: true, Level: LogLevel.ErrorLevel } && CoordinatorTimedOut().IsMatch(line.Message))
        {
            line = line with { Level = LogLevel.WarningLevel };
            if (line.Level < Context.System.EventStream.LogLevel)
                return;
        }

        if (!(line.IsAkkas && IsOrdinary(LineFormat.Text(line))) && _repeated.Admits(line))
            _log.Write(line, urgent: line.Level >= LogLevel.ErrorLevel);
    }

    private static bool IsOrdinary(string said) => Ordinary.Any(text => said.Contains(text, StringComparison.Ordinal)) || ConnectingFailedAgain().IsMatch(said);

    /// <summary>
    /// Akka's two repetitions of the transport's "connecting to HOST:PORT failed: why". Only then does the cause begin with the peer's "HOST:PORT: ";
    /// a line with any other cause stays.
    /// </summary>
    [GeneratedRegex(@"(AssociationError \S+ -> \S+@(?<peer>\S+): Error|Tried to associate with unreachable remote address \S+@(?<peer>\S+)\]\. [^\[]*Reason:) \[\k<peer>: ")]
    private static partial Regex ConnectingFailedAgain();

    /// <summary>
    /// Sharding's coordinator has waited for a majority that included a host that is gone, as when one of two hosts leaves.
    /// It retries with the remaining members, and only a joining host waits for it, so this is a warning.
    /// </summary>
    [GeneratedRegex("The ShardCoordinator was unable to (update a distributed|get an initial) state within ")]
    private static partial Regex CoordinatorTimedOut();

    private void Say(IEnumerable<LogLine> lines)
    {
        foreach (var line in lines)
            _log.Write(line);
    }

    private sealed record Look
    {
        public static readonly Look Instance = new();
    }
}

/// <summary>The same lines before the logger has started and after it has stopped. Akka makes it before any setup is known, so it names no node.</summary>
public sealed class LineStdoutLogger : MinimalLogger
{
    protected override void Log(object message) => StandardLines.Output.Write(
        message is LogEvent logged ? LogLine.Of(logged, LogLine.Unknown) : LogLine.Own(TimeProvider.System.GetUtcNow(), message.ToString() ?? ""), urgent: true);
}
