namespace Checkpoint.Redis;

/// <summary>A channel or pattern of a database.</summary>
internal readonly record struct Topic(CheckpointName Database, Subscription Subscription);

/// <summary>
/// Decides what one other host is told of this host's subscribers. One message is in flight at a time, and the changes meanwhile share
/// the next. Pure.
/// </summary>
/// <param name="own">This host's present counts.</param>
internal sealed class CountSender(HostId self, HostId peer, IReadOnlyDictionary<Topic, int> own)
{
    /// <summary>Nanoseconds without a confirmation after which a peer counts as unreachable.</summary>
    public const long Patience = 3 * AisTime.NanosecondsPerSecond;

    /// <summary>If a peer lacks so many changes more than there are topics, it is told everything anew.</summary>
    public const int BacklogMax = 200_000;

    private const int MessageMaxBytes = 64 * 1024;
    private const int CountOverheadBytes = 16;

    /// <summary>Each topic that has yet to be sent, with the version of its first change. It is listed once.</summary>
    private readonly Queue<(Topic Topic, long Version)> _unsent = new();

    private readonly HashSet<Topic> _listed = [];
    private bool _mustSendAll = true;
    private long _number;
    private long _sentAt;
    private long _sentVersion;

    /// <summary>Null if the peer has confirmed all that was sent.</summary>
    public PeerMessage.Subscribers? InFlight { get; private set; }

    /// <summary>The peer has all changes up to this version.</summary>
    public long ConfirmedVersion { get; private set; }

    public bool IsUnreachable(long now) => InFlight is not null && now - _sentAt >= Patience;

    public void OnChanged(Topic topic, long version)
    {
        _mustSendAll |= _unsent.Count > own.Count + BacklogMax;
        if (_mustSendAll || _listed.Contains(topic))
            return;
        _listed.Add(topic);
        _unsent.Enqueue((topic, version));
    }

    public void OnConfirmed(long number)
    {
        if (InFlight?.Number != number)
            return;
        InFlight = null;
        ConfirmedVersion = _sentVersion;
    }

    /// <param name="version">Of the last change.</param>
    /// <returns>A new message, if one is due.</returns>
    public PeerMessage.Subscribers? Next(long version, long now)
    {
        var isFirst = _mustSendAll;
        if (InFlight is not null || (!isFirst && _unsent.Count == 0))
            return null;
        if (isFirst)
            ListAll();
        _number++;
        InFlight = new(self, peer, _number, isFirst, TakeCounts());
        _sentAt = now;
        _sentVersion = _unsent.Count == 0 ? version : _unsent.Peek().Version - 1;
        return InFlight;
    }

    private void ListAll()
    {
        _mustSendAll = false;
        _unsent.Clear();
        _listed.Clear();
        foreach (var topic in own.Keys)
            OnChanged(topic, version: 1);
    }

    private List<SubscriberCount> TakeCounts()
    {
        List<SubscriberCount> counts = [];
        var bytes = 0;
        while (bytes < MessageMaxBytes && _unsent.Count > 0)
        {
            var topic = _unsent.Dequeue().Topic;
            _listed.Remove(topic);
            counts.Add(new(topic.Database, topic.Subscription.Name, topic.Subscription.IsPattern, own.GetValueOrDefault(topic)));
            bytes += CountOverheadBytes + topic.Database.Bytes.Length + topic.Subscription.Name.Length;
        }

        return counts;
    }
}
