using Akka.Actor;
using Checkpoint.Actors.Content;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Export;

/// <summary>
/// Holds the snapshot that a session exports, and encodes it off the agent's thread. A snapshot pins the blocks that writers replace,
/// so it is given up when the content grows on a host that is short of memory.
/// </summary>
internal sealed class SnapshotReader : ReceiveActor, IWithTimers
{
    /// <summary>Less is not worth a failed backup.</summary>
    private const long GrowthBytesMin = 4 << 20;

    private static readonly TimeSpan LookInterval = TimeSpan.FromMilliseconds(10);

    private readonly NodeServices _node;
    private Order? _order;
    private SnapshotDump? _dump;
    private long _bytesBefore;
    private bool _isGivenUp;
    private bool _isSynchronizing;

    public SnapshotReader(NodeServices node)
    {
        _node = node;
        Receive<Order>(OnOrder);
        Receive<ReplicaAgentProtocol.QueryAnswer>(OnAnswer);
        Receive<Look>(_ => OnLook());
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(NodeServices node) => Akka.Actor.Props.Create(() => new SnapshotReader(node));

    protected override void PostStop() => _dump?.Dispose();

    private static void Answer(ulong number, AisStatus status, string? reason, SessionProtocol.Result? body = null) =>
        Context.Parent.Tell(new Done(number, status, reason, body));

    private void OnOrder(Order order)
    {
        if (order.Read.Chunk == 0)
        {
            Release();
            (_order, _isGivenUp) = (order, false);
            Ask(order, order.Read.Synchronizes);
        }
        else if (_isGivenUp)
            Answer(order.Number, AisStatus.NoMemory, $"{_node.NodeName} has too little memory to keep a snapshot while it is overwritten");
        else if (_dump?.Chunks != order.Read.Chunk || _order!.Read.Incarnation != order.Read.Incarnation)
            Answer(order.Number, AisStatus.InvalidParam, $"chunk {order.Read.Chunk} is not the next one of this session's snapshot");
        else
            SendNext(order.Number, _dump);
    }

    private void Ask(Order order, bool synchronizes)
    {
        _isSynchronizing = synchronizes;
        QueryBody body = synchronizes ? new QueryBody.Synchronize() : new ReplicaAgentProtocol.TakeSnapshot();
        _node.Agent.Tell(new ReplicaAgentProtocol.Query(order.Number, order.Read.Incarnation, body, order.Deadline));
    }

    private void OnAnswer(ReplicaAgentProtocol.QueryAnswer answer)
    {
        var taken = answer.Result as ReplicaAgentProtocol.SnapshotTaken;
        if (answer.Number != _order!.Number)
        {
            taken?.Table.Dispose();
            Answer(answer.Number, AisStatus.InvalidParam, "the session has begun another snapshot");
        }
        else if (taken is not null)
        {
            (_dump, _bytesBefore) = (new(taken.State, taken.Table), _node.Memory.ContentBytes());
            SendNext(answer.Number, _dump);
        }
        else if (_isSynchronizing && answer.Status is AisStatus.Ok or AisStatus.NotExist or AisStatus.Library)
            Ask(_order, synchronizes: false); // Without an active replica there is nothing to wait for.
        else
            Answer(answer.Number, answer.Status, answer.Reason);
    }

    private void SendNext(ulong number, SnapshotDump dump)
    {
        var chunk = dump.Next();
        Answer(number, AisStatus.Ok, null, new SessionProtocol.SnapshotChunk(chunk, dump.IsDone));
        if (dump.IsDone)
            Release();
        else if (dump.Chunks == 1)
            Timers.StartPeriodicTimer(nameof(Look), new Look(), LookInterval);
    }

    private void OnLook()
    {
        _isGivenUp = _node.Memory.IsShort && _node.Memory.ContentBytes() > _bytesBefore + GrowthBytesMin;
        if (_isGivenUp)
            Release();
    }

    private void Release()
    {
        Timers.Cancel(nameof(Look));
        _dump?.Dispose();
        _dump = null;
    }

    internal sealed record Order(ulong Number, SessionProtocol.ReadSnapshot Read, long Deadline) : INoSerializationVerificationNeeded;

    internal sealed record Done(ulong Number, AisStatus Status, string? Reason, SessionProtocol.Result? Body) : INoSerializationVerificationNeeded;

    private sealed record Look : INoSerializationVerificationNeeded;
}
