using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>The changes of this host's sessions for one incarnation. They go on in the order in which they were asked for.</summary>
/// <param name="replica">Null: of incarnations that this host has yet to hear of.</param>
internal sealed class OutgoingChanges(Replica? replica)
{
    private static readonly Comparer<ChangeRequest> ByOrder = Comparer<ChangeRequest>.Create((one, other) => one.Order.CompareTo(other.Order));

    private readonly Dictionary<(SessionId Session, ulong Number), ChangeRequest> _sent = [];

    /// <summary>The changes of each session that may have to be sent again, in their order.</summary>
    private readonly Dictionary<SessionId, LinkedList<ChangeRequest>> _windows = [];

    /// <summary>The last change of each session that an orderer has dealt with while others were on their way.</summary>
    private readonly Dictionary<SessionId, ulong> _dealtWith = [];

    public Replica? Replica => replica;

    /// <summary>What comes back takes its old place.</summary>
    public SortedSet<ChangeRequest> Held { get; } = new(ByOrder);

    public PumpTurn Turn { get; } = new();

    /// <summary>While some are on their way to the orderer of an earlier tenure nothing goes to a later one: order first.</summary>
    public bool IsAnySent => _sent.Count > 0;

    /// <summary>The view and tenure to which they went.</summary>
    public (long View, long Tenure) SentUnder { get; set; }

    /// <summary>The view and tenure whose orderer takes nothing more: what is held waits for the next.</summary>
    public (long View, long Tenure)? ClosedUnder { get; set; }

    /// <summary>By its present stage.</summary>
    public void Add(ChangeRequest change)
    {
        if (change.Stage == RequestStage.Held)
            Held.Add(change);
        else if (change.Stage is RequestStage.Sent or RequestStage.Asked)
        {
            if (_sent.Count == 0 && change.Stage == RequestStage.Sent)
                _dealtWith.Clear();
            _sent[KeyOf(change)] = change;
            if (change.Stage == RequestStage.Sent)
                EnterWindow(change);
        }
    }

    public void Remove(ChangeRequest change)
    {
        if (change.Stage == RequestStage.Held)
            Held.Remove(change);
        else if (change.Stage is RequestStage.Sent or RequestStage.Asked)
            _sent.Remove(KeyOf(change));
        LeaveWindow(change);
    }

    /// <summary>An update has come into this host's log. It may be what became of a change that was sent.</summary>
    public void See(LogEntry entry, LogBody.Content content)
    {
        if (!_sent.TryGetValue((content.Writer, content.Number), out var change))
            return;
        change.Seen = entry;
        Pass(change);
    }

    /// <summary>Its orderer has done or refused it, and takes none of its session any more that came before.</summary>
    public void Pass(ChangeRequest change)
    {
        if (_sent.Count > 1)
            _dealtWith[change.Command.Session] = Math.Max(change.Command.Number, _dealtWith.GetValueOrDefault(change.Command.Session));
    }

    /// <summary>The log begins anew: what became of a change may have been in the one before.</summary>
    public void LoseSight()
    {
        foreach (var change in _sent.Values)
            change.IsWatched = false;
    }

    /// <summary>A later one of its session was dealt with: it was refused and its answer is lost, or it never came. Done now it would be out of order.</summary>
    public bool IsPassedOver(ChangeRequest change) => _dealtWith.GetValueOrDefault(change.Command.Session) > change.Command.Number;

    private static (SessionId Session, ulong Number) KeyOf(ChangeRequest change) => (change.Command.Session, change.Command.Number);

    private void EnterWindow(ChangeRequest change)
    {
        var window = _windows.GetValueOrDefault(change.Command.Session) ?? new();
        _windows[change.Command.Session] = window;
        change.InWindow = window.AddLast(change);
    }

    private void LeaveWindow(ChangeRequest change)
    {
        if (change.InWindow is not { List: { } window } node)
            return;
        window.Remove(node);
        change.InWindow = null;
        if (window.Count == 0)
            _windows.Remove(change.Command.Session);
    }
}
