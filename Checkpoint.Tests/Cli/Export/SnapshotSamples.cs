using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>What a host with one checkpoint answers to an export.</summary>
internal static class SnapshotSamples
{
    public const long Retention = 77 * AisTime.NanosecondsPerSecond;

    public static readonly SectionTag Tag = new(1, Fencing: 42);

    /// <summary>It answers as usual where <paramref name="special"/> returns null.</summary>
    public static FakeGateway HostWith(Func<Request, Answer?> special) => new(request => [special(request) ?? Usual(request)]);

    public static Answer Usual(Request request) => Ok(request, request.Command switch
    {
        ReadSnapshot => Chunk(hasCorrupted: false),
        var other => Samples.Answer(other),
    });

    public static Answer Ok(Request request, Result? body) => new(request.Id, AisStatus.Ok, Body: body);

    public static Answer Incomplete(Request request) =>
        new(request.Id, AisStatus.BadOperation, "this host's replica of words is incomplete or quarantined");

    /// <summary>The whole snapshot, with one Redis key.</summary>
    public static SnapshotChunk Chunk(bool hasCorrupted)
    {
        var dump = new WireWriter();
        Add(StoreDumpRecord.Checkpoint, to =>
        {
            to.Name(Samples.Words);
            to.Attributes(Samples.Attributes);
            to.I64(Retention);
            to.I64(Samples.Detail.CreationTimestamp);
        });
        Add(StoreDumpRecord.TaggedSection, to =>
        {
            Tag.Write(to);
            to.Section(new SectionId("key"));
            to.I64(AisTime.End);
            to.Raw("value"u8);
        });
        if (hasCorrupted)
            Add(StoreDumpRecord.Corrupted, _ => { });
        return new(dump.Written, IsLast: true);

        void Add(StoreDumpRecord kind, Action<WireWriter> writeFields)
        {
            var record = new WireWriter();
            record.U8((byte)kind);
            writeFields(record);
            dump.Bytes(record.Written.Span);
        }
    }
}
