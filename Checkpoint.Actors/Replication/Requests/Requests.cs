using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// All requests that are under way on this host, of whatever kind: what is common to changes (done at most once), queries (repeatable) and controls
/// (idempotent).
/// <code>
///   New --> Held --may go--> Taken (in a log, before a mark) --stable--> Answered      Held --HeldUntil--> TRY_AGAIN, nothing was done
///            ^    '--> Sent --answer--> Answered                                       Taken, Sent --deadline--> what the kind says
///            '-- moved --'  '--no answer--> sent again
/// </code>
/// </summary>
internal sealed class Requests(MachineContext context)
{
    /// <summary>Batches of held ones that a tick goes on with: all that may be held have had their turn after some 200 ms.</summary>
    private const int BatchesPerTick = 4;

    private readonly List<HostRequest> _open = [];
    private readonly Dictionary<ulong, HostRequest> _sent = [];
    private readonly HashSet<(HostId Host, ulong Id)> _others = [];
    private readonly Queue<HostRequest> _held = new();
    private int _heldCount;
    private long _sweepAt;

    public bool IsEmpty => _open.Count == 0;

    public IEnumerable<HostRequest> Held => _held.Where(request => request.Stage == RequestStage.Held);

    /// <summary>In no order.</summary>
    public IReadOnlyList<HostRequest> Open => _open;

    /// <summary>Begins with a new one. A copy of what another host asked for and is under way here is ignored.</summary>
    public void Submit(HostRequest request)
    {
        if (request.IsRemote && !_others.Add((request.Peer!, request.Id)))
            return;
        request.Place = (this, -1);
        if (context.Now >= request.Deadline)
            request.Answer(new(AisStatus.TryAgain, "nothing was applied: it came after its deadline"));
        else if (_heldCount >= context.Options.ParkedCountMax)
            request.Answer(new(AisStatus.TryAgain, $"nothing was applied: {context.Options.ParkedCountMax} requests wait already"));
        else
            request.Go();
    }

    /// <summary>It is tried again with the coming ticks.</summary>
    /// <param name="pause">Nanoseconds before that.</param>
    public void Hold(HostRequest request, long pause = 0)
    {
        if (request.Stage is RequestStage.Held or RequestStage.Answered)
            return;
        Put(request, RequestStage.Held);
        request.TryAt = context.Now + pause;
        _held.Enqueue(request);
    }

    /// <param name="patience">Until it is sent again, under the same id; doubles each time.</param>
    public void Send(HostRequest request, HostId to, long patience)
    {
        Put(request, RequestStage.Sent);
        (request.Peer, request.Id, request.Patience) = (to, context.NextId(), patience);
        _sent.Add(request.Id, request);
        Send(request);
    }

    /// <summary>The one that was sent under this id and is not answered, nor held again.</summary>
    public HostRequest? Sent(ulong id) => _sent.GetValueOrDefault(id);

    public void Put(HostRequest request, RequestStage stage)
    {
        if (request.Place.Index < 0)
        {
            request.Place = (this, _open.Count);
            _open.Add(request);
        }

        if (stage == RequestStage.Held && !request.IsRemote)
            Recall(request);
        _heldCount += (stage == RequestStage.Held ? 1 : 0) - (request.Stage == RequestStage.Held ? 1 : 0);
        request.Enter(stage);
    }

    /// <summary>It is about to be answered.</summary>
    public void Leave(HostRequest request)
    {
        if (request.IsRemote)
            _others.Remove((request.Peer!, request.Id));
        else
            Recall(request);
        if (request.Stage == RequestStage.Held)
            _heldCount--;
        var (_, index) = request.Place;
        if (index < 0)
            return;
        var last = _open[^1];
        (_open[index], last.Place) = (last, request.Place);
        _open.RemoveAt(_open.Count - 1);
    }

    /// <summary>What other hosts asked for they ask for anew.</summary>
    public void OnAdopted(View view)
    {
        foreach (var request in _open.ToArray())
            if (request.IsRemote)
                request.End();
            else
                request.OnAdopted(view);
    }

    /// <summary>This host answers nothing more: what it has not begun is refused for good, of the rest nobody knows.</summary>
    public void EndAll(string why)
    {
        foreach (var request in _open.ToArray())
            request.Answer(new(request.MayTakeEffect ? AisStatus.Timeout : AisStatus.Unavailable, why));
    }

    /// <summary>Goes on with what is held.</summary>
    public void Retry()
    {
        for (var left = Math.Min(_held.Count, BatchesPerTick * context.Options.BatchMax); left > 0; left--)
        {
            var request = _held.Dequeue();
            if (request.Stage != RequestStage.Held)
                continue;
            if (context.Now < request.TryAt)
            {
                _held.Enqueue(request);
                continue;
            }

            Put(request, RequestStage.New);
            request.Go();
        }
    }

    /// <summary>Ends those whose time is over, and sends again what was not answered.</summary>
    /// <returns>False: it is too early for that.</returns>
    public bool Sweep()
    {
        if (context.Now < _sweepAt)
            return false;
        _sweepAt = context.Now + (4 * context.Options.TickInterval);
        for (var index = _open.Count - 1; index >= 0; index--)
        {
            var request = _open[index];
            if (context.Now >= (request.Stage == RequestStage.Held ? request.HeldUntil : request.Deadline))
                request.OnLate();
            else if (request.Stage == RequestStage.Sent && context.IsResendDue(request.Peer!, request.TryAt))
                Send(request);
        }

        return true;
    }

    private void Send(HostRequest request)
    {
        request.TryAt = Saturating.Add(context.Now, request.Patience);
        request.Patience = Saturating.Add(request.Patience, Math.Min(request.Patience, context.Options.ResendMax));
        context.Send(request.Peer!, request.Message());
    }

    private void Recall(HostRequest request)
    {
        if (request.Id != 0)
            _sent.Remove(request.Id);
        (request.Id, request.Peer) = (0, null);
    }
}
