using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Actors.Sessions;

/// <content>What is true between two steps.</content>
public sealed partial class SessionState
{
    /// <summary>The simulation and the tests call it after each step.</summary>
    /// <exception cref="InvalidOperationException">An invariant is broken.</exception>
    internal void Verify()
    {
        if (IsEnded)
        {
            VerifyEnded();
            return;
        }

        Invariant.Require(_kept.Count == 0 && _inFlight.Count == 0, "only a session that has ended keeps handles and updates");
        Invariant.Require(_owned.IsDeleted, "no ephemeral section is deleted while its session lasts");
        Invariant.Require(!_isLeaving || _farewellIsSaid || _pending.Count > 0, "a leaving host says farewell with its last answer");
        VerifyRequests();
        VerifyHandles();
        _held.Verify(_pending);
        foreach (var (_, lane) in _lanes)
            lane.Verify(_pending);
    }

    private void VerifyEnded()
    {
        Invariant.Require(_pending.Count + _asked.Count + _handles.Count == 0, "a session that has ended has no request and no handle");
        Invariant.Require(_kept.Count == 0 || _keepsOpens || _closeAt != AisTime.End, "a kept handle is closed some time");
    }

    private void VerifyRequests()
    {
        var (bytes, asked, attaches) = (0L, 0, 0);
        foreach (var pending in _pending)
        {
            VerifyRequest(pending);
            bytes += pending.Bytes;
            asked += pending.Number == 0 ? 0 : 1;
            attaches += pending is { Number: not 0, Command: Attach } ? 1 : 0;
        }

        Invariant.Require(asked == _asked.Count, "no reply is awaited for a request that has its answer");
        Invariant.Require(bytes == _bytesInFlight, "the bytes in flight are those of the unanswered requests");
        Invariant.Require(attaches <= AttachesMax, "only so many attaches are on their way");
        Invariant.Require(_toAttach.Count == 0 || attaches == AttachesMax, "an attach waits only for other attaches");
    }

    private void VerifyRequest(PendingRequest pending)
    {
        var (command, isAsked) = (pending.Command, pending.Number != 0);
        var hasTurn = pending.RetryAt != AisTime.End || pending.IsHeld || pending.Lane is not null;
        var needsLane = command is Change && !ClientRepeatsChanges;
        var lane = needsLane ? _lanes.GetValueOrDefault(pending.Handle!.Incarnation) : null;
        Invariant.Require(!isAsked || _asked.GetValueOrDefault(pending.Number) == pending, "a request with a number awaits that reply");
        Invariant.Require(isAsked || hasTurn || _toAttach.Contains(pending), "a request that waits will be asked again");
        Invariant.Require(command is Open or Attach == pending.Opener is not null, "the roll call names exactly the opens in flight");
        Invariant.Require(pending.Lane == lane && needsLane == lane is not null, "a change keeps its order, unless its client does that");
        Invariant.Require(!IsEphemeral(command) || _owned.Contains(pending.Handle!.Incarnation), "an ephemeral section has its owner");
    }

    private void VerifyHandles()
    {
        var (indexed, iterations, ids) = (0, 0, 0);
        foreach (var (incarnation, handles) in _handlesOf)
        {
            Invariant.Require(handles.Count > 0, "a checkpoint is forgotten with its last handle");
            foreach (var handle in handles)
            {
                Invariant.Require(_handles.ContainsKey(handle.Id) && handle.Incarnation == incarnation, "updates go only to open handles");
                Invariant.Require(handle.IsTracking || !handle.IsTrackConfirmed, "only a handle that tracks is confirmed");
                Invariant.Require(!handle.IsTracking || handle.IsTrackConfirmed || IsTrackPending(handle), "the agent knows each tracker");
                indexed++;
                iterations += handle.Iterations.Count;
            }
        }

        foreach (var (_, iteration) in _iterations)
            ids += iteration.IdCount;
        Invariant.Require(indexed == _handles.Count, "each handle gets the updates of its checkpoint");
        Invariant.Require(iterations == _iterations.Count, "an iteration ends with its handle");
        Invariant.Require(ids == _iterationIds, "the counted ids are those of the open iterations");
    }
}
