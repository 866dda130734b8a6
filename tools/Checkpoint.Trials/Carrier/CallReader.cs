using System.Runtime.InteropServices;

namespace Checkpoint.Trials.Carrier;

/// <summary>Reads a checkpoint of calls with a new .NET client, which shares nothing with the C programs.</summary>
internal static class CallReader
{
    private const int SectionBytes = 1024;
    private const int SectionsPerRead = 500;

    /// <returns>The version of each call.</returns>
    public static async Task<Dictionary<long, long>> ReadAsync(TrialHost node, string name, CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(node.QuietOptions, cancel);
        await using var checkpoint = await client.OpenAsync(name, OpenFlags.Read, cancel);
        var ids = await checkpoint.SectionsAsync(cancel: cancel).Select(section => section.Id).ToListAsync(cancel);
        Dictionary<long, long> versions = [];
        foreach (var some in ids.Chunk(SectionsPerRead))
        {
            var contents = await checkpoint.ReadAsync([.. some.Select(id => new ReadElement(id, 0, ReadElement.Whole))], cancel);
            foreach (var (id, content) in some.Zip(contents))
                versions.Add(long.Parse(id.Bytes.Span), VersionOf(content.Span));
        }

        return versions;
    }

    private static long VersionOf(ReadOnlySpan<byte> content)
    {
        if (content.IsEmpty)
            return CallWrite.Empty;
        var words = MemoryMarshal.Cast<byte, long>(content);
        var isWhole = content.Length == SectionBytes && words[0] > 0 && !words.ContainsAnyExcept(words[0]);
        return isWhole ? words[0] : CallWrite.Damaged;
    }
}
