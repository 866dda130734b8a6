using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Whom this host hears, who hears it, and its lease: it may serve for a while counted from the <em>sending</em> of a heartbeat that a majority of
/// the whole view has answered. Hosts answer only in their own view, so a majority that went on to another view ends the lease.
/// </summary>
internal sealed class Heartbeats(MachineContext context)
{
    private readonly Dictionary<HostId, Peer> _peers = [];
    private readonly HashSet<HostId> _dead = [];
    private readonly List<long> _answers = [];
    private long _beatAt = long.MinValue;
    private long _leaseUntil = long.MinValue;

    public IReadOnlySet<HostId> Dead => _dead;

    public Peer Of(HostId host)
    {
        if (!_peers.TryGetValue(host, out var peer))
            _peers.Add(host, peer = new Peer(host) { IsDead = IsDead(host) });
        return peer;
    }

    /// <summary>Null for a host of which nothing was heard.</summary>
    public Peer? Known(HostId host) => _peers.GetValueOrDefault(host);

    /// <summary>Null for a host that has answered no heartbeat yet.</summary>
    public ClockSkew.Sample? SkewOf(HostId host) => Known(host)?.Skew.Best;

    public bool IsDead(HostId host) => _dead.Contains(host);

    /// <summary>False when it was known already.</summary>
    public bool MarkDead(HostId host)
    {
        if (!_dead.Add(host))
            return false;
        if (Known(host) is { } peer)
            (peer.IsDead, peer.DeadAt) = (true, context.Now);
        return true;
    }

    /// <summary>From when on it counts as gone, as far as that is known by now.</summary>
    public long LostAt(Peer peer) => peer.DeadAt ?? peer.HeardAt + context.Options.Detection;

    public bool IsHeard(HostId host) => host == context.Self || (_peers.TryGetValue(host, out var peer) && IsHeard(peer));

    /// <param name="peer">Not this host itself.</param>
    public bool IsHeard(Peer peer) => !peer.IsDead && context.Now - context.Options.Detection <= peer.HeardAt;

    /// <summary>Heard, and it hears us: within the last detection time.</summary>
    public bool IsBothWays(HostId host) => host == context.Self || (_peers.TryGetValue(host, out var peer) && peer.HearsUs && IsHeard(peer));

    /// <summary>A heartbeat came at or after <paramref name="time"/>, or the answer to one that was sent then; neither doubt nor a stand-still of ours changes that.</summary>
    public bool CameSince(HostId host, long time) =>
        host == context.Self || (_peers.TryGetValue(host, out var peer) && Math.Max(peer.CameAt, peer.LeaseFrom) >= time);

    /// <summary>Anything came from it at or after <paramref name="time"/>, a word to a host outside its view included.</summary>
    public bool SaidSince(HostId host, long time) => _peers.TryGetValue(host, out var peer) && peer.SaidAt >= time;

    public bool WasInterruptedSince(HostId host, long time) => Known(host)?.InterruptedAt >= time;

    public void OnBeat(Peer peer, bool hearsUs)
    {
        var isLate = peer.HeardAt < context.Now - (context.Options.Detection / 2);
        if (isLate || !hearsUs)
            peer.InterruptedAt = context.Now;
        peer.Hear(context.Now);
        peer.HearsUs = hearsUs;
    }

    /// <summary>A reason to doubt: what was heard so far counts only a little longer.</summary>
    public void Doubt(HostId host)
    {
        var peer = Of(host);
        (peer.IsDoubted, peer.DoubtedAt, peer.ProbedAt) = (true, peer.IsDoubted ? peer.DoubtedAt : context.Now, context.Now);
        peer.HeardAt = Math.Min(peer.HeardAt, context.Now - context.Options.Detection + context.Options.SuspectPatience);
    }

    /// <summary>Its port takes connections: until it is asked again it counts as heard, but no longer than its last heartbeat says.</summary>
    public void Trust(HostId host)
    {
        var peer = Of(host);
        if (peer.IsDoubted)
            peer.HeardAt = Math.Max(peer.HeardAt, Math.Min(peer.CameAt, context.Now - context.Options.Detection + context.Options.SuspectPatience));
    }

    /// <summary>Its port refuses connections: a host in doubt counts as unheard from now on, until a heartbeat comes.</summary>
    public void EndDoubt(HostId host)
    {
        if (Known(host) is { IsDoubted: true } peer)
            peer.HeardAt = Math.Min(peer.HeardAt, context.Now - context.Options.Detection - 1);
    }

    /// <summary>
    /// This host itself stood still for so long and may have heartbeats waiting that it has not looked at: its silence is no word about the others.
    /// Only whom it hears is moved on, never a lease: that counts from what was sent.
    /// </summary>
    public void StoodStill(long duration)
    {
        foreach (var peer in _peers.Values)
            if (peer.HeardAt != long.MinValue)
                peer.HeardAt = Math.Min(context.Now, peer.HeardAt + duration);
    }

    /// <summary>A new view: answers to heartbeats of the one before are worth nothing.</summary>
    public void OnAdopted()
    {
        foreach (var peer in _peers.Values)
            (peer.LeaseFrom, peer.Credit, peer.Received) = (long.MinValue, long.MaxValue, 0);
        _leaseUntil = long.MinValue;
        _beatAt = long.MinValue;
    }

    /// <summary>Forgets hosts that are neither members nor in a row that still matters.</summary>
    public void Keep(Func<HostId, bool> isWanted)
    {
        foreach (var host in _peers.Keys.Where(host => !isWanted(host)).ToArray())
            _peers.Remove(host);
        _dead.RemoveWhere(host => !isWanted(host));
    }

    /// <summary><see cref="long.MinValue"/> without one.</summary>
    public long LeaseUntil(View view) => view.Hosts.Length == 1 ? long.MaxValue : _leaseUntil;

    public void OnAck(View view, HostId from, long sentAt)
    {
        var peer = Of(from);
        if (sentAt <= peer.LeaseFrom || !view.Contains(from))
            return;
        peer.LeaseFrom = sentAt;
        _answers.Clear();
        foreach (var host in view.Hosts)
            if (host != context.Self && _peers.TryGetValue(host, out var other))
                _answers.Add(other.LeaseFrom);
        var needed = ViewRules.LeaseNeeded(view.Hosts.Length) - 1;
        if (_answers.Count < needed)
            return;
        _answers.Sort();
        var from0 = _answers[^needed];
        if (from0 != long.MinValue)
            _leaseUntil = from0 + context.Options.Lease;
    }

    public bool IsDue => _beatAt == long.MinValue || context.Now >= _beatAt;

    /// <summary>When the next heartbeat is to be sent, or the first host of the view counts as unheard, whichever comes first.</summary>
    public long NextAt(View view)
    {
        var next = _beatAt;
        foreach (var host in view.Hosts)
            if (host != context.Self)
                next = Math.Min(next, Of(host).HeardAt + context.Options.Detection + 1);
        return next;
    }

    public void Sent() => _beatAt = context.Now + context.Options.Heartbeat;

    public void Hurry() => _beatAt = long.MinValue;

    /// <summary>The next one is sent at that time, unless it is due sooner.</summary>
    public void HurryTo(long time) => _beatAt = Math.Min(_beatAt, time);

    /// <summary>In order.</summary>
    public IReadOnlyList<HostId> Heard()
    {
        List<HostId> heard = new(_peers.Count);
        foreach (var (host, peer) in _peers)
            if (host == context.Self || IsHeard(peer))
                heard.Add(host);
        heard.Sort();
        return heard;
    }
}
