using Akka.Actor;
using Akka.Serialization;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Mirror;

/// <summary>The bytes between a sender and its mirror (docs/WIRE.md, "The mirror").</summary>
internal sealed class MirrorSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    public const int Id = 7330;
    public const string AckManifest = "A";

    private const string DeltaManifest = "D";
    private const string BucketManifest = "B";
    private const int DeltaOverheadBytes = 29;

    public override int Identifier => Id;

    public override string Manifest(object o) => o switch
    {
        StepAck => AckManifest,
        BucketDelta => DeltaManifest,
        _ => BucketManifest,
    };

    public override byte[] ToBinary(object obj)
    {
        var to = new WireWriter(DeltaOverheadBytes + ((obj as BucketDelta)?.Changes.Length ?? 0));
        if (obj is StepAck ack)
            to.I64(ack.Step);
        else if (obj is BucketDelta delta)
            Write(to, delta);
        else
            to.List(DeltasOf((MirrorBucket)obj), Write);
        return to.ToArray();
    }

    /// <exception cref="WireFormatException">The bytes are not what the manifest says.</exception>
    public override object FromBinary(byte[] bytes, string manifest)
    {
        var from = new WireReader(bytes);
        return manifest switch
        {
            AckManifest => new StepAck(from.I64()),
            DeltaManifest => ReadDelta(ref from),
            BucketManifest => from.List(DeltaOverheadBytes, ReadDelta) is [.., var last] deltas
                ? new MirrorBucket(last.Step, last.After, new BucketState(BucketContent.Empty, [.. deltas]))
                : MirrorBucket.Empty,
            _ => throw new WireFormatException($"manifest {manifest} is not of {nameof(MirrorSerializer)}"),
        };
    }

    /// <summary>A whole value travels as the deltas that make it from nothing. One whose parts are freed is outdated, and says nothing.</summary>
    private static List<BucketDelta> DeltasOf(MirrorBucket bucket)
    {
        var (content, deltas) = bucket.State;
        if (new BucketChanges().Between(BucketContent.Empty, content) is not { } whole)
            return [];
        var step = deltas.IsEmpty ? bucket.Step : deltas[0].Step - 1;
        return deltas is [{ Before: null }, ..] ? [.. deltas] : [new(step, Before: null, content.Digest, whole), .. deltas];
    }

    private static void Write(WireWriter to, BucketDelta delta)
    {
        to.I64(delta.Step);
        to.Bool(delta.Before is null);
        to.U64(delta.Before ?? 0);
        to.U64(delta.After);
        to.Bytes(delta.Changes.Span);
    }

    private static BucketDelta ReadDelta(ref WireReader from)
    {
        var step = from.I64();
        var replaces = from.Bool();
        var before = from.U64();
        return new(step, replaces ? null : before, from.U64(), from.Bytes());
    }
}
