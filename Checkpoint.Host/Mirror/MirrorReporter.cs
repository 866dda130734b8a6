using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Writes a mirror's report into its section at the first site, so that every host knows the lag, also after a restart.</summary>
internal sealed class MirrorReporter(MirrorFollower follower, HostFinder hosts, ILoggingAdapter log)
{
    /// <summary>A handle would keep writing to a checkpoint that somebody has unlinked, so a session ends after so many reports.</summary>
    private const int ReportsPerSession = 150;

    private readonly AlarmLog _alarms = new(text => log.Warning("{0}", text), text => log.Info("{0}", text));
    private string? _refusal;

    /// <summary>It blocks until the mirror stops. A promoted mirror goes on, so that a cluster that returns learns of the promotion.</summary>
    public void Run(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested)
        {
            try
            {
                Report(stop);
            }
            catch (Exception e) when (HostSession.Ends(e))
            {
                var cause = HostSession.CauseOf(e);
                if (cause != _refusal)
                    log.Warning("the hosts get no report: {0}", cause);
                _refusal = cause;
                Pause(stop);
            }
        }
    }

    private void Report(CancellationToken stop)
    {
        using var session = hosts.OpenAny();
        var opened = (Opened)session.Call(new Open(MirrorReport.Checkpoint, OpenFlags.Create | OpenFlags.Write, MirrorReport.Attributes))!;
        for (var count = 0; count < ReportsPerSession && !stop.IsCancellationRequested; count++)
        {
            var report = follower.Report;
            session.Call(new Change(opened.Handle, new ContentOp.Set(new(report.Name), MirrorCodec.ToSection(report), AisTime.End)));
            _refusal = null;
            Pause(stop);
        }
    }

    private void Pause(CancellationToken stop)
    {
        _alarms.Update([.. follower.Report.AlarmsAtMirror]);
        stop.WaitHandle.WaitOne(MirrorReport.Interval);
    }
}
