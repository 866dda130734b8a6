using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <content>What the session's answers mean for calls and handles.</content>
internal sealed partial class ConnectionState
{
    /// <returns>The call that waits for this message, if no other call waits for anything. Else null.</returns>
    public Call? OnlyCallOf(SessionProtocol.IMessage message) =>
        Unanswered == 1 && message is SessionProtocol.Answer answer && _pending.TryGetValue(answer.Id, out var pending) && pending.Call is { IsAnswered: false } call
            ? call
            : null;

    private void OnAnswer(SessionProtocol.Answer answer, long now, List<ConnectionEffect> effects)
    {
        if (!_pending.Remove(answer.Id, out var pending))
            return;

        if (pending.Call is { IsAnswered: false } call)
            OnAnswerToCall(call, answer, effects);
        else if (pending.Handle is { } handle && handle.OwnRequest == answer.Id && handle.Phase != HandlePhase.Gone)
            OnAnswerToOwn(handle, pending.Command, answer, now, effects);
        else if (pending is { Call: null, Command: SessionProtocol.GetNodeHosts })
            OnProtocol(answer, now);
        else if (pending is { Call: null, Handle: null } && answer.Status.IsTransient())
            _toGiveBackAgain.Enqueue(pending.Command); // Nobody else knows of it: it would stay open for as long as the session lasts.
        else
            GiveBack(answer, now, effects);

        if (answer.Status == AisStatus.Unavailable && now - _phaseSince >= ConnectionTimes.UnavailablePatience)
            Leave($"{HostName} is unavailable: {answer.Reason}", now, effects);
        if (_phase == Phase.Leaving && _pending.Count == 0)
            Lost(_whyNotConnected, now, effects);
        else
            Flush(now, effects);
    }

    private void OnAnswerToCall(Call call, SessionProtocol.Answer answer, List<ConnectionEffect> effects)
    {
        if (_phase == Phase.Leaving && answer.Status == AisStatus.TryAgain && call.Generation == 0)
        {
            // Certainly not done, and the host that refused it is going: the next session does it.
            AskAgain(call);
            return;
        }

        var about = _handles.Find(call.Handle);
        switch (call.Command)
        {
            case SessionProtocol.Open open when answer.Body is SessionProtocol.Opened opened:
                answer = answer with { Body = opened with { Handle = _handles.Add(open, opened).Id } };
                break;
            case SessionProtocol.Close when about is not null && answer.Status is AisStatus.Ok or AisStatus.BadHandle:
                Forget(about!, AisStatus.BadHandle, "the handle was closed", effects);
                break;
            case SessionProtocol.Close when about is not null && answer.Status == AisStatus.Timeout:
                about.MayBeClosed = true;
                break;
            case SessionProtocol.Track track when about is not null && answer.Status == AisStatus.Ok:
                about.IsTracked = track.On;
                about.IsTrackConfirmed = track.On;
                about.ToldTo = (answer.Body as SessionProtocol.Tracked)?.Position ?? about.ToldTo;
                _handles.Settle(about);
                break;
        }

        Executed(call, answer);
    }

    private void OnAnswerToOwn(
        OpenHandle handle, SessionProtocol.Command command, SessionProtocol.Answer answer, long now, List<ConnectionEffect> effects)
    {
        handle.OwnRequest = 0;
        handle.OwnRequestAt = now + ConnectionTimes.RetryPause;
        switch (answer.Status)
        {
            case AisStatus.Ok when answer.Body is SessionProtocol.Opened opened:
                handle.OwnRequestAt = 0;
                _handles.Attach(handle, opened.Handle);
                while (handle.Waiting.TryDequeue(out var call))
                    _ready.Enqueue(call);
                break;
            case AisStatus.Ok when command is SessionProtocol.Track:
                handle.IsTrackConfirmed = true;
                _handles.Settle(handle);
                TellMissed(handle, answer.Body as SessionProtocol.Tracked, effects);
                break;
            case var status when status.IsOutageOrShortage() || status == AisStatus.Busy:
                break;
            case AisStatus.NotExist when command is SessionProtocol.Track:
                EndTracking(handle, AisStatus.BadHandle, "the checkpoint is gone: nothing will follow", effects);
                break;
            case AisStatus.BadHandle when command is SessionProtocol.Track && answer.Cause == RefusalCause.Unlinked:
                EndTracking(handle, answer.Status, answer.Reason ?? "", effects, answer.Cause);
                break;
            case AisStatus.Library when command is SessionProtocol.Track:
                EndTracking(handle, answer.Status, $"{HostName} cannot report changes: {answer.Reason}", effects);
                break;
            default:
                Forget(handle, AisStatus.BadHandle, $"{handle.Name} could not be attached again: {answer.Status}, {answer.Reason}", effects);
                break;
        }
    }

    /// <summary>The session still holds the handle, so the application can use it and has to close it.</summary>
    private void EndTracking(
        OpenHandle handle, AisStatus status, string reason, List<ConnectionEffect> effects, RefusalCause cause = RefusalCause.None)
    {
        StopTracking(handle.Id);
        effects.Add(new ConnectionEffect.EndOfChanges(handle.Id, status, reason, cause));
    }

    /// <summary>Only now: what changes from here on is told, so reading after a gap misses nothing.</summary>
    private static void TellMissed(OpenHandle handle, SessionProtocol.Tracked? tracked, List<ConnectionEffect> effects)
    {
        handle.ToldTo = tracked?.Position;
        if (tracked?.Missed is not { } missed)
            effects.Add(new ConnectionEffect.Push(handle.Id, new SessionProtocol.Gap(handle.Id, tracked?.Position ?? 0)));
        else
            effects.Add(new ConnectionEffect.Push(handle.Id, new CaughtUp(tracked.Position, missed)));
    }

    /// <summary>Nobody waits for this any more: what it opened has no owner and is given back.</summary>
    private void GiveBack(SessionProtocol.Answer answer, long now, List<ConnectionEffect> effects)
    {
        SessionProtocol.Command? release = answer.Body switch
        {
            SessionProtocol.Opened opened => new SessionProtocol.Close(opened.Handle),
            SessionProtocol.IterationOpened opened => new SessionProtocol.IterationFinalize(opened.Iteration),
            _ => null,
        };
        if (release is not null)
            SendWithoutCall(release, effects);
    }

    private void SendWithoutCall(SessionProtocol.Command command, List<ConnectionEffect> effects)
    {
        _pending.Add(++_lastRequest, new PendingRequest(command, null, null));
        effects.Add(new ConnectionEffect.Send(new SessionProtocol.Request(_lastRequest, ConnectionTimes.OwnRequestTimeout, command)));
    }

    private SessionProtocol.Answer ReleaseDetached(OpenHandle handle, Call call, List<ConnectionEffect> effects)
    {
        // No session of ours holds it: the last one closes all its opens as it ends. An attempt to attach that is on its way is given back.
        if (call.Command is SessionProtocol.Close)
            Forget(handle, AisStatus.BadHandle, "the handle was closed", effects);
        else
            StopTracking(handle.Id);
        return new(0, AisStatus.Ok);
    }

    private void Forget(OpenHandle handle, AisStatus status, string reason, List<ConnectionEffect> effects)
    {
        _handles.Remove(handle);
        while (handle.Waiting.TryDequeue(out var call))
            End(call, Refusal(status, reason));
        effects.Add(new ConnectionEffect.EndOfChanges(handle.Id, status, reason));
    }
}
