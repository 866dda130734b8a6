using Checkpoint.Protocol;

namespace Checkpoint.Actors.Fencing;

/// <summary>
/// R3: before a client updates anything in a new session, every host of a started view confirms that the abandoned one is over. Hosts
/// outside that view can order nothing. An ended session never returns, so a confirmation stays true across views. Pure.
/// </summary>
internal sealed class SessionFences<TSession>(HostId self)
    where TSession : notnull
{
    public const long ResendInterval = 100 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Further requests are ignored; their senders repeat them.</summary>
    private const int KeysMax = 4096;

    /// <summary>A lost host leaves hundreds of fences. They are repeated less often, or the repeats would crowd out the answers.</summary>
    private const int ResendsPerInterval = 32;

    private readonly Dictionary<TSession, ulong[]> _keys = [];
    private readonly Dictionary<ulong, HashSet<TSession>> _sessions = [];
    private readonly Dictionary<ulong, Fence> _fences = [];
    private readonly HashSet<(HostId Host, ulong Key)> _unanswered = [];

    /// <summary>Tells a session to end. <see cref="Remove"/> follows.</summary>
    public required Action<TSession> End { get; init; }

    /// <summary>Leads to <see cref="OnAsked"/> on that host, unless it is lost.</summary>
    public required Action<HostId, ulong> Ask { get; init; }

    /// <summary>Leads to <see cref="OnConfirmed"/> on that host, unless it is lost.</summary>
    public required Action<HostId, ulong> Confirm { get; init; }

    /// <summary>Answers <see cref="Begin"/>.</summary>
    public required Action<TSession, ulong> Done { get; init; }

    public bool IsIdle => _fences.Count == 0 && _unanswered.Count == 0;

    /// <summary>Must come before the session's welcome.</summary>
    public void Add(TSession session, ulong[] keys)
    {
        _keys[session] = keys;
        foreach (var key in keys)
            if (!_sessions.TryAdd(key, [session]))
                _sessions[key].Add(session);
    }

    /// <summary>The session has ended, and its updates are answered.</summary>
    public void Remove(TSession session)
    {
        foreach (var key in _keys.Remove(session, out var keys) ? keys.Distinct() : [])
            if (_sessions[key].Remove(session) && _sessions[key].Count == 0)
                _sessions.Remove(key);
        foreach (var (key, fence) in _fences)
            if (fence.Askers.Remove(session) && fence.Askers.Count == 0)
                _fences.Remove(key);
    }

    public void Begin(TSession asker, ulong key)
    {
        if (_fences.Count >= KeysMax || !_keys.ContainsKey(asker))
            return;
        _fences.TryAdd(key, new());
        _fences[key].Askers.Add(asker);
        EndAll(key);
    }

    public void OnAsked(HostId from, ulong key)
    {
        if (_unanswered.Count < KeysMax)
            _unanswered.Add((from, key));
        EndAll(key);
    }

    public void OnConfirmed(HostId from, ulong key) => _fences.GetValueOrDefault(key)?.Confirmed.Add(from);

    /// <summary>Call it after each batch of inputs, and regularly unless <see cref="IsIdle"/>.</summary>
    /// <param name="view">Null while this host does not serve. It confirms nothing then: eviction ends sessions without waiting.</param>
    public void Proceed(View? view, long now)
    {
        if (view is null)
            return;
        foreach (var (host, key) in _unanswered)
            if (!_sessions.ContainsKey(key) && _unanswered.Remove((host, key)))
                Confirm(host, key);
        foreach (var (key, fence) in _fences)
        {
            var missing = view.Hosts.Except([self, .. fence.Confirmed]).ToList();
            if (missing.Count == 0 && !_sessions.ContainsKey(key))
            {
                _fences.Remove(key);
                foreach (var asker in fence.Askers)
                    Done(asker, key);
            }
            else if (now >= fence.AskAt)
            {
                fence.AskAt = now + (ResendInterval * (1 + (_fences.Count / ResendsPerInterval)));
                missing.ForEach(host => Ask(host, key));
            }
        }
    }

    private void EndAll(ulong key)
    {
        foreach (var session in _sessions.GetValueOrDefault(key) ?? [])
            End(session);
    }

    private sealed class Fence
    {
        public HashSet<TSession> Askers { get; } = [];

        public HashSet<HostId> Confirmed { get; } = [];

        public long AskAt { get; set; } = long.MinValue;
    }
}
