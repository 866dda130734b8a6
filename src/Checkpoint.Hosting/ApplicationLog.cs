using Akka.Actor;
using Akka.Actor.Setup;
using Akka.Dispatch;
using Akka.Event;
using Checkpoint.Host.Logging;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace Checkpoint.Hosting;

/// <summary>A host's log as the application's: the category is the class that speaks, and what is worth a line is for the application's filters to say.</summary>
internal sealed class ApplicationLog(ILoggerFactory loggers, string nodeName) : IHostLog
{
    public Setup Setup => new ApplicationLogSetup(this);

    public void Write(LogEvent logged)
    {
        try
        {
            loggers.CreateLogger(logged.LogClass?.FullName ?? typeof(CheckpointHost).FullName!).Log(
                LevelOf(logged), logged.Cause, "{Node} {Source}: {Text}", nodeName, logged.LogSource, logged.Message?.ToString());
        }
        catch (Exception)
        {
            // The application's loggers are gone, or one of them has a fault: the host goes on, and there is nobody to tell.
        }
    }

    public void Reopen()
    {
        // The application's files are its own.
    }

    public void Dispose()
    {
        // Its loggers, too.
    }

    private static LogLevel LevelOf(LogEvent logged) => logged.LogLevel() switch
    {
        Akka.Event.LogLevel.DebugLevel => LogLevel.Debug,
        Akka.Event.LogLevel.InfoLevel => LogLevel.Information,
        Akka.Event.LogLevel.WarningLevel => LogLevel.Warning,
        _ => LogLevel.Error,
    };
}

/// <summary>Hands the log to the logger that Akka makes by its class name.</summary>
internal sealed class ApplicationLogSetup(ApplicationLog log) : Setup
{
    public ApplicationLog Log { get; } = log;
}

/// <summary>Akka's logger of a host inside an application.</summary>
internal sealed class ApplicationLogger : ReceiveActor, IRequiresMessageQueue<ILoggerMessageQueueSemantics>
{
    public ApplicationLogger()
    {
        var log = Context.System.Settings.Setup.Get<ApplicationLogSetup>().Value.Log;
        Receive<InitializeLogger>(_ => Sender.Tell(new LoggerInitialized()));
        Receive<LogEvent>(log.Write);
    }
}

/// <summary>What Akka says before its loggers have started and after they have stopped, at any level: nothing for an application's console.</summary>
internal sealed class SilentLogger : MinimalLogger
{
    protected override void Log(object message)
    {
        // It is made by its class name, before any application's log is known.
    }
}
