using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Names;

/// <summary>
/// One client process with a real <see cref="SessionState"/>: it opens, closes and unlinks at random until it dies. When its host is lost it goes to another
/// one, where it attaches to what it had open.
/// </summary>
internal sealed class SimProgram
{
    /// <summary>Two sorts, so that one is EXIST for who asks for the other; and one whose replicas are where it was opened.</summary>
    private static readonly CreationAttributes[] Sorts =
    [
        SimCheckpoint.Attributes with { Flags = CreationFlags.WriteAllReplicas, RetentionDuration = 300 * Millisecond },
        SimCheckpoint.Attributes with { Flags = CreationFlags.WriteAllReplicas, RetentionDuration = 300 * Millisecond },
        SimCheckpoint.Attributes with { Flags = CreationFlags.WriteAllReplicas, MaxSections = 32 },
        SimCheckpoint.Attributes with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated, RetentionDuration = Second },
    ];

    private static readonly double[] SetActiveChances = [0.3, 0.08, 0.03];
    private static readonly MemoryWatch Memory = new(() => (0, 100), () => { });
    private static readonly ProfileRules Rules = ProfileRules.For(Profile.Strict, AisVersion.B22)!;

    private readonly SimWorld _world;
    private readonly Dictionary<ulong, SimCall> _calls = [];

    /// <summary>What it has to attach to again.</summary>
    private readonly List<SimHandle> _lost = [];

    /// <summary>Handles that may be closed by now: libraries do not attach them again.</summary>
    private readonly HashSet<ulong> _closing = [];
    private Place? _place;
    private ulong _number;

    /// <summary>The address that it waits for, as a C program does; null if any host will do.</summary>
    private int? _slot;

    public SimProgram(SimWorld world) => _world = world;

    /// <summary>What it has open, by the handles of its present session.</summary>
    public Dictionary<ulong, SimHandle> Handles { get; } = [];

    public bool IsAlive { get; private set; } = true;

    public bool IsIdle => _calls.Count == 0;

    public SimHost? Host => _place?.Node.Host;

    public void GoTo(SimNode node)
    {
        _place = new Place(this, node);
        _slot = _world.Profile.SetsActiveReplicas && _world.Random.Chance(0.9) ? node.Host.Slot : null;
        foreach (var handle in _lost.ToArray())
            Call(handle.Name, new SessionProtocol.Attach(handle.Name, handle.Incarnation, OpenFlags.Read | OpenFlags.Write), handle.Incarnation, 3 * Second);
    }

    public void Run()
    {
        if (!IsAlive || !_world.IsFaulty)
            return;
        if (_world.Random.Chance(_world.Profile.SetsActiveReplicas ? 0.003 : 0.033))
            End();
        else if (_place is not null && _world.Profile.SetsActiveReplicas)
            ActAsActive(_world.Random.Pick(SimNames.All));
        else if (_place is not null)
            Act(_world.Random.Pick(SimNames.All));
        _world.At(_world.Random.Between(5, 80) * Millisecond, Run);
    }

    /// <summary>Its call that asks an entity this; there is one a name at a time.</summary>
    public SimCall? Find(CheckpointCommand command) => _calls.Values.FirstOrDefault(call => call.Name.Equals(command.Name) && (call.Command, command) is
        (SessionProtocol.Open, CheckpointProtocol.Open) or (SessionProtocol.Attach, CheckpointProtocol.Open) or (SessionProtocol.Unlink, CheckpointProtocol.Unlink)
        or (SessionProtocol.SetRetention, CheckpointProtocol.SetRetention));

    /// <summary>Its host is over, or out of the view. Nobody knows what became of what it asked for, but that a farewell with TRY_AGAIN calls it not done.</summary>
    public void OnHostLost()
    {
        var outcome = Host is { IsLeftOut: true } && _place!.LeftOut() == AisStatus.TryAgain ? AisStatus.TryAgain : AisStatus.Timeout;
        _place = null;
        _world.Names.Judge.OnMoving(this);
        _lost.AddRange(Handles.Where(handle => !_closing.Contains(handle.Key)).Select(handle => handle.Value));
        Handles.Clear();
        _closing.Clear();
        foreach (var call in _calls.Values.ToArray())
            _world.Names.Judge.OnAnswered(call, outcome, null);
        _calls.Clear();
        SeekHost();
    }

    /// <summary>The kernel closes its connection.</summary>
    public void End()
    {
        IsAlive = false;
        _world.Names.Judge.OnEnded(this);
        _calls.Clear();
        _place?.End();
    }

    public SimCall Call(CheckpointName name, SessionProtocol.Command command, IncarnationId incarnation, long budget)
    {
        var call = new SimCall(this, name, command, incarnation, _world.Time);
        _calls.Add(++_number, call);
        _world.Names.Judge.OnAsked(call);
        _world.Names.ActiveReplicas.OnAsked(call, Host!);
        _place!.Ask(new SessionProtocol.Request(_number, budget, command));
        return call;
    }

    private void Act(CheckpointName name)
    {
        if (_calls.Values.Any(call => call.Name.Equals(name)))
            return;
        var random = _world.Random;
        var budget = random.Between(200, 2500) * Millisecond;
        var open = Handles.Where(handle => handle.Value.Name.Equals(name)).ToArray();
        switch (random.Below(100))
        {
            case < 45:
                Call(name, new SessionProtocol.Open(name, OpenFlags.Create | OpenFlags.Read | OpenFlags.Write, random.Pick(Sorts)), default, budget);
                break;
            case < 55:
                Call(name, new SessionProtocol.Open(name, OpenFlags.Read | OpenFlags.Write, null), default, budget);
                break;
            case < 65:
                Call(name, new SessionProtocol.Unlink(name), default, budget);
                break;
            case var choice when open.Length > 0:
                var (handle, opened) = random.Pick(open);
                SessionProtocol.Command command = choice < 90 ? new SessionProtocol.Close(handle)
                    : choice < 97 ? new SessionProtocol.SetRetention(handle, random.Pick([0, 100, 800]) * Millisecond)
                    : new SessionProtocol.SetActiveReplica(handle);
                if (command is SessionProtocol.Close)
                    _closing.Add(handle);
                Call(name, command, opened.Incarnation, budget);
                break;
        }
    }

    /// <summary>The role of the first name moves all the time, and that of the last one hardly ever.</summary>
    private void ActAsActive(CheckpointName name)
    {
        if (_calls.Values.Any(call => call.Name.Equals(name)))
            return;
        var budget = _world.Random.Between(200, 2500) * Millisecond;
        var (handle, opened) = Handles.FirstOrDefault(open => open.Value.Name.Equals(name));
        if (opened is null)
            Call(name, new SessionProtocol.Open(name, OpenFlags.Create | OpenFlags.Read | OpenFlags.Write, Sorts[^1]), default, budget);
        else if (_world.Random.Chance(SetActiveChances[Array.IndexOf(SimNames.All, name)]))
            Call(name, new SessionProtocol.SetActiveReplica(handle), opened.Incarnation, budget);
        else if (_world.Random.Chance(0.003))
            Call(name, new SessionProtocol.Unlink(name), default, budget);
    }

    private void SeekHost() => _world.At(_world.Random.Between(20, _world.Random.Chance(0.9) ? 400 : 2000) * Millisecond, () =>
    {
        if (!IsAlive || _place is not null)
            return;
        var open = _world.Names.Nodes.Where(node => node.IsOpen && (_slot is null || node.Host.Slot == _slot)).ToArray();
        if (open.Length == 0)
            SeekHost();
        else
            GoTo(_world.Random.Pick(open));
    });

    private void OnAnswer(SessionProtocol.Answer answer)
    {
        if (!IsAlive)
            return;
        if (!_calls.Remove(answer.Id, out var call))
            _world.Checker.Fail("names: reply", $"{answer} answers nothing");
        var opened = answer.Body as SessionProtocol.Opened;
        if (call!.Command is SessionProtocol.Attach attach)
            _lost.Remove(new SimHandle(call.Name, attach.Incarnation)); // Without an answer it does without it.
        if (opened is not null)
            Handles.Add(opened.Handle, new SimHandle(call.Name, opened.Incarnation));
        if (call.Command is SessionProtocol.Close close && answer.Status == AisStatus.Ok)
            Handles.Remove(close.Handle);
        else if (call.Command is SessionProtocol.Close refused && answer.Status == AisStatus.TryAgain)
            _closing.Remove(refused.Handle);

        _world.Names.Judge.OnAnswered(call, answer.Status, opened);
        _world.Names.ActiveReplicas.OnAnswered(call);
    }

    internal sealed record SimHandle(CheckpointName Name, IncarnationId Incarnation);

    /// <summary>Its session at one host, as the Session's actor has it.</summary>
    private sealed class Place
    {
        private readonly SimProgram _program;
        private readonly SessionId _id;
        private readonly SessionState _session;
        private readonly List<SessionEffect> _effects = [];
        private readonly Action _tick;
        private bool _isTicking;

        public Place(SimProgram program, SimNode node)
        {
            (_program, Node) = (program, node);
            _tick = () => node.Do(Tick);
            _id = node.World.Random.Session(isRelayed: false);
            var budgets = new TransitBudgets(SessionOptions.Defaults.NodeInFlightBytesMax, TimeProvider.System);
            _session = new SessionState(_id, node.Host.Id, Rules, SessionOptions.Defaults, new SessionRoom(budgets, Memory, SessionOptions.Defaults, _ => { }));
        }

        public SimNode Node { get; }

        private SessionNow Now => new(Node.Now);

        public void Ask(SessionProtocol.Request request) => Step(() => _session.Receive(request, Now, _effects));

        public void End() => Step(() => _session.End(Now, _effects));

        /// <returns>What the session says in its farewell.</returns>
        public AisStatus LeftOut()
        {
            List<SessionEffect> effects = [];
            _session.LeftOut("left out", effects);
            return effects.OfType<SessionEffect.ToClient>().Select(said => said.Message).OfType<SessionProtocol.Farewell>().Single().Status;
        }

        private void Step(Action step) => Node.Do(() =>
        {
            step();
            PerformAll();
        });

        private void PerformAll()
        {
            _session.Verify();
            var effects = _effects.ToArray();
            _effects.Clear();
            foreach (var effect in effects)
                Perform(effect);
            if (_isTicking || !_session.NeedsTicks)
                return;
            _isTicking = true;
            Node.World.At(20 * Millisecond, _tick);
        }

        private void Perform(SessionEffect effect)
        {
            switch (effect)
            {
                case SessionEffect.ToClient { Message: SessionProtocol.Answer answer } when _program._place == this:
                    _program.OnAnswer(answer);
                    break;
                case SessionEffect.ToEntity { Command: var command }:
                    var number = Node.Ask(command with { Asker = _id }, reply => Step(() => _session.Receive(reply, Now, _effects)));
                    Node.World.Names.Judge.OnAsked(new RequestId(_id, number), _program, command);
                    break;
                case SessionEffect.Present present:
                    Node.Openers.Set(present.Name, present.Open);
                    break;
                case SessionEffect.Absent absent:
                    Node.Openers.Remove(absent.Name, absent.Opener);
                    break;
            }
        }

        private void Tick()
        {
            _isTicking = false;
            _session.Tick(Now, _effects);
            PerformAll();
        }
    }
}
