using Checkpoint.Actors.Content;
using Checkpoint.Actors.Map;
using Checkpoint.Actors.Memory;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Protocol.Content;

/// <summary>One sample of everything whose bytes docs/WIRE.md pins under "Content" and "Buckets".</summary>
internal static class ContentSamples
{
    private static readonly SectionId A = new("a");
    private static readonly SectionId Binary = new([0, 255]);
    private static readonly SectionOwner Owner = new(new(new Guid("00112233-4455-6677-8899-aabbccddeeff")), new("host:1", 2), 3, 4);

    public static readonly IReadOnlyList<(string Name, ContentOp Op)> Ops =
    [
        ("create", new ContentOp.CreateSection(A, AisTime.End, new byte[] { 1, 2, 3 })),
        ("create-generated", new ContentOp.CreateSection(default, 5, default)),
        ("delete", new ContentOp.DeleteSection(Binary)),
        ("expire", new ContentOp.ExpireSections([A, Binary], 1_000)),
        ("set-expiration", new ContentOp.SetExpiration(A, 77)),
        ("write", new ContentOp.Write([new(A, 16_384, new byte[] { 9 }), new(default, 0, default)])),
        ("overwrite", new ContentOp.Overwrite(A, new byte[] { 4, 5 })),
        ("corrupt", new ContentOp.Corrupt(A)),
        ("create-ephemeral", new ContentOp.CreateSection(A, AisTime.End, new byte[] { 1, 2, 3 }) { Owner = Owner }),
        ("set", new ContentOp.Set(A, new byte[] { 4, 5 }, ContentOp.Set.Kept)),
        ("v5-transaction", new ContentOp.Transaction(
            [new(new("a"), SectionCondition.Absent)],
            [new ContentOp.Set(new("a"), new byte[] { 1 }, 5) { Tag = new(1, SectionTag.New) }, new ContentOp.DeleteSection(new("b"))])),
        ("v6-patch", new ContentOp.Patch(new("a"), 5, [new(new("a"), 4096, new byte[] { 7 })])),
        ("v6-transaction", new ContentOp.Transaction([], [new ContentOp.Patch(new("a"), 5, [new(new("a"), 4096, new byte[] { 7 })])])
        {
            Messages = [new("c"u8.ToArray(), "m"u8.ToArray())],
        }),
        ("v8-slow-transaction", new ContentOp.Transaction([new(new("a"), 3)], []) { AsksPriority = true, RetryTime = 9 }),
        ("v9-truncating-patch", new ContentOp.Patch(new("a"), 5, [new(new("a"), 4096, new byte[] { 7 })]) { TruncatedSize = 32_768 }),
        ("v10-bookkeeping", new ContentOp.Transaction([], [new ContentOp.Set(A, new byte[] { 1 }, 5)]) { Bookkeeping = [A] }),
        ("v11-events", new ContentOp.Transaction([new(A, SectionCondition.AbsentSince(7))], [new ContentOp.DeleteSection(A)])
        {
            Events = [0, 0, 0, 0, 3, 0, 0, 0, .. "del"u8],
        }),
        ("v11-flush", new ContentOp.Transaction([], []) { Events = [], DeletesAll = true }),
        ("if-unchanged", new ContentOp.IfUnchanged(12, new ContentOp.DeleteSection(A))),
        ("delete-ephemeral", new ContentOp.DeleteEphemeral(Owner.Session, [A, Binary])),
    ];

    public static IReadOnlyList<(string Name, byte[] Bytes)> Encoded =>
    [
        .. Ops.Select(sample => ($"op-{sample.Name}", Encode(writer => ContentOpCodec.Write(writer, sample.Op)))),
        ("read-elements", Encode(writer => ReadCodec.WriteElements(writer, [new(A, 3, 4), new(default, 0, ReadElement.Whole)]))),
        ("buffers", Encode(writer => ReadCodec.WriteBuffers(writer, [new byte[] { 1, 2 }, default]))),
        ("changes", Encode(writer => SectionCodec.WriteChanges(writer, [new(SectionChangeKind.Written, A, 4, 2), new(SectionChangeKind.Expired, Binary, 0, 0)]))),
        ("section-head", new SectionHead(12, AisTime.End, 1_000).ToArray()),
        ("descriptor", Encode(writer => SectionCodec.WriteDescriptor(writer, new(A, AisTime.End, 3, SectionState.Corrupted, 1_000)))),
        ("table-chunk", Table().Snapshot().EncodeChunk(0).ToArray()),
        ("ephemeral-chunk", Table(Owner).Snapshot().EncodeChunk(0).ToArray()),
        ("bucket", Bucket()),
    ];

    public static byte[] Encode(Action<WireWriter> write)
    {
        var writer = new WireWriter();
        write(writer);
        return writer.ToArray();
    }

    private static SectionTable Table(SectionOwner? owner = null)
    {
        var table = new SectionTable(new(CreationFlags.WriteAllReplicas, 100, 0, 4, 100, 10));
        table.Apply(new ContentOp.CreateSection(A, 9_000, new byte[] { 1, 2, 3 }) { Owner = owner }, 7, 1_000);
        return table;
    }

    private static byte[] Bucket()
    {
        var incarnation = new IncarnationId(new Guid("00112233-4455-6677-8899-aabbccddeeff"));
        var held = new HeldIncarnations();
        held.Add(incarnation);
        return BucketCodec.Encode(Checkpoint.Actors.Map.Bucket.Empty(held).With(new Dictionary<IncarnationId, PartSnapshot?> { [incarnation] = Table().Snapshot().Parts[0] }), held);
    }
}
