using Checkpoint.Actors.Content;
using Checkpoint.Actors.Memory;
using Checkpoint.Actors.Mirror;
using Checkpoint.Host.Mirror;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;
using static Checkpoint.Protocol.MirrorProtocol;

namespace Checkpoint.Fuzz;

/// <summary>What a mirror and its hosts send to each other, and its file "round". The first byte of an input chooses the decoder.</summary>
public sealed class MirrorTarget : Target
{
    private static readonly MirrorSerializer Serializer = new(null!);

    private static readonly Action<byte[]>[] Decoders =
    [
        bytes => Apply([(BucketDelta)Serializer.FromBinary(bytes, "D")]),
        bytes => Apply(((MirrorBucket)Serializer.FromBinary(bytes, "B")).State.Deltas),
        bytes => Serializer.FromBinary(bytes, MirrorSerializer.AckManifest),
        ReadHead,
        ReadCommand,
        ReadResult,
        bytes => _ = MirrorCodec.FromSection(bytes)?.Text,
        bytes => MirrorFiles.RoundOf(System.Text.Encoding.UTF8.GetString(bytes), wallOffset: 5, now: 7),
    ];

    public override IReadOnlySet<string> Files { get; } = new HashSet<string> { "MirrorSerializer.cs", "MirrorCodec.cs", "ChangeCodec.cs" };

    public override IReadOnlySet<string> Elsewhere { get; } =
        new HashSet<string> { "Manifest", "ToBinary", "DeltasOf", "ToSection", "get_Identifier" };

    protected override long AllocatedMax => 1 << 20;

    public override IEnumerable<byte[]> Seeds(string goldenFiles)
    {
        var delta = new BucketDelta(1, Before: null, After: 7, FirstChanges());
        var report = new MirrorReport("far", MirrorState.Following, "detail", "node1", HasRound: true, Lag: 5, LagMax: 9);
        MirrorCommand[] commands =
        [
            new JoinMirror("far", Guid.Empty, Guid.Empty, 9, 100, "host", [1, 2]), new GetMirrors(), new GetPreparation(),
            new PreparePromotion { Names = [new NamePattern("a*")] }, new EndPromotion(),
        ];
        MirrorResult[] results =
        [
            new JoinAccepted("address"), new NodeMirrors(Guid.Empty, 1, 2, [report]), new PromotionPrepared(new("host", 1), 2, 3),
            new MirrorStatus(report, Guid.Empty, 1, 2, 3, 4, ["kept"]),
        ];
        return
        [
            [0, .. Serializer.ToBinary(delta)],
            [1, 1, 0, 0, 0, .. Serializer.ToBinary(delta)],
            [2, .. Serializer.ToBinary(new StepAck(3))],
            [3, .. Serializer.ToBinary(new StepHead(1, 2, 100, 3, Guid.Empty, 4).ToEntry().Value)],
            .. commands.Select(command => Encode(4, to => MirrorCodec.Write(to, command))),
            .. results.Select(result => Encode(5, to => MirrorCodec.Write(to, result))),
            [6, .. MirrorCodec.ToSection(report)[..60]],
            [7, .. "1 1800000000000000000 1800000000000000001 0 5\n"u8],
        ];
    }

    public override void Fit(byte[] input)
    {
        // What is left of the input is the message.
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        if (!input.IsEmpty)
            Decoders[input.Span[0] % Decoders.Length](input[1..].ToArray());
        return Task.CompletedTask;
    }

    private static byte[] Encode(byte decoder, Action<WireWriter> write)
    {
        var to = new WireWriter();
        to.U8(decoder);
        write(to);
        return to.ToArray();
    }

    private static byte[] FirstChanges()
    {
        var state = IncarnationState.Of(new(new Guid(1, 2, 3, new byte[8])), "c", RedisKeys.Attributes, new("", 0), 0);
        var table = new SectionTable(RedisKeys.Attributes);
        table.Apply(new ContentOp.CreateSection("a", AisTime.End, new byte[20]), 1, 0);
        table.Apply(new ContentOp.CreateSection("b", 5, new byte[300]), 2, 0);
        using var snapshot = table.Snapshot();
        var part = new MirrorPart(new(state.Incarnation, 0), MirrorPart.Describe(state, snapshot), snapshot.Parts[0]);
        var changes = new BucketChanges().Between(BucketContent.Empty, BucketContent.Empty.With(part))!;
        table.Release();
        return changes;
    }

    /// <summary>Each delta goes to the bucket of its first part.</summary>
    private static void Apply(IEnumerable<BucketDelta> deltas)
    {
        using var tables = new MirrorTables(new ContentMemory());
        foreach (var delta in deltas)
        {
            if (BucketChanges.Read(delta.Changes) is not [{ Key: { Number: >= 0 } key }, ..])
                continue;
            tables.Apply(key.Bucket, delta);
            _ = tables.Buckets[key.Bucket].Digest;
            tables.Peek(key.Incarnation);
        }
    }

    private static void ReadHead(byte[] bytes)
    {
        if (Serializer.FromBinary(bytes, "B") is MirrorBucket { Step: > 0 } value)
            StepHead.Of(value);
    }

    private static void ReadCommand(byte[] bytes)
    {
        var from = new WireReader(bytes);
        MirrorCodec.ReadCommand(ref from);
    }

    private static void ReadResult(byte[] bytes)
    {
        var from = new WireReader(bytes);
        MirrorCodec.ReadResult(ref from);
    }
}
