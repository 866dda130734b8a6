using System.Collections.Concurrent;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Actors.Transit;
using Checkpoint.Client.Connection;
using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>
/// A client's link and the session at its other end. What is said goes over in its bytes, as on a socket: nobody has a reference to what is the other one's.
/// </summary>
internal sealed class FakeSession : ISessionLink, IAsker
{
    private static readonly SessionOptions Limits = SessionOptions.Defaults;

    private readonly FakeCheckpointService _service;
    private readonly FakeHost _host;
    private readonly FakeNames _names;
    private readonly ClientConnection _connection;
    private readonly SessionRoom _room;
    private readonly SessionState _state;
    private readonly PlannedTimeouts.InSession _timeouts;
    private readonly ConcurrentQueue<ReadOnlyMemory<byte>> _fromClient = new();
    private readonly Queue<ReadOnlyMemory<byte>> _toClient = new();
    private readonly List<SessionEffect> _effects = [];
    private bool _isPerforming;

    public FakeSession(FakeCheckpointService service, FakeHost host, FakeNames names, ClientConnection connection)
    {
        (_service, _host, _names, _connection) = (service, host, names, connection);
        _timeouts = new(service.Timeouts);
        _room = new SessionRoom(new TransitBudgets(Limits.NodeInFlightBytesMax, TimeProvider.System), new MemoryWatch(() => (0, 1), () => { }), Limits, _ => { });
        _state = new SessionState(Id, FakeHost.Self, ProfileRules.For(Profile.Strict, AisVersion.B22)!, Limits, _room)
        {
            RaisedAttributes = host.RaisedLimits.Of,
            Wall = () => host.Wall,
        };
    }

    public string Way => "in this process";

    private SessionId Id { get; } = SessionId.New(isRelayed: false);

    public void Join() => _connection.Joined(1, Limits.Welcome(Id, "in-memory", FakeHost.Self, Profile.Strict, isLocal: true), this);

    /// <summary>As when a host dies, and there is no other.</summary>
    public void Break(string why) => _connection.Broken(this, why);

    public void Send(SessionProtocol.IMessage message, ReadOnlyMemory<byte> bytes) => _fromClient.Enqueue(bytes.IsEmpty ? SessionCodec.Encode(message) : bytes);

    public void Flush() => _service.Run();

    /// <summary>It is heard with the next call of anybody; a client that closes waits for that.</summary>
    public void Leave(string reason) => Send(new SessionProtocol.Farewell(AisStatus.Ok, reason), default);

    public void Abandon() => Leave("its connection is broken");

    public void Hear()
    {
        while (_fromClient.TryDequeue(out var bytes))
        {
            var message = SessionCodec.Read(bytes);
            if (_timeouts.OnHeard(message) is { } timeout)
                _toClient.Enqueue(SessionCodec.Encode(timeout));
            else
                Step(now => _state.Receive(message, now, _effects));
        }
    }

    public void Tell()
    {
        while (_toClient.TryDequeue(out var bytes))
            _connection.Received(this, SessionCodec.Read(bytes));
    }

    public void Look() => Step(now => _state.Tick(now, _effects));

    public void Answered(ReplicaAgentProtocol.IReply reply) => Step(now => _state.Receive(reply, now, _effects));

    public void Updated(ReplicaAgentProtocol.Update update) => Step(_ => _state.Receive(update, _effects));

    public void Gone(ReplicaAgentProtocol.Gone gone) => Step(_ => _state.Receive(gone, _effects));

    /// <summary>What follows from what an effect brings at once is done behind the effects that are there already.</summary>
    private void Step(Action<SessionNow> step)
    {
        step(new SessionNow(_host.Now));
        if (_isPerforming)
            return;
        _isPerforming = true;
        for (var at = 0; at < _effects.Count; at++)
            Perform(_effects[at]);
        _effects.Clear();
        _isPerforming = false;
    }

