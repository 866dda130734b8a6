using System.Text;
using System.Text.Json.Serialization;
using Checkpoint.Testing;

namespace Checkpoint.Tests.Api;

/// <summary>The overloads of <see cref="CheckpointTokens"/>: each does what the full call does, and passes its token on.</summary>
public sealed partial class TokenOverloadTests : IAsyncLifetime
{
    private const string Name = "safCkpt=tokens";

    private static readonly DateTimeOffset Later = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly FakeCheckpointService _service = new();
    private ICheckpointClient _client = null!;
    private ICheckpoint _checkpoint = null!;

    public async Task InitializeAsync()
    {
        _client = await _service.ConnectAsync();
        _checkpoint = await _client.OpenOrCreateAsync(Name);
        await _checkpoint.SetAsync("a", Bytes("old"));
    }

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "Objects and bytes are set and updated with a token")]
    public async Task Objects()
    {
        await ChecksTokenAsync(token => _checkpoint.SetAsync("words", ["one"], TokenJson.Default.StringArray, token));
        Assert.Equal(["one", "two"], await ChecksTokenAsync(token => _checkpoint.UpdateAsync("words", words => [.. words!, "two"], TokenJson.Default.StringArray, token)));
        Assert.Equal("old!", Text(await ChecksTokenAsync(token => _checkpoint.UpdateAsync("a", old => Bytes(Text(old) + "!"), token))));

        Assert.Equal(["one", "two"], await _checkpoint.ReadAsync("words", TokenJson.Default.StringArray));
        Assert.Equal("old!", Text(await _checkpoint.ReadAsync("a")));
    }

    [Fact(DisplayName = "Checkpoints are opened with a token")]
    public async Task Opens()
    {
        Assert.Equal(_checkpoint.Incarnation, (await ChecksTokenAsync(token => _client.OpenAsync(Name, token))).Incarnation);
        Assert.Null(await ChecksTokenAsync(token => _client.TryOpenAsync("safCkpt=new", token)));
        Assert.Equal(new CheckpointAttributes(), (await ChecksTokenAsync(token => _client.OpenOrCreateAsync("safCkpt=new", token))).Attributes);
        var small = new CheckpointAttributes { MaxSections = 3 };
        Assert.Equal(small, (await ChecksTokenAsync(token => _client.OpenOrCreateAsync("safCkpt=small", small, token))).Attributes);
    }

    [Fact(DisplayName = "Sections are read with a token")]
    public async Task Reads()
    {
        Assert.Equal("old", Text(await ChecksTokenAsync(token => _checkpoint.ReadAsync("a", token))));
        Assert.Equal("old", Text((await ChecksTokenAsync(token => _checkpoint.ReadSectionAsync("a", token))).Data));
        Assert.Null(await ChecksTokenAsync(token => _checkpoint.TryReadAsync("none", token)));
        Assert.Null(await ChecksTokenAsync(token => _checkpoint.TryReadSectionAsync("none", token)));
    }

    [Fact(DisplayName = "Sections are created, changed and deleted with a token")]
    public async Task Changes()
    {
        var position = (await _checkpoint.ReadSectionAsync("a")).Position;
        Assert.True(await ChecksTokenAsync(token => _checkpoint.TrySetAsync("a", Bytes("new"), position, token)));
        Assert.Equal("b", await ChecksTokenAsync(token => _checkpoint.CreateSectionAsync("b", Bytes("bb"), token)));
        Assert.True(await ChecksTokenAsync(token => _checkpoint.TryCreateSectionAsync("c", Bytes("c"), token)));
        await ChecksTokenAsync(token => _checkpoint.SetAsync("d", Bytes("d"), token));
        await ChecksTokenAsync(token => _checkpoint.SetExpirationAsync("a", Later, token));
        Assert.True(await ChecksTokenAsync(token => _checkpoint.TrySetExpirationAsync("b", Later.AddDays(1), token)));
        await ChecksTokenAsync(token => _checkpoint.DeleteSectionAsync("c", token));
        Assert.True(await ChecksTokenAsync(token => _checkpoint.TryDeleteSectionAsync("d", token)));

        var sections = (await _checkpoint.SectionsAsync().CollectAsync()).Select(section => (section.Id.ToString(), section.Size, section.Expiration)).Order();
        Assert.Equal([("a", 3, Later), ("b", 2, Later.AddDays(1))], sections);
    }

    /// <summary>Makes the call twice: a cancelled token must stop it.</summary>
    private static async Task<T> ChecksTokenAsync<T>(Func<CancellationToken, ValueTask<T>> call)
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await call(new CancellationToken(canceled: true)));
        return await call(CancellationToken.None);
    }

    private static async Task ChecksTokenAsync(Func<CancellationToken, ValueTask> call)
    {
        await Assert.ThrowsAnyAsync<OperationCanceledException>(async () => await call(new CancellationToken(canceled: true)));
        await call(CancellationToken.None);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static string Text(ReadOnlyMemory<byte> bytes) => Encoding.UTF8.GetString(bytes.Span);

    [JsonSerializable(typeof(string[]))]
    private sealed partial class TokenJson : JsonSerializerContext;
}
