using Checkpoint.Protocol;

namespace Checkpoint.Actors.ClusterMembers;

/// <summary>
/// One host's sessions of member relays. R7: a program's session is admitted only while its relay is a member, and ends before the
/// relay's departure is accepted. A control session only shows that the relay lives. Pure.
/// </summary>
internal sealed class RelaySessions<TSession>
    where TSession : notnull
{
    private readonly Dictionary<TSession, MemberRelay> _controls = [];
    private readonly HashSet<TSession> _admittedControls = [];
    private readonly Dictionary<TSession, LoggedMember> _programs = [];
    private readonly HashSet<TSession> _ending = [];
    private Dictionary<ulong, LoggedMember> _relays = [];
    private HashSet<string> _names = [];
    private long _committed;

    /// <summary>Tells a session that its relay is a member.</summary>
    public required Action<TSession> Admit { get; init; }

    /// <summary>Tells a session why its relay is no member. The session ends.</summary>
    public required Action<TSession, string> Refuse { get; init; }

    /// <summary>Tells an admitted session to end. <see cref="Remove"/> follows.</summary>
    public required Action<TSession> End { get; init; }

    /// <summary>The relays that have a control session here.</summary>
    public IEnumerable<MemberRelay> Connected => _controls.Values;

    /// <summary>No session of a relay that the log has removed can write any more.</summary>
    public bool AreFenced => _ending.Count == 0;

    public bool HasRelays => _relays.Count > 0 || _controls.Count > 0;

    /// <returns>The node id of a program's relay; null for every other session.</returns>
    public uint? IdOf(TSession session) => _programs.GetValueOrDefault(session)?.Id;

    public void AddControl(TSession session, MemberRelay relay)
    {
        _controls[session] = relay;
        Decide(session, relay);
    }

    public void AddProgram(TSession session, ulong run)
    {
        if (MemberOf(run) is not { } member)
        {
            Refuse(session, "the relay has not joined the cluster yet");
            return;
        }

        _programs[session] = member;
        Admit(session);
    }

    /// <summary>The session has ended, and its updates are answered.</summary>
    public void Remove(TSession session)
    {
        _controls.Remove(session);
        _admittedControls.Remove(session);
        _programs.Remove(session);
        _ending.Remove(session);
    }

    public void Follow(MemberLog log, long committed)
    {
        _relays = log.Current.Where(member => member.Host is null).ToDictionary(member => member.RelayRun);
        _names = [.. log.Current.Select(member => member.Facts.Name)];
        _committed = committed;
        foreach (var (session, member) in _programs)
        {
            if (_relays.GetValueOrDefault(member.RelayRun)?.From == member.From || _ending.Contains(session))
                continue;
            _ending.Add(session);
            End(session);
        }

        foreach (var (session, relay) in _controls.ToList())
            Decide(session, relay);
    }

    /// <summary>A relay may write only when its join can be reported.</summary>
    private LoggedMember? MemberOf(ulong run) => _relays.GetValueOrDefault(run) is { } member && member.From <= _committed ? member : null;

    private void Decide(TSession control, MemberRelay relay)
    {
        if (ObstacleTo(relay) is { } obstacle)
        {
            Remove(control);
            Refuse(control, obstacle);
        }
        else if (MemberOf(relay.Run) is not null && !_admittedControls.Contains(control))
        {
            _admittedControls.Add(control);
            Admit(control);
        }
    }

    private string? ObstacleTo(MemberRelay relay) =>
        _relays.ContainsKey(relay.Run) ? null
        : _names.Contains(relay.Facts.Name)
            ? $"another member has the name {relay.Facts.Name}. Unless this relay has just restarted, give it another checkpoint.node-name"
        : _relays.Count >= MemberChanges.RelaysMax ? $"{MemberChanges.RelaysMax} relays are members, which is the limit"
        : null;
}
