using Checkpoint.Cli.Export;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Tests.Cli.Export;

/// <summary>The bytes of export files (docs/WIRE.md).</summary>
public sealed class ExportFileTests
{
    /// <summary>As the first version wrote it: every later one reads it.</summary>
    internal const string Old =
        "434b505445585054010001370000000500776f7264730a000000001000000000000000b864d945000000100000000004000000000000200000000000"
        + "0000ffffffffffffff7f020e000000010061ffffffffffffff7f6f6e65020b00000001006200002a36fe9c9717030a00000002000000010061010063"
        + "020e000000010061ffffffffffffff7f74776f013700000005006f746865720a000000001000000000000000b864d945000000100000000004000000"
        + "0000002000000000000000000000000000000004200000004b5229edbb387bf1760c8cb43f8fb0cf5d9daa8d03f77925d87b6dcf34a1604f";

    private static readonly ExportRecord[] Records =
    [
        new ExportRecord.Checkpoint(Samples.Words, Samples.Attributes, AisTime.End),
        new ExportRecord.Section(new SectionId("a"), AisTime.End, "one"u8.ToArray()),
        new ExportRecord.Section(new SectionId("b"), 1_700_000_000_000_000_000, Array.Empty<byte>()),
        new ExportRecord.Changed([new SectionId("a"), new SectionId("c")]),
        new ExportRecord.Section(new SectionId("a"), AisTime.End, "two"u8.ToArray()),
        new ExportRecord.Checkpoint(new CheckpointName("other"), Samples.Attributes, 0),
    ];

    [Fact(DisplayName = "What was written is read again")]
    public void Round_trip()
    {
        using var file = new TemporaryFile();
        Write(file.Path);

        using var stream = File.OpenRead(file.Path);
        using var reader = new ExportReader(stream);
        Assert.Equal(Records.Select(Describe), reader.Records().Select(Describe));
    }

    [Fact(DisplayName = "A file with any byte changed, cut off anywhere or with a byte too many is refused")]
    public void Damaged()
    {
        using var file = new TemporaryFile();
        Write(file.Path);
        var whole = File.ReadAllBytes(file.Path);

        for (var at = 0; at < whole.Length; at++)
        {
            Assert.Throws<WireFormatException>(() => ImportPlan.Of(new MemoryStream(whole[..at])));
            var changed = whole.ToArray();
            changed[at] ^= 0x81;
            Assert.Throws<WireFormatException>(() => ImportPlan.Of(new MemoryStream(changed)));
        }

        Assert.Throws<WireFormatException>(() => ImportPlan.Of(new MemoryStream([.. whole, 0])));
        Assert.Equal(2, ImportPlan.Of(new MemoryStream(whole)).Count);
    }

    [Fact(DisplayName = "The bytes are those of the first version")]
    public void Golden()
    {
        using var file = new TemporaryFile();
        Write(file.Path);

        Assert.Equal(Old, Convert.ToHexStringLower(File.ReadAllBytes(file.Path)));
    }

    [Theory(DisplayName = "A file's version covers all its records, and other output has the newest version that its keys can need")]
    [InlineData(KeyType.List, TreeVersion.First, 9, 2, 4)]
    [InlineData(KeyType.List, TreeVersion.Second, 8, 3, 3)]
    [InlineData(KeyType.List, TreeVersion.Third, 9, 4, 4)]
    [InlineData(KeyType.Stream, TreeVersion.First, 8, 3, 3)]
    [InlineData(KeyType.Stream, TreeVersion.First, 7, 2, 2)]
    public void Version(KeyType type, TreeVersion pages, int protocol, int ofFile, int ofPipe)
    {
        var tag = new SectionTag((byte)((byte)type + RedisKeys.Paged), 1);
        foreach (var (isFile, version) in new[] { (true, ofFile), (false, ofPipe) })
        {
            using var file = new MemoryStream();
            using var writer = new ExportWriter(file) { HasRedisKeys = true, Protocol = protocol, Seekable = isFile ? file : null };

            writer.Section(new SectionId("events"), AisTime.End, [(byte)pages], tag);
            writer.Finish();

            Assert.Equal(version, file.ToArray()["CKPTEXPT".Length]);
            Assert.Equal(protocol == 7, writer.Warning is not null);
            using var reader = new ExportReader(new MemoryStream(file.ToArray()));
            Assert.Equal(tag, Assert.IsType<ExportRecord.Section>(Assert.Single(reader.Records())).Tag);
        }
    }

    [Fact(DisplayName = "An export to a pipe fails if its header has turned out too old")]
    public void Late_key()
    {
        using var writer = new ExportWriter(Stream.Null);
        writer.Section(new SectionId("first"), AisTime.End, [], new SectionTag((byte)KeyType.Text, 1));

        Assert.Equal(AisStatus.TryAgain, Assert.Throws<CheckpointException>(writer.Finish).Status);
    }

    [Fact(DisplayName = "A file with a type of key that this release does not know is refused")]
    public void Unknown_type()
    {
        using var file = new MemoryStream();
        using var writer = new ExportWriter(file) { HasRedisKeys = true };
        writer.Checkpoint(Samples.Words, Samples.Attributes, AisTime.End);
        writer.Section(new SectionId("key"), AisTime.End, [], new SectionTag(15, 1));
        writer.Finish();

        var refusal = Assert.Throws<WireFormatException>(() => ImportPlan.Of(new MemoryStream(file.ToArray())));

        Assert.Contains("unknown type 15", refusal.Message, StringComparison.Ordinal);
    }

    private static void Write(string path)
    {
        using var stream = File.Create(path);
        using var writer = new ExportWriter(stream);
        foreach (var record in Records)
        {
            switch (record)
            {
                case ExportRecord.Checkpoint checkpoint:
                    writer.Checkpoint(checkpoint.Name, checkpoint.Attributes, checkpoint.Retention);
                    break;
                case ExportRecord.Section section:
                    writer.Section(section.Id, section.ExpirationTime, section.Data.Span);
                    break;
                case ExportRecord.Changed changed:
                    writer.Changed(changed.Ids.ToList());
                    break;
            }
        }

        writer.Finish();
    }

    private static string Describe(ExportRecord record) => record switch
    {
        ExportRecord.Section section => $"{section.Id} {section.ExpirationTime} {Convert.ToHexString(section.Data.Span)}",
        ExportRecord.Changed changed => string.Join(' ', changed.Ids),
        _ => record.ToString(),
    };
}
