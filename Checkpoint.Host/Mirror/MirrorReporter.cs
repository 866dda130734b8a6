using Akka.Event;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Writes a mirror's report into its section at the first site, so that every host knows the lag, also after a restart.</summary>
internal sealed class MirrorReporter(MirrorFollower follower, HostFinder hosts, ILoggingAdapter log)
{
    /// <summary>A handle would keep writing to a checkpoint that somebody has unlinked, so a session ends after so many reports.</summary>
    private const int ReportsPerSession = 150;

    private string? _refusal;
    private string? _alarm;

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
        if (session.Call(new GetNodeHosts()) is NodeHosts { Protocol: < ProtocolFor.Mirrors })
            throw new CheckpointException(AisStatus.NotSupported, "the cluster waits for 'checkpoint upgrade'");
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
        var alarm = follower.Report.Alarm;
        if (alarm is not null && alarm.Kind != _alarm)
            log.Warning("{0}. Next: {1}", alarm.What, alarm.Advice);
        if (alarm is null && _alarm is not null)
            log.Info("The alarm {0} has ended.", _alarm);
        _alarm = alarm?.Kind;
        stop.WaitHandle.WaitOne(MirrorReport.Interval);
    }
}
