using System.Net.Sockets;
using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Host.Http;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Host.Logging;
using Checkpoint.Protocol;

namespace Checkpoint.Host.Relay;

/// <summary>What the processes of a relay and of a mirror share.</summary>
internal static class HostClientProcess
{
    private static readonly TimeSpan AlarmInterval = TimeSpan.FromSeconds(1);

    /// <summary>Logs the beginning and the end of each alarm, until the result is disposed of.</summary>
    public static ITimer LogAlarms(Func<List<Alarm>> alarms, ILoggingAdapter log, TimeProvider clock)
    {
        var alarmLog = new AlarmLog(text => log.Warning("{0}", text), text => log.Info("{0}", text));
        return clock.CreateTimer(_ => Update(), null, AlarmInterval, AlarmInterval);

        void Update()
        {
            lock (alarmLog)
                alarmLog.Update(alarms());
        }
    }

    public static Task<string> OrderToStopAsync(HostOrders orders, LineLog lines, ILoggingAdapter log)
    {
        var order = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        orders.Lead(why => order.TrySetResult(why), () =>
        {
            lines.Reopen();
            log.Info("SIGHUP: the log was reopened. Each new connection reads the certificates; other changes need a restart");
        });
        return order.Task;
    }

    public static T Open<T>(string setting, Func<T> open)
    {
        try
        {
            return open();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or SocketException)
        {
            throw new StartFailedException($"checkpoint.{setting} cannot be opened: {e.Message}", e);
        }
    }

    /// <summary>For the parts that a relay or a mirror shares with a host.</summary>
    internal sealed class Adapter(LineLog lines, Type source, string role) : LoggingAdapterBase(DefaultLogMessageFormatter.Instance)
    {
        public override bool IsDebugEnabled => false;

        public override bool IsInfoEnabled => true;

        public override bool IsWarningEnabled => true;

        public override bool IsErrorEnabled => true;

        protected override void NotifyLog(LogLevel logLevel, object message, Exception? cause = null) => lines.Write(new LogLine(
            lines.Clock.GetUtcNow().UtcDateTime, logLevel, lines.NodeName, source.Namespace!, role, LogLine.Cut($"{message}")));
    }
}
