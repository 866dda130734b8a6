using Checkpoint.Client;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Cli.Export;

[Collection(ExportHost.Name)]
[Trait("Category", "Long")]
public sealed class SnapshotTests(ExportHost host) : IAsyncLifetime, IDisposable
{
    private static readonly CheckpointAttributes Large = new() { MaxSections = 5_000, MaxSectionSize = 1 << 20 };

    private readonly TemporaryFile _file = new();

    public Task InitializeAsync() => host.EmptyAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    public void Dispose() => _file.Dispose();

    [Fact(DisplayName = "Sections around the sizes of a page and a chunk, one with a gap, and several batches of small ones come back whole")]
    public async Task Sizes()
    {
        await using var client = await host.ConnectAsCProgramAsync();
        var checkpoint = await client.OpenOrCreateAsync("sizes", Large);
        var random = new Random(1);
        int[] sizes = [0, 16_383, 16_384, 16_385, 131_072, 900_000, .. Enumerable.Repeat(100, 2_500)];
        var sections = sizes.Select(size => random.GetItems<byte>([1, 2, 3], size)).ToList();
        foreach (var (id, data) in sections.Index())
            await checkpoint.SetAsync($"{id}", data);
        await checkpoint.WriteAsync([new WriteElement("1", 116_383, new byte[] { 7 })]);
        sections[1] = [.. sections[1], .. new byte[100_000], 7];

        await host.OkAsync("export", _file.Path);
        await host.EmptyAsync();
        await host.OkAsync("import", _file.Path);

        var again = await client.OpenAsync("sizes");
        foreach (var (id, data) in sections.Index())
            Assert.Equal(data, (await again.ReadAsync($"{id}")).ToArray());
        Assert.InRange((await client.ShowAsync("sizes")).Position, 4, 20);
    }

    [Fact(DisplayName = "A snapshot keeps its content while the checkpoint is overwritten and deleted, and refuses chunks out of order")]
    public async Task Frozen()
    {
        await using var client = await host.ConnectAsCProgramAsync();
        var checkpoint = await client.OpenOrCreateAsync("frozen", Large);
        await checkpoint.SetAsync("s", Enumerable.Repeat((byte)7, 1 << 20).ToArray());
        List<SnapshotChunk> chunks = [await ReadAsync(0)];

        await checkpoint.SetAsync("s", new byte[1 << 20]);
        await checkpoint.CloseAsync();
        await client.UnlinkAsync("frozen");
        Assert.Equal(AisStatus.InvalidParam, (await Assert.ThrowsAsync<CheckpointException>(() => ReadAsync(2))).Status);
        while (!chunks[^1].IsLast)
            chunks.Add(await ReadAsync(chunks.Count));

        Assert.InRange(chunks.Count, 8, 9);
        Assert.Equal([7], chunks.SelectMany(chunk => chunk.Bytes.ToArray()).TakeLast(1 << 20).Distinct());

        async Task<SnapshotChunk> ReadAsync(int chunk) =>
            await client.Calls.CallAsync<SnapshotChunk>(new ReadSnapshot(checkpoint.Incarnation, chunk, Synchronizes: false), default);
    }
}
