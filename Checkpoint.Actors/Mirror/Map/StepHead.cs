using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>The value of one key of the map.</summary>
/// <param name="Key">A bucket, or <see cref="StepHead.Key"/>.</param>
internal sealed record MapEntry(int Key, MirrorBucket Value);

/// <summary>The mirror has applied this step, and wants the next one. A join begins with step 0.</summary>
internal sealed record StepAck(long Step);

/// <summary>Describes a step. It lies in the map under a key of its own, as a value that each step replaces.</summary>
/// <param name="Buckets">How many this step changes.</param>
/// <param name="Percent">How much of the round is sent; 100 only at its end.</param>
/// <param name="Sum">At the end of a round, the sum of the digests of all buckets.</param>
/// <param name="RoundTime">When the round began, by the sender's wall clock.</param>
internal sealed record StepHead(long Step, int Buckets, int Percent, ulong Sum, Guid Cluster, long RoundTime)
{
    public const int Key = PartKey.Buckets;

    public bool EndsRound => Percent == 100;

    public static StepHead Of(MirrorBucket value)
    {
        var from = new WireReader(value.State.Deltas[^1].Changes);
        return new(value.Step, from.I32(), from.U8(), value.Digest, from.Guid(), from.I64());
    }

    public MapEntry ToEntry()
    {
        var to = new WireWriter();
        to.I32(Buckets);
        to.U8((byte)Percent);
        to.Guid(Cluster);
        to.I64(RoundTime);
        var delta = new BucketDelta(Step, Before: null, Sum, to.Written);
        return new(Key, new(Step, Sum, new BucketState(BucketContent.Empty, [delta])) { Delta = delta });
    }
}
