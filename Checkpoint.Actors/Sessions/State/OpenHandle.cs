using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Sessions;

/// <summary>One open of this client: its rights are the handle's, not the process's (ais-ckpt 1.3).</summary>
internal sealed class OpenHandle(ulong id, CheckpointName name, CheckpointProtocol.Opener opener, IncarnationId incarnation, CreationAttributes attributes)
{
    private int _credit;
    private long? _gapPosition;
    private bool _isCatchingUp;

    public ulong Id => id;

    public CheckpointName Name => name;

    public CheckpointProtocol.Opener Opener => opener;

    public IncarnationId Incarnation => incarnation;

    public CreationAttributes Attributes => attributes;

    public bool IsTracking { get; private set; }

    public bool WantsMessages { get; set; }

    /// <summary>See <see cref="SessionProtocol.TrackAndCompare"/>.</summary>
    public bool WantsOwnUpdates { get; set; }

    /// <summary>Its program tracks it with a C library before release 0.9, and nobody has heard of a gap yet.</summary>
    public bool IgnoresGaps { get; set; }

    /// <summary>It was open in an earlier session.</summary>
    public bool IsReattached { get; init; }

    public bool HasGap => _gapPosition is not null;

    /// <summary>Before this time the agent hears of no further write that a limit has refused.</summary>
    public long NextRefusalReport { get; set; } = long.MinValue;

    /// <summary>The agent has said so: a further order to track that fails takes nothing away.</summary>
    public bool IsTrackConfirmed { get; private set; }

    /// <summary>See <see cref="SessionProtocol.CatchUpTo.Position"/>.</summary>
    public long ToldPosition { get; set; }

    public HashSet<ulong> Iterations { get; } = [];

    /// <param name="isCatchingUp">Until it is confirmed the client is told nothing: the answer has all that came up to it.</param>
    public void StartTracking(int credit, bool isCatchingUp) => (IsTracking, _credit, _gapPosition, _isCatchingUp) = (true, credit, null, isCatchingUp);

    public void ConfirmTracking() => (IsTrackConfirmed, _isCatchingUp) = (IsTracking, false);

    public void StopTracking()
    {
        (IsTracking, IsTrackConfirmed, _credit, _gapPosition, _isCatchingUp) = (false, false, 0, null, false);
        ToldPosition = 0;
    }

    /// <summary>
    /// The event to tell, its bytes reserved; a gap where there is no room for them; null when the client has not confirmed enough: then one
    /// gap follows as soon as it does.
    /// </summary>
    public SessionProtocol.IMessage? Offer(ReplicaAgentProtocol.Update update, bool isOwn, IByteRoom room)
    {
        var position = update.Position;
        var messages = WantsMessages ? update.Messages : [];
        var announcing = WantsMessages ? update.Announcing : null;
        var isEmpty = update is { Changes.Count: 0, IsUnlisted: false } && messages.Count == 0 && announcing is null;
        if (_isCatchingUp || (isOwn && !WantsOwnUpdates) || isEmpty)
            return null;
        ToldPosition = Math.Max(ToldPosition, position);
        if (_credit == 0 || _gapPosition is not null)
        {
            _gapPosition = position;
            return null;
        }

        _credit--;
        if (update.IsUnlisted && announcing is null)
            return new SessionProtocol.Gap(id, position);
        var changed = new SessionProtocol.Changed(id, position, update.Changes)
        {
            Messages = messages,
            Announcing = announcing,
            IsOwn = isOwn,
        };
        return room.TryReserve(SessionRoom.BytesOf(changed)) ? changed : new SessionProtocol.Gap(id, position);
    }

    /// <summary>The client has consumed events. Answers the gap that waited for it.</summary>
    public SessionProtocol.Gap? Confirm(int events, int creditMax)
    {
        _credit = (int)Math.Min((long)_credit + Math.Max(0, events), creditMax);
        if (_credit == 0 || _gapPosition is not { } position)
            return null;
        _gapPosition = null;
        _credit--;
        return new SessionProtocol.Gap(id, position);
    }
}