    private Handled Perform(SessionEffect effect) => effect switch
    {
        SessionEffect.ToClient told => DoToClient(told),
        SessionEffect.ToAgent ask => DoToAgent(ask),
        SessionEffect.ToEntity ask => DoToEntity(ask),
        // There is no next view, so the request runs out.
        SessionEffect.Administer { Command: SessionProtocol.GetMembers { After: > 0 } } => Handled.Yes,
        SessionEffect.Administer { Command: SessionProtocol.ReadStale read } order => ReadStale(read, order),
        SessionEffect.Administer order => DoAdminister(order),
        SessionEffect.Finished => DoFinished(),
        SessionEffect.Present present => DoPresent(present),
        SessionEffect.Absent absent => DoAbsent(absent),
        SessionEffect.Owns => Handled.Yes, // For sessions that fail, of which there are none here.
        // For the C libraries' profiles and for lost sessions, of which there are none here.
        SessionEffect.Redeliver or SessionEffect.Disconnect or SessionEffect.Reattached => Handled.Yes,
    };

    private Handled DoToClient(SessionEffect.ToClient told)
    {
        _toClient.Enqueue(SessionCodec.Encode(_timeouts.OnTold(_service.Leases.Apply(told.Message))));
        _room.Answers.Release(SessionRoom.BytesOf(told.Message));
        return Handled.Yes;
    }

    private Handled DoToAgent(SessionEffect.ToAgent ask)
    {
        _host.Ask(ask.Command, this);
        return Handled.Yes;
    }

    private Handled DoToEntity(SessionEffect.ToEntity ask)
    {
        var reply = _names.Execute(ask.Command);
        Step(now => _state.Receive(reply, now, _effects));
        return Handled.Yes;
    }

    private Handled ReadStale(SessionProtocol.ReadStale read, SessionEffect.Administer order)
    {
        var found = _host.ReadStale(read);
        Step(now => _state.Administered(order.Number, found.Status, found.Reason, found.Body, now, _effects, found.ErroneousIndex));
        return Handled.Yes;
    }

    private Handled DoAdminister(SessionEffect.Administer order)
    {
        var (status, reason, body) = Administer(order);
        Step(now => _state.Administered(order.Number, status, reason, body, now, _effects));
        return Handled.Yes;
    }

    private Handled DoFinished()
    {
        _room.Close();
        _service.Forget(this);
        return Handled.Yes;
    }

    private Handled DoPresent(SessionEffect.Present present)
    {
        _names.Openers.Set(present.Name, present.Open);
        return Handled.Yes;
    }

    private Handled DoAbsent(SessionEffect.Absent absent)
    {
        _names.Openers.Remove(absent.Name, absent.Opener);
        return Handled.Yes;
    }

    private (AisStatus Status, string? Reason, SessionProtocol.Result? Body) Administer(SessionEffect.Administer order)
    {
        var report = new CheckpointReport(_host.Status(), _ => "in-memory");
        switch (order.Command)
        {
            case SessionProtocol.ListCheckpoints:
                return (AisStatus.Ok, null, report.List());
            case SessionProtocol.ShowCheckpoint show:
                var reply = _names.Execute(new CheckpointProtocol.Describe(show.Name, order.Number, order.Deadline));
                return reply is CheckpointProtocol.Described described
                    ? (AisStatus.Ok, null, report.Detail(show.Name, described))
                    : (reply.Status, ((CheckpointProtocol.Refused)reply).Reason, null);
            case SessionProtocol.GetMembers:
                return (AisStatus.Ok, null, new SessionProtocol.Members(1, 1, [new(1, "in-memory", "127.0.0.1", 0, 1)]));
            case SessionProtocol.Drain drain:
                return (AisStatus.NotExist, $"no node is called {drain.NodeName}: this service has no hosts", null);
            default:
                return (AisStatus.NotSupported, $"{order.Command.GetType().Name} is for hosts, and this service has none", null);
        }
    }
}
