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

    [Fact(DisplayName = "A file of the first version is read")]
    public void First_version()
    {
        using var stream = new MemoryStream(Convert.FromHexString(Old));
        using var reader = new ExportReader(stream);
        Assert.Equal(Records.Select(Describe), reader.Records().Select(Describe));
    }

    [Fact(DisplayName = "A file with any byte changed, cut off anywhere or with a byte too many is refused")]
    public void Damaged()
    {
        var whole = Convert.FromHexString(Old);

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

    [Fact(DisplayName = "A file has version 4, and kind 5 for a Redis key of any encoding")]
    public void Golden()
    {
        using var file = new MemoryStream();
        using var writer = new ExportWriter(file);

        writer.Checkpoint(Samples.Words, Samples.Attributes, AisTime.End);
        writer.Section(new SectionId("a"), AisTime.End, "one"u8);
        writer.Section(new SectionId("s"), AisTime.End, [(byte)TreeVersion.Third], new((byte)KeyType.Stream + RedisKeys.Paged, 1));
        writer.Finish();

        Assert.Equal(
            "434b505445585054" + "0400"
                + "01370000000500776f7264730a000000001000000000000000b864d945000000100000000004000000000000"
                + "2000000000000000ffffffffffffff7f"
                + "020e000000010061ffffffffffffff7f6f6e65"
                + "0515000000150100000000000000010073ffffffffffffff7f03"
                + "0420000000",
            Convert.ToHexStringLower(file.ToArray().AsSpan(..^32)));
        Assert.Equal(2, Assert.Single(ImportPlan.Of(new MemoryStream(file.ToArray()))).Sections);
    }

    [Fact(DisplayName = "A file with a type of key that this release does not know is refused")]
    public void Unknown_type()
    {
        using var file = new MemoryStream();
        using var writer = new ExportWriter(file);
        writer.Checkpoint(Samples.Words, Samples.Attributes, AisTime.End);
        writer.Section(new SectionId("key"), AisTime.End, [], new SectionTag(15, 1));
        writer.Finish();

        var refusal = Assert.Throws<WireFormatException>(() => ImportPlan.Of(new MemoryStream(file.ToArray())));

        Assert.Contains("unknown type 15", refusal.Message, StringComparison.Ordinal);
    }

    private static string Describe(ExportRecord record) => record switch
    {
        ExportRecord.Section section => $"{section.Id} {section.ExpirationTime} {Convert.ToHexString(section.Data.Span)}",
        ExportRecord.Changed changed => string.Join(' ', changed.Ids),
        _ => record.ToString(),
    };
}
