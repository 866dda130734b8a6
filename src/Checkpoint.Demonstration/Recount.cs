using System.Security.Cryptography;
using Checkpoint.Client;

namespace Checkpoint.Demonstration;

/// <summary>
/// The counts of the checkpoint, and those of the file. The file is counted without the workers' code, so that it can contradict them.
/// </summary>
public static class Recount
{
    /// <summary>The file is counted in memory.</summary>
    public const int FileMaxBytes = 256 << 20;

    public static Dictionary<WordKey, long> OfFile(string file)
    {
        Dictionary<WordKey, long> counts = [];
        ReadOnlySpan<byte> text = File.ReadAllBytes(file);
        foreach (var range in text.SplitAny(" \t\n\v\f\r"u8))
        {
            if (text[range] is not { IsEmpty: false } word)
                continue;
            var key = new WordKey(word.Length > WordKey.PlainMaxBytes ? [.. word[..WordKey.PlainMaxBytes], .. SHA256.HashData(word)] : word.ToArray());
            counts[key] = counts.GetValueOrDefault(key) + 1;
        }

        return counts;
    }

    public static async Task<Dictionary<WordKey, long>> OfCheckpointAsync(string socket, CancellationToken cancel)
    {
        var timeout = TimeSpan.FromMinutes(1);
        await using var client = await CheckpointClient.ConnectAsync(new() { SocketPath = socket, CallTimeout = timeout, SilenceMax = timeout }, cancel);
        await using var checkpoint = await client.OpenAsync(CountStore.Name, OpenFlags.Read, cancel);
        Dictionary<WordKey, long> counts = [];
        for (var section = 0; section < SlotTable.Sections; section++)
            foreach (var (word, count, _) in SlotTable.Parse(await checkpoint.ReadAsync(SlotTable.SectionOf(section), cancel: cancel)))
                counts.Add(word, count);
        return counts;
    }
}
