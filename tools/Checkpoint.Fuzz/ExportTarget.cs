using System.Security.Cryptography;
using Checkpoint.Cli.Export;
using Checkpoint.Protocol;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Fuzz;

/// <summary>An export file, as <c>import</c> checks it before it changes anything.</summary>
public sealed class ExportTarget : Target
{
    public override IReadOnlySet<string> Files { get; } = new HashSet<string> { "ExportReader.cs", "ImportPlan.cs" };

    public override IReadOnlySet<string> Elsewhere { get; } = new HashSet<string>();

    /// <summary>A record's buffer is made before its bytes arrive.</summary>
    protected override long AllocatedMax => ExportFormat.RecordMaxBytes + (1 << 20);

    public override IEnumerable<byte[]> Seeds(string goldenFiles)
    {
        using var table = new KeyTable();
        foreach (var line in (string[])["xadd k 1 f v", "xgroup create k g 0", "xreadgroup group g c streams k >"])
            table.Run(line);
        var stream = table.TryPeek("k", 0, int.MaxValue)!.Value;
        var page = new byte[PagedTree.PageBytes];
        page[0] = (byte)TreeVersion.Third;
        return
        [
            FileOf(file => file.Section("k", AisTime.End, stream.Data.Span, stream.Facts.Tag)),
            FileOf(file =>
            {
                file.Section("a", 5, [1, 2]);
                file.Checkpoint("plain", RedisKeys.Attributes, 0);
            }),
            FileOf(file =>
            {
                file.LargeSection(page.Length + 2);
                file.Section("large", AisTime.End, page, new((byte)KeyType.List + RedisKeys.Paged, 1));
                file.Piece([1, 2]);
            }),
            [0x1F, 0x8B, 8, 0, 0, 0, 0, 0, 0, 3, 1, 10, 0, 0xF5, 0xFF, .. ExportFormat.Magic, 4, 0],
        ];
    }

    public override void Fit(byte[] input)
    {
        if (input.Length > SHA256.HashSizeInBytes)
            SHA256.HashData(input.AsSpan(..^SHA256.HashSizeInBytes), input.AsSpan(^SHA256.HashSizeInBytes..));
    }

    protected override Task DecodeAsync(ReadOnlyMemory<byte> input)
    {
        using var file = new MemoryStream(input.ToArray());
        ExportReader.IsOfLaterRelease(file);
        ImportPlan.Of(file);
        return Task.CompletedTask;
    }

    private static byte[] FileOf(Action<ExportWriter> write)
    {
        using var bytes = new MemoryStream();
        using var file = new ExportWriter(bytes);
        file.Checkpoint("raised", RedisKeys.Attributes, AisTime.End, LimitSet.Of(RedisKeys.Attributes with { MaxSections = 5 }));
        write(file);
        file.Finish();
        return bytes.ToArray();
    }
}
