using System.Buffers.Binary;
using System.Globalization;
using Checkpoint;
using Checkpoint.Client;

namespace WordCount;

/// <summary>How far the counting is.</summary>
/// <param name="Offset">The next piece begins at this byte of the file.</param>
/// <param name="Pieces">Pieces counted, by whichever worker.</param>
public readonly record struct Cursor(long Offset, long Pieces);

/// <summary>
/// The counts in their checkpoint: 256 sections of slots, one with the cursor, and one, the <em>fence</em>, that belongs to the worker that
/// leads. Every piece is one vector write which also touches the fence: it is all or nothing, so once the fence is deleted, no write of that
/// worker can ever be done, however late it arrives.
/// </summary>
public sealed class CountStore : IAsyncDisposable
{
    public static readonly CheckpointName Name = new("safCkpt=wordcount");

    private const string FencePrefix = "fence/";

    /// <summary>Sections read in one call when the counts are loaded: a bounded answer, whatever the file is.</summary>
    private const int SectionsAtATime = 32;

    private static readonly SectionId CursorId = new("cursor");

    /// <summary>Those of the worker in C, so that either opens what the other has created.</summary>
    private static readonly CheckpointAttributes Attributes = new()
    {
        MaxSections = 1024, MaxSectionSize = 64 << 20, MaxSectionIdSize = 64, CheckpointSize = 1 << 28,
    };

    private readonly ICheckpoint _handle;
    private readonly Retry _retry;
    private readonly long _fencing;
    private int _raised;
    private SectionId _fence;
    private SlotTable _slots = new();

    private CountStore(ICheckpoint handle, long fencing, Retry retry) => (_handle, _fencing, _retry) = (handle, fencing, retry);

    public int Words => _slots.Words;

    /// <param name="fencing">Higher for each later worker that leads.</param>
    public static async Task<CountStore> OpenAsync(CheckpointClient client, long fencing, Retry retry, CancellationToken cancel)
    {
        var handle = await retry.RunAsync(() => client.OpenOrCreateAsync(Name, Attributes, cancel: cancel), cancel);
        return new CountStore(handle, fencing, retry);
    }

    /// <summary>A new fence of our own. It fences nobody yet.</summary>
    public async Task RaiseFenceAsync(CancellationToken cancel)
    {
        var fence = new SectionId(string.Create(CultureInfo.InvariantCulture, $"{FencePrefix}{_fencing:D19}/{_raised++:D10}"));
        await CreateAsync(fence, new byte[8], cancel);
        _fence = fence;
    }

    /// <summary>
    /// Deletes every fence that was raised before ours: what their owners have sent or will send is refused from here on. Ours stands first, so of two workers one sees the other's.
    /// </summary>
    /// <returns>False when a later worker has raised one: it leads.</returns>
    public async Task<bool> FenceOthersAsync(CancellationToken cancel)
    {
        var others = (await FencesAsync(cancel)).Where(fence => fence != _fence).ToLookup(fence => string.CompareOrdinal(fence.ToString(), _fence.ToString()) > 0);
        if (others[true].Any())
            return false;
        foreach (var fence in others[false])
            await DeleteAsync(fence, cancel);
        return true;
    }

    public async Task LowerAllFencesAsync(CancellationToken cancel)
    {
        foreach (var fence in await FencesAsync(cancel))
            await DeleteAsync(fence, cancel);
    }

    public async Task LowerFenceAsync(CancellationToken cancel) => await DeleteAsync(_fence, cancel);

    /// <summary>Reads the counts as they are. To be called behind the fence: nobody else can write them then.</summary>
    public async Task<Cursor> LoadAsync(CancellationToken cancel)
    {
        if (await _retry.RunAsync(() => _handle.TryReadAsync(CursorId, cancel: cancel), cancel) is null)
        {
            await Task.WhenAll(Enumerable.Range(0, SlotTable.Sections).Select(index => CreateAsync(SlotTable.SectionOf(index), default, cancel)));
            await CreateAsync(CursorId, new byte[16], cancel); // Last: where it is, all are.
        }

        _slots = new SlotTable();
        for (var first = 0; first < SlotTable.Sections; first += SectionsAtATime)
        {
            var elements = Enumerable.Range(first, SectionsAtATime).Select(index => new ReadElement(SlotTable.SectionOf(index), 0, ReadElement.Whole)).ToList();
            var contents = await _retry.RunAsync(() => _handle.ReadAsync(elements, cancel), cancel);
            for (var i = 0; i < contents.Count; i++)
                _slots.Load(first + i, contents[i]);
        }

        var cursor = await _retry.RunAsync(() => _handle.ReadAsync(CursorId, cancel: cancel), cancel);
        return new Cursor(BinaryPrimitives.ReadInt64LittleEndian(cursor.Span), BinaryPrimitives.ReadInt64LittleEndian(cursor.Span[8..]));
    }

    /// <summary>One piece: the counts that changed, the cursor and the fence in one vector write. The caller awaits it before the next.</summary>
    /// <exception cref="CheckpointException">
    /// NOT_EXIST: another worker leads. TRY_AGAIN: not done, and may be done again as it is. Else unknown: <see cref="LoadAsync"/> behind a new fence tells.
    /// </exception>
    public PieceWrite Prepare(IReadOnlyDictionary<WordKey, long> counts, Cursor after)
    {
        var cursor = new byte[16];
        BinaryPrimitives.WriteInt64LittleEndian(cursor, after.Offset);
        BinaryPrimitives.WriteInt64LittleEndian(cursor.AsSpan(8), after.Pieces);
        return new PieceWrite(_handle, [new WriteElement(_fence, 0, cursor.AsMemory(8)), new WriteElement(CursorId, 0, cursor), .. _slots.Add(counts)]);
    }

    public async ValueTask DisposeAsync() => await _handle.DisposeAsync();

    private async Task<List<SectionId>> FencesAsync(CancellationToken cancel) => await _retry.RunAsync(
        async () =>
        {
            List<SectionId> fences = [];
            await foreach (var section in _handle.SectionsAsync(cancel: cancel))
                if (section.Id.ToString().StartsWith(FencePrefix, StringComparison.Ordinal))
                    fences.Add(section.Id);
            return fences;
        },
        cancel);

    /// <summary>One that exists is as good: our own attempt before, or whoever counted before us.</summary>
    private async Task CreateAsync(SectionId id, ReadOnlyMemory<byte> data, CancellationToken cancel) =>
        await _retry.RunAsync(() => _handle.TryCreateSectionAsync(id, data, cancel: cancel), cancel);

    private async Task DeleteAsync(SectionId id, CancellationToken cancel) =>
        await _retry.RunAsync(() => _handle.TryDeleteSectionAsync(id, cancel: cancel), cancel);
}

/// <summary>The write of one piece, which may be sent again when it was certainly not done.</summary>
public sealed class PieceWrite(ICheckpoint handle, IReadOnlyList<WriteElement> elements)
{
    public ValueTask SendAsync(CancellationToken cancel) => handle.WriteAsync(elements, cancel);
}
