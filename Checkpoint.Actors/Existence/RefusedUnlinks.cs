using Checkpoint.Actors.Checkpoints;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// The last unlinks that the entities of one host have refused. A refusal writes no row, so it must outlast the entity's run here: the next run would decide a
/// copy anew, and unlink what another client has created since. Thread-safe.
/// </summary>
internal sealed class RefusedUnlinks
{
    /// <summary>A copy is some hundred milliseconds behind, and a host refuses some thousand unlinks a second at most. When it is full it takes 5 MiB, by estimate.</summary>
    internal const int CountMax = 16_384;

    private readonly Lock _gate = new();
    private readonly Queue<RequestId> _order = [];
    private readonly Dictionary<RequestId, CheckpointProtocol.IReply> _refusals = [];

    public CheckpointProtocol.IReply? Of(RequestId request)
    {
        lock (_gate)
            return _refusals.GetValueOrDefault(request);
    }

    public void Add(RequestId request, CheckpointProtocol.IReply refusal)
    {
        lock (_gate)
        {
            if (_refusals.TryAdd(request, refusal))
                _order.Enqueue(request);
            if (_order.Count > CountMax)
                _refusals.Remove(_order.Dequeue());
        }
    }
}
