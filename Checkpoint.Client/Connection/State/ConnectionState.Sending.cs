using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <content>What goes to the present session, and when.</content>
internal sealed partial class ConnectionState
{
    /// <inheritdoc cref="ClientConnection.Tell"/>
    public void Tell(SessionProtocol.IMessage message, List<ConnectionEffect> effects)
    {
        if (_phase == Phase.Connected)
            effects.Add(new ConnectionEffect.Send(message));
    }

    private void Enqueue(Queue<Call> queue, Call call, long now, List<ConnectionEffect> effects)
    {
        if (call.Generation != 0 && (call.Generation != Generation || _phase == Phase.Joining))
        {
            call.Answer(Refusal(AisStatus.TryAgain, "the connection moved to another host, and the iteration ended with the session: begin it again"));
            return;
        }

        _deadlines.Add(call, call.Deadline);
        _changesUnderWay += call.IsRead ? 0 : 1;
        queue.Enqueue(call);
        if (queue.Count > 2 * _deadlines.Count)
            DropEnded(queue);
        if (_phase == Phase.Connected && _pending.Count < OutstandingMax)
            Flush(now, effects);
    }

    /// <summary>Without a host nothing leaves a queue, and calls that have ended there would gather for as long as that lasts.</summary>
    private static void DropEnded(Queue<Call> queue)
    {
        for (var left = queue.Count; left > 0; left--)
            if (queue.Dequeue() is { IsAnswered: false } call)
                queue.Enqueue(call);
    }

    /// <summary>Sends what may be sent: first what makes handles usable, then calls in their order.</summary>
    private void Flush(long now, List<ConnectionEffect> effects)
    {
        if (_phase != Phase.Connected)
            return;

        if (_handles.Unsettled.Count > 0)
            SettleHandles(now, effects);

        while (_pending.Count < OutstandingMax && _ready.TryPeek(out var call) && (_fence is null || !SessionProtocol.IsUpdate(call.Command)))
        {
            if (_protocolDueAt is not null && call.Command is SessionProtocol.Open)
            {
                AskForProtocol(now, effects);
                return;
            }

            if (!_ready.Dequeue().IsAnswered)
                SendCall(call, now, effects);
        }
    }

    private void SendFence(List<ConnectionEffect> effects)
    {
        if (_fence is not null)
            effects.Add(new ConnectionEffect.Send(_fence));
    }

    /// <summary>Handles for which a call waits go first. The others go a few at a time, so that they leave room for calls however many they are.</summary>
    private void SettleHandles(long now, List<ConnectionEffect> effects)
    {
        _wanted.RemoveWhere(handle => handle.Phase != HandlePhase.Detached);
        foreach (var handle in _wanted.Where(handle => handle.OwnRequestAt <= now))
            SendOwn(handle, now, effects);
        var room = OwnRequestsMax - _pending.Values.Count(request => request.Handle?.OwnRequestAt > now);
        foreach (var handle in _handles.Unsettled.Where(handle => handle.OwnRequestAt <= now).Take(room))
            SendOwn(handle, now, effects);
    }

    private void SendCall(Call call, long now, List<ConnectionEffect> effects)
    {
        var command = call.Command;
        var remote = 0UL;
        if (command is SessionProtocol.HandleCommand { Handle: not 0 } local)
        {
            if (_handles.Find(call.Handle) is not { } handle)
            {
                End(call, Refusal(AisStatus.BadHandle, "the handle was closed"));
                return;
            }

            remote = handle.Remote;
            command = local with { Handle = remote };
        }

        if (call.Deadline <= now)
        {
            Expire(call);
            return;
        }

        call.SentIn = Generation;
        call.RequestId = ++_lastRequest;
        _pending.Add(call.RequestId, new PendingRequest(call.Command, call, null));
        var request = new SessionProtocol.Request(call.RequestId, call.Deadline - now, command);
        if (!call.Unstamped.IsEmpty)
            SessionCodec.Stamp(call.Unstamped.Span, request.Id, request.Budget, remote);
        effects.Add(new ConnectionEffect.Send(request, call.Unstamped));
    }

    private void SendOwn(OpenHandle handle, long now, List<ConnectionEffect> effects)
    {
        if (_pending.Count >= OutstandingMax)
            return;
        var command = handle.NextStep();
        handle.OwnRequest = ++_lastRequest;
        handle.OwnRequestAt = now + ConnectionTimes.OwnRequestTimeout + ConnectionTimes.RetryPause;
        _pending.Add(handle.OwnRequest, new PendingRequest(command, null, handle));
        effects.Add(new ConnectionEffect.Send(
            new SessionProtocol.Request(handle.OwnRequest, ConnectionTimes.OwnRequestTimeout, command)));
    }
}
