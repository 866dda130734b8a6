using System.Collections.Immutable;
using Akka.DistributedData;

namespace Checkpoint.Actors.Mirror;

/// <summary>
/// The delta CRDT of the mirror's map. It has one writer, the sender, so a step determines the content, and a merge takes the value with
/// the higher step. A deletion therefore needs no tombstone, and no clock decides anything. No merge throws.
/// </summary>
internal sealed class MirrorBucket : IDeltaReplicatedData
{
    public static readonly MirrorBucket Empty = new(0, BucketContent.Empty);

    private volatile BucketState _state;

    /// <param name="delta">What the Replicator is to send.</param>
    public MirrorBucket(long step, BucketContent content, BucketDelta? delta = null)
        : this(step, content.Digest, new(content, [])) => Delta = delta;

    public MirrorBucket(long step, ulong digest, BucketState state)
    {
        Step = step;
        Digest = digest;
        _state = state;
    }

    /// <summary>The step of this join that last changed it; 0 for what the mirror had before.</summary>
    public long Step { get; }

    public ulong Digest { get; }

    public BucketState State => _state;

    public IReplicatedDelta? Delta { get; init; }

    public IReplicatedData Merge(IReplicatedData other) => other is MirrorBucket later && later.Step > Step ? later : this;

    /// <summary>It only keeps the delta, because a part may be changed by one thread alone.</summary>
    public IReplicatedData MergeDelta(IReplicatedDelta delta)
    {
        if (delta is not BucketDelta change || change.Step <= Step)
            return this;
        if (change.Before is { } before && before != Digest)
            return this;
        var state = change.Before is null ? Empty.State : State;
        return new MirrorBucket(change.Step, change.After, state with { Deltas = state.Deltas.Add(change) });
    }

    public IReplicatedData ResetDelta() => Delta is null ? this : new MirrorBucket(Step, Digest, State);

    /// <summary>Puts the parts in place of the deltas that have made them. The value stays the same.</summary>
    public void OnApplied(BucketContent content) => _state = new(content, []);
}

/// <summary>The content of a bucket is these parts after these deltas.</summary>
internal sealed record BucketState(BucketContent Content, ImmutableList<BucketDelta> Deltas);

/// <param name="Before">The digest to which it applies; null if it replaces whatever the bucket has.</param>
/// <param name="Changes">For <see cref="BucketChanges.Read"/>.</param>
internal sealed record BucketDelta(long Step, ulong? Before, ulong After, ReadOnlyMemory<byte> Changes) : IReplicatedDelta
{
    public IDeltaReplicatedData Zero => MirrorBucket.Empty;

    /// <summary>Each step leaves before the next one is written, so two deltas of one key never wait together.</summary>
    public IReplicatedData Merge(IReplicatedData other) => other is BucketDelta later && later.Step > Step ? later : this;
}
