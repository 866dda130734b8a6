using Akka.Event;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Mirror;

/// <summary>Writes a mirror's report into its section at the first site, so that every host knows the lag, also after a restart.</summary>
internal sealed class MirrorReporter(MirrorFollower follower, HostFinder hosts, MoveRecorder moves, ILoggingAdapter log)
{
    /// <summary>A handle would keep writing to a checkpoint that somebody has unlinked, so a session ends after so many reports.</summary>
    private const int ReportsPerSession = 150;

    private readonly AlarmLog _alarms = new(text => log.Warning("{0}", text), text => log.Info("{0}", text));
    private string? _refusal;
    private string? _moveRefusal;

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
        MirrorProtocol.Move? recorded = null;
        for (var count = 0; count < ReportsPerSession && !stop.IsCancellationRequested; count++)
        {
            // The move is recorded first, so that hosts which show the promotion refuse the writes already.
            var report = follower.Report;
            if (follower.Move is { } move && move != recorded && TryRecord(session, move))
                recorded = move;
            session.Call(new Change(opened.Handle, new ContentOp.Set(new(report.Name), MirrorCodec.ToSection(report), AisTime.End)));
            _refusal = null;
            Pause(stop);
        }
    }

    /// <summary>A refusal must not hold up the report, which raises the alarm.</summary>
    private bool TryRecord(HostSession session, MirrorProtocol.Move move)
    {
        try
        {
            moves.Record(session, move, follower.Status.RoundTime);
            _moveRefusal = null;
            return true;
        }
        catch (CheckpointException refused)
        {
            if (refused.Reason != _moveRefusal)
                log.Warning("the hosts have not recorded the promotion: {0}", refused.Reason);
            _moveRefusal = refused.Reason;
            return false;
        }
    }

    private void Pause(CancellationToken stop)
    {
        _alarms.Update([.. follower.Report.AlarmsAtMirror]);
        stop.WaitHandle.WaitOne(MirrorReport.Interval);
    }
}
