using System.Runtime.CompilerServices;
using Checkpoint.Cli.Connection;
using Checkpoint.Client;
using Checkpoint.Protocol.Collections;

namespace Checkpoint.Cli.Migration;

/// <summary>One key of a checkpoint.</summary>
/// <param name="Pieces">The section's bytes. Null if the key was written while they were read.</param>
internal sealed record StoredKey(SectionId Id, SectionFacts Facts, List<ReadOnlyMemory<byte>>? Pieces)
{
    public bool Exists => Facts.Sequence != SectionCondition.Absent;

    public KeyType Type => RedisKeys.TypeOf(Facts.Tag.Type);

    /// <summary>The value of a string, or of a flat collection.</summary>
    public ReadOnlyMemory<byte> Whole => Read(0, (int)Facts.Size);

    /// <exception cref="WireFormatException">The value is damaged.</exception>
    public CollectionValue Open() =>
        RedisKeys.IsPaged(Facts.Tag.Type) ? CollectionValue.Open(Facts.Tag.Type, Read) : CollectionValue.Open(Facts.Tag.Type, Whole);

    private ReadOnlyMemory<byte> Read(long offset, int length)
    {
        PagedTree.Require(offset + length <= Facts.Size, "a page lies beyond its end");
        if (From(offset).Length >= length)
            return From(offset)[..length];
        var bytes = new byte[length];
        for (var done = 0; done < length;)
        {
            var part = From(offset + done);
            part[..Math.Min(part.Length, length - done)].CopyTo(bytes.AsMemory(done));
            done += part.Length;
        }

        return bytes;
    }

    private ReadOnlyMemory<byte> From(long offset) => Pieces![(int)(offset / KeyBatches.BytesMax)][(int)(offset % KeyBatches.BytesMax)..];
}

/// <summary>Reads the keys of a checkpoint, in calls of a limited size.</summary>
internal sealed class StoredKeys(HostLink link, ICheckpoint checkpoint)
{
    private ulong Handle => ((SessionCheckpoint)checkpoint).Id;

    public async IAsyncEnumerable<ScanPage> ScanAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        uint cursor = 0;
        do
        {
            var answer = await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Scan(Handle, cursor), cancel);
            var page = ScanPage.Read(answer.Buffers[0]);
            yield return page;
            cursor = page.Next;
        }
        while (cursor != 0);
    }

    /// <param name="keys">One of <see cref="KeyBatches"/>. A key that is larger than expected takes further calls.</param>
    public async Task<List<StoredKey>> ReadAsync(IEnumerable<(SectionId Id, long Size)> keys, CancellationToken cancel)
    {
        var elements = keys.Select(key => new ReadElement(key.Id, 0, key.Size > KeyBatches.BytesMax ? 0 : key.Size)).ToList();
        List<StoredKey> stored = [];
        foreach (var (element, found) in elements.Zip(await LookUpAsync(elements, cancel)))
        {
            var pieces = found.Data.Length == found.Facts.Size ? [found.Data] : await ReadPiecesAsync(element.Id, found.Facts, cancel);
            stored.Add(new(element.Id, found.Facts, pieces));
        }

        return stored;
    }

    private async Task<List<ReadOnlyMemory<byte>>?> ReadPiecesAsync(SectionId id, SectionFacts facts, CancellationToken cancel)
    {
        List<ReadOnlyMemory<byte>> pieces = [];
        for (var offset = 0L; offset < facts.Size; offset += KeyBatches.BytesMax)
        {
            var found = await LookUpAsync([new(id, offset, Math.Min(KeyBatches.BytesMax, facts.Size - offset))], cancel);
            if (found[0].Facts != facts)
                return null;
            pieces.Add(found[0].Data);
        }

        return pieces;
    }

    private async Task<FoundSection[]> LookUpAsync(List<ReadElement> elements, CancellationToken cancel)
    {
        var answer = await link.AskAsync<SessionProtocol.Data>(new SessionProtocol.Lookup(Handle, elements), cancel);
        return FoundSection.AllOf(answer.Buffers);
    }
}
