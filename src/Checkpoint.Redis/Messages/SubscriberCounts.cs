using System.Collections.Concurrent;
using System.Collections.Immutable;

namespace Checkpoint.Redis;

/// <summary>
/// Counts the subscribers of the whole cluster, for PUBLISH and PUBSUB. Each host tells the others its own counts, outside replication,
/// because they end with that host. The users' <see cref="EventSetting"/>s travel with them. Thread-safe.
/// </summary>
internal sealed class SubscriberCounts(IRedisHost host)
{
    private readonly Lock _gate = new();
    private readonly ConcurrentDictionary<CheckpointName, ChannelTotals> _totals = new();
    private readonly Dictionary<Topic, int> _own = [];
    private readonly Dictionary<HostId, Peer> _peers = [];
    private readonly Queue<(long Version, TaskCompletionSource Told)> _awaited = new();

    /// <summary>It rises with each change of the own counts.</summary>
    private long _version;

    private bool _isStopped;

    /// <summary>By the user's name.</summary>
    public ImmutableDictionary<string, EventSetting> EventSettings { get; private set; } = ImmutableDictionary<string, EventSetting>.Empty;

    public ChannelTotals Of(CheckpointName database) => _totals.GetOrAdd(database, static _ => new());

    /// <summary>Changes a count of this host. The others hear of it with the next <see cref="Tell"/> or tick.</summary>
    public void Add(Topic topic, int amount)
    {
        lock (_gate)
        {
            Set(_own, topic, _own.GetValueOrDefault(topic) + amount);
            _version++;
            foreach (var peer in _peers.Values)
                peer.Sender.OnChanged(topic, _version);
        }
    }

    /// <summary>The others hear of it with the next <see cref="Tell"/> or tick.</summary>
    public void SetEventFlags(string user, string flags)
    {
        lock (_gate)
            Adopt(new(user, flags, Math.Max(AisTime.Now(host.Clock), (EventSettings.GetValueOrDefault(user)?.Version ?? 0) + 1)));
    }

    /// <param name="told">Completed when each host that can be reached has the present counts.</param>
    public void Tell(TaskCompletionSource told)
    {
        lock (_gate)
        {
            _awaited.Enqueue((_version, told));
            UpdatePeers();
            Proceed();
        }
    }

    public void Tick()
    {
        lock (_gate)
        {
            UpdatePeers();
            foreach (var (id, peer) in _peers)
                if (peer.Sender.InFlight is { } unconfirmed)
                    host.Send(id, unconfirmed);
            Proceed();
        }
    }

    /// <summary>There are no more ticks, so nothing may wait for another host.</summary>
    public void Stop()
    {
        lock (_gate)
        {
            _isStopped = true;
            Proceed();
        }
    }

    public void Receive(PeerMessage.Subscribers message)
    {
        lock (_gate)
        {
            UpdatePeers();
            if (message.Receiver != host.Self || !_peers.TryGetValue(message.Sender, out var peer))
                return;
            if (message.Number > peer.LastNumber)
                Apply(peer, message);
            host.Send(message.Sender, new PeerMessage.SubscribersConfirmed(host.Self, message.Sender, message.Number));
        }
    }

    public void Receive(PeerMessage.SubscribersConfirmed message)
    {
        lock (_gate)
        {
            if (message.Receiver == host.Self)
                _peers.GetValueOrDefault(message.Sender)?.Sender.OnConfirmed(message.Number);
            Proceed();
        }
    }

    private void UpdatePeers()
    {
        var present = host.Peers();
        foreach (var gone in _peers.Keys.Except(present).ToList())
        {
            Forget(_peers[gone]);
            _peers.Remove(gone);
        }

        foreach (var id in present.Where(id => !_peers.ContainsKey(id)))
            _peers.Add(id, new(new(host.Self, id, _own)));
    }

    private void Proceed()
    {
        var now = host.Clock.GetTimestamp();
        var toldVersion = _version;
        foreach (var (id, peer) in _peers)
        {
            var message = peer.Sender.Next(_version, now);
            if (message is not null)
                host.Send(id, message);
            if (!_isStopped && !peer.Sender.IsUnreachable(now))
                toldVersion = Math.Min(toldVersion, peer.Sender.ConfirmedVersion);
        }

        while (_awaited.Count > 0 && _awaited.Peek().Version <= toldVersion)
            _awaited.Dequeue().Told.SetResult();
    }

    private void Apply(Peer peer, PeerMessage.Subscribers message)
    {
        peer.LastNumber = message.Number;
        if (message.IsFirst)
            Forget(peer);
        foreach (var count in message.Counts)
            Set(peer.Counts, new(count.Database, new(count.Name, count.IsPattern)), count.Count);
        foreach (var count in message.Counts.Where(count => count.Database.Equals(EventSetting.Database)))
            Adopt(EventSetting.Of(count.Name));
    }

    /// <summary>Each host tells the newest setting as its own, so the setting lasts as long as any host runs.</summary>
    private void Adopt(EventSetting setting)
    {
        var old = EventSettings.GetValueOrDefault(setting.User);
        if (old is not null && !setting.IsNewerThan(old))
            return;
        EventSettings = EventSettings.SetItem(setting.User, setting);
        Add(setting.Topic, 1);
        if (old is not null)
            Add(old.Topic, -1);
    }

    private void Forget(Peer peer)
    {
        foreach (var topic in peer.Counts.Keys.ToList())
            Set(peer.Counts, topic, 0);
    }

    private void Set(Dictionary<Topic, int> counts, Topic topic, int count)
    {
        Of(topic.Database).Add(topic.Subscription, count - counts.GetValueOrDefault(topic));
        if (count == 0)
            counts.Remove(topic);
        else
            counts[topic] = count;
    }

    private sealed record Peer(CountSender Sender)
    {
        /// <summary>Of its own subscribers.</summary>
        public Dictionary<Topic, int> Counts { get; } = [];

        public long LastNumber { get; set; }
    }
}
