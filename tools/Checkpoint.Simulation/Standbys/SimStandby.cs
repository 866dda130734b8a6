using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Standbys;

/// <summary>
/// A C program with its library. It reads a checkpoint once, and then keeps its own copy current from its callbacks: it reads what each
/// names, and takes NOT_EXIST for a deletion. It is often busy, stopped or disconnected, and moves between hosts as behind a relay.
/// </summary>
internal sealed class SimStandby(SimWorld world, DiskCheckpoint checkpoint, NativeTracker tracker) : ISessionClient
{
    private const long Budget = 400 * Millisecond;

    private readonly Dictionary<ulong, Action<Answer>> _asked = [];
    private readonly Queue<ToldChange> _toRead = new();
    private StandbySession? _session;
    private ulong _handle;
    private ulong _lastRequest;
    private ulong _trackerRequest;
    private long _retryAt;
    private long _busyUntil;
    private bool _isReading;
    private bool _hasBegun;

    public DiskCheckpoint Checkpoint => checkpoint;

    public IncarnationState Opens => checkpoint.State;

    public StandbyCopy Copy { get; } = new(world, checkpoint);

    /// <summary>It is connected, and neither the program nor its library has anything left to do.</summary>
    public bool IsIdle =>
        _hasBegun && _handle != 0 && _trackerRequest == 0 && _toRead.Count == 0 && !tracker.HasCallbacks
        && tracker.NextRequest() == TrackerRequest.Nothing;

    /// <summary>The program's main loop, and its faults.</summary>
    public void Run()
    {
        if (_session is null)
            Connect();
        else if (world.IsFaulty)
            Disturb(_session);
        AskForTracker();
        Dispatch();
        world.At(world.Random.Between(1, 20) * Millisecond, Run);
    }

    public void OnLost()
    {
        (_session, _handle, _trackerRequest, _isReading) = (null, 0, 0, false);
        _asked.Clear();
        tracker.OnUnsubscribed();
    }

    public void OnMessage(IMessage message)
    {
        switch (message)
        {
            case Answer answer when _asked.Remove(answer.Id, out var answered):
                answered(answer);
                break;
            case Changed changed:
                tracker.OnChanged(changed);
                _session!.ToHost(new ChangeCredit(_handle, 1));
                break;
            case Gap { Position: long.MaxValue }:
                _asked.Remove(_trackerRequest);
                _trackerRequest = 0;
                tracker.OnUnsubscribed();
                break;
            case Gap gap:
                tracker.OnGap(gap.Position);
                _session!.ToHost(new ChangeCredit(_handle, 1));
                break;
        }

        AskForTracker();
    }

    private void Connect()
    {
        if (world.Alive.Where(host => host is { IsLeftOut: false, IsRetired: false }).ToArray() is not { Length: > 0 } hosts)
            return;
        _session = new StandbySession(world, world.Random.Pick(hosts), this);
        var attach = new Attach(checkpoint.State.Name, checkpoint.State.Incarnation, OpenFlags.Read);
        Ask(attach, answer =>
        {
            if (answer.Body is Opened opened)
                _handle = opened.Handle;
            else
                _session.Break();
        });
    }

    private void Disturb(StandbySession session)
    {
        var duration = world.Random.Between(20, 600) * Millisecond;
        switch (world.Random.Below(150))
        {
            case 0:
                session.Break();
                break;
            case 1:
                session.Stall(duration);
                break;
            case < 5:
                _busyUntil = world.Time + duration;
                break;
            case < 20 when _hasBegun:
                _toRead.Enqueue(new(world.Random.Pick(DiskCheckpoint.Sections), 0, 0, IsMerged: false)); // It also reads without a callback.
                break;
        }
    }

    private ulong Ask(Command command, Action<Answer> answered)
    {
        _asked.Add(++_lastRequest, answered);
        _session!.ToHost(new Request(_lastRequest, Budget, command));
        return _lastRequest;
    }

    private void AskForTracker()
    {
        if (_handle == 0 || _trackerRequest != 0 || world.Time < _retryAt)
            return;
        var request = tracker.NextRequest();
        Command? command = request switch
        {
            TrackerRequest.Nothing => null,
            TrackerRequest.Subscribe => new TrackAndCompare(_handle),
            TrackerRequest.Page => new ScanLocal(_handle, tracker.Cursor),
            TrackerRequest.Probe => new Read(_handle, [new(SectionId.Default, 0, 1)]),
            _ => throw new InvalidOperationException($"the tracker of {checkpoint.State.Name} has dropped a callback"),
        };
        if (command is not null)
            _trackerRequest = Ask(command, answer => OnTrackerAnswer(request, answer));
    }

    private void OnTrackerAnswer(TrackerRequest request, Answer answer)
    {
        _trackerRequest = 0;
        if (request == TrackerRequest.Probe && (answer.Status == AisStatus.Ok || answer.ErroneousIndex >= 0))
            tracker.OnReadable();
        else if (answer.Status != AisStatus.Ok)
            _retryAt = world.Time + (20 * Millisecond);
        else if (answer.Body is Tracked tracked)
            tracker.OnSubscribed(tracked.Position);
        else
            tracker.OnPage(answer);
        if (request != TrackerRequest.Subscribe)
            return;
        if (answer.Status != AisStatus.Ok)
            tracker.OnUnsubscribed();
        else if (!_hasBegun)
            BeginFirstRead();
    }

    private void BeginFirstRead()
    {
        _hasBegun = true;
        foreach (var section in DiskCheckpoint.Sections)
            _toRead.Enqueue(new(section, 0, 0, IsMerged: false));
    }

    private void Dispatch()
    {
        if (_toRead.Count == 0 && world.Time >= _busyUntil)
            foreach (var change in tracker.Take())
            {
                Copy.OnCallback(change);
                _toRead.Enqueue(change);
            }

        if (_isReading || _handle == 0 || !_toRead.TryPeek(out var next))
            return;

        // A read that a lost connection interrupts stays in the queue, because the library repeats it.
        _isReading = true;
        var ticket = tracker.ReadTicket;
        var replicas = world.Alive.ToArray();
        Ask(new Read(_handle, [new(next.Id, 0, ReadElement.Whole)]), answer =>
        {
            _isReading = false;
            tracker.OnRead(next.Id, answer, ticket);
            Copy.OnRead(_toRead.Dequeue(), answer, replicas);
            Dispatch();
        });
    }
}
