using System.Text;
using System.Text.Json.Serialization;
using Checkpoint.Client;
using Checkpoint.Testing;
using MemoryPack;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Api;

/// <summary>Conditional writes, transactions and followers with objects; positions of writes; expirations as durations.</summary>
public sealed partial class TypedCallTests : IAsyncLifetime
{
    private static readonly SectionCodec<string> Text =
        new(text => Encoding.UTF8.GetBytes(text), data => Encoding.UTF8.GetString(data.Span));
    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private readonly FakeTimeProvider _clock = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));
    private FakeCheckpointService _service = null!;
    private ICheckpointClient _client = null!;
    private ICheckpoint _orders = null!;

    public async Task InitializeAsync()
    {
        _service = new(_clock);
        _client = await _service.ConnectAsync();
        _orders = await _client.OpenOrCreateAsync("orders");
    }

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "JSON objects are written conditionally and in transactions, and followed")]
    public async Task Json()
    {
        var type = TypedJson.Default.Order;
        var (none, absent) = await _orders.TryReadSectionAsync("a", type);
        Assert.Equal((null, null), (none, absent));
        Assert.True(await _orders.TrySetAsync("a", new(1), type, absent));
        Assert.False(await _orders.TrySetAsync("a", new(2), type, absent));
        var (first, position) = await _orders.TryReadSectionAsync("a", type);
        Assert.True(await _orders.TrySetAsync("a", new(first!.Count + 2), type, position));
        Assert.False(await _orders.TrySetAsync("a", new(4), type, position));

        await using var other = await _client.OpenAsync("orders");
        await FollowsAsync(other.FollowAsync(type), new CheckpointTransaction().Delete("a").Set("b", new(5), type));
    }

    [Fact(DisplayName = "So are objects of MemoryPack")]
    public async Task Packed()
    {
        var (none, absent) = await _orders.TryReadSectionAsync<Order>("a");
        Assert.Equal((null, null), (none, absent));
        Assert.True(await _orders.TrySetAsync("a", new Order(1), absent));
        Assert.False(await _orders.TrySetAsync("a", new Order(2), absent));
        var (first, position) = await _orders.TryReadSectionAsync<Order>("a");
        Assert.True(await _orders.TrySetAsync("a", new Order(first!.Count + 2), position));
        Assert.False(await _orders.TrySetAsync("a", new Order(4), position));

        await using var other = await _client.OpenAsync("orders");
        await FollowsAsync(other.FollowAsync<Order>(), new CheckpointTransaction().Delete("a").Set("b", new Order(5)));
    }

    [Fact(DisplayName = "In a format of the program's own, no bytes can be an object, and an error names the section")]
    public async Task Own_format()
    {
        Assert.Equal("", await _orders.UpdateAsync("a", text => text is null ? "" : "there", Text));
        Assert.Equal("", await _orders.TryReadAsync("a", Text));

        var number = new SectionCodec<int>(value => BitConverter.GetBytes(value), data => BitConverter.ToInt32(data.Span));
        var fault = await Assert.ThrowsAsync<InvalidDataException>(() => _orders.ReadAsync("a", number).AsTask());
        Assert.StartsWith("section a holds no Int32: ", fault.Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Null is not saved, because it could not be read back")]
    public async Task Null()
    {
        await _orders.SetAsync("a", new(1), TypedJson.Default.Order);

        await Assert.ThrowsAsync<ArgumentNullException>(() => _orders.UpdateAsync("a", _ => null!, TypedJson.Default.Order).AsTask());

        Assert.Equal(new(1), await _orders.ReadAsync("a", TypedJson.Default.Order));
    }

    [Fact(DisplayName = "The position of a write is its sections', also through the handle of AddCheckpoint, and serves as a condition")]
    public async Task Position()
    {
        ICheckpoint own = new OwnCheckpoint(_client, "orders", null);
        var position = await own.CommitAndGetPositionAsync(new CheckpointTransaction().Set("a", "one", Text).Set("b", "one", Text));
        Assert.Equal(position, (await _orders.ReadSectionAsync("b")).Position);

        var next = new CheckpointTransaction().IfUnchanged("a", position).Set("a", "two", Text);
        Assert.Equal(await own.TryCommitAndGetPositionAsync(next), (await _orders.ReadSectionAsync("a")).Position);
        Assert.Null(await own.TryCommitAndGetPositionAsync(next));
        var refused = await Assert.ThrowsAsync<CheckpointException>(() => own.CommitAndGetPositionAsync(next).AsTask());
        Assert.Equal(AisStatus.FailedOperation, refused.Status);
    }

    [Fact(DisplayName = "Every write takes its expiration as a duration")]
    public async Task Durations()
    {
        await _orders.SetAsync("set", "x", Text, Minute);
        await _orders.CreateEphemeralSectionAsync("ephemeral");
        await _orders.SetAsync("ephemeral", "x", Text, Minute);
        await _orders.UpdateAsync("created", _ => "x", Text, Minute);
        foreach (var id in new[] { "updated", "moved", "staged" })
            await _orders.SetAsync(id, "x", Text);
        await _orders.UpdateAsync("updated", _ => "y", Text, Minute);
        await _orders.SetExpirationAsync("moved", Minute);
        await _orders.CommitAsync(new CheckpointTransaction().Set("committed", "x", Text, Minute).SetExpiration("staged", Minute));

        var sections = await _orders.SectionsAsync().CollectAsync();
        Assert.Equal(Enumerable.Repeat<DateTimeOffset?>(_clock.GetUtcNow() + Minute, 7), sections.Select(section => section.Expiration));
        _clock.Advance(2 * Minute);
        Assert.Empty(await _orders.SectionsAsync().CollectAsync());
    }

    [Fact(DisplayName = "An endless duration is never, a negative one is refused, and a date before 1970 is not taken for one")]
    public async Task Odd_durations()
    {
        await _orders.SetAsync("a", "x", Text, TimeSpan.MaxValue);
        await _orders.SetAsync("b", "x", Text, Timeout.InfiniteTimeSpan);
        Assert.Throws<ArgumentOutOfRangeException>(() => SectionExpiration.After(-Minute));
        var ancient = DateTimeOffset.MinValue;
        var refused = await Assert.ThrowsAsync<CheckpointException>(() => _orders.SetAsync("a", "x", Text, ancient).AsTask());

        Assert.Equal(AisStatus.InvalidParam, refused.Status);
        Assert.Equal([null, null], (await _orders.SectionsAsync().CollectAsync()).Select(section => section.Expiration));
    }

    [Fact(DisplayName = "A duration counts by the host's clock, although the program's is an hour behind")]
    public async Task Clock_of_the_host()
    {
        await using var host = await TestTimes.StartHostAsync();
        await using var client = await CheckpointClient.ConnectAsync(host.ClientOptions with { Clock = new LateClock() });
        await using var orders = await client.OpenOrCreateAsync("orders");

        var position = await orders.CommitAndGetPositionAsync(new CheckpointTransaction().Set("a", "x", Text, Minute));

        var section = await orders.ReadSectionAsync("a");
        Assert.Equal(position, section.Position);
        Assert.InRange(section.Expiration!.Value - section.LastUpdate, Minute / 2, Minute);
    }

    private async Task FollowsAsync(IAsyncEnumerable<(SectionId Id, Order? Value)> follower, CheckpointTransaction move)
    {
        Dictionary<SectionId, Order?> copy = [];
        await using var sections = follower.GetAsyncEnumerator();
        await TakeAsync();
        Assert.Equal(new(3), copy["a"]);

        await _orders.CommitAsync(move);
        await TakeAsync();
        await TakeAsync();
        Assert.Equal((null, new Order(5)), (copy["a"], copy["b"]));

        async Task TakeAsync()
        {
            Assert.True(await sections.MoveNextAsync().AsTask().WaitAsync(Minute));
            copy[sections.Current.Id] = sections.Current.Value;
        }
    }

    [MemoryPackable]
    internal sealed partial record Order(int Count);

    [JsonSerializable(typeof(Order))]
    private sealed partial class TypedJson : JsonSerializerContext;

    private sealed class LateClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddHours(-1);
    }
}
