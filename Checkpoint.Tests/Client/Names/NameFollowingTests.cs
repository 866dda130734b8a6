using System.Text;
using System.Xml.Linq;
using Akka.Actor;
using Akka.Persistence;
using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Testing;
using Checkpoint.Tests.AkkaApplications;
using Checkpoint.Tests.Caching;
using Checkpoint.Tests.Cluster;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Client.Names;

/// <summary>The handles that the library owns, when an operator replaces their checkpoint.</summary>
public sealed class NameFollowingTests : IAsyncLifetime
{
    private const string Name = "baskets";

    private FakeCheckpointService _service = null!;
    private ICheckpointClient _client = null!;
    private ICheckpointClient _operator = null!;
    private OwnCheckpoint _own = null!;

    public async Task InitializeAsync()
    {
        _service = new FakeCheckpointService();
        _client = await _service.ConnectAsync();
        _operator = await _service.ConnectAsync();
        _own = new(_client, Name, attributes: null);
        await _own.SetAsync("a", Bytes("old"));
    }

    public async Task DisposeAsync()
    {
        await _own.DisposeAsync();
        await _service.DisposeAsync();
    }

    [Theory(DisplayName = "Whatever call comes first after an unlink and a put goes to the new checkpoint, and the old one is closed")]
    [InlineData("set")]
    [InlineData("commit")]
    [InlineData("read")]
    [InlineData("list")]
    [InlineData("retention")]
    [InlineData("raise")]
    [InlineData("subscribe")]
    public async Task First_call(string call)
    {
        await using var next = await ReplaceAsync(Name);

        await (call switch
        {
            "set" => _own.SetAsync("b", Bytes("b")).AsTask(),
            "commit" => _own.CommitAsync(new CheckpointTransaction().IfAbsent("b").Set("b", Bytes("b"))).AsTask(),
            "read" => _own.ReadAsync("new").AsTask(),
            "list" => NextAsync(_own.SectionsAsync().GetAsyncEnumerator()),
            "retention" => _own.SetRetentionAsync(TimeSpan.FromDays(1)).AsTask(),
            "raise" => _own.RaiseLimitsAsync(new() { MaxSections = 100_000 }).AsTask(),
            _ => (Task)_own.ChangesAsync().AsTask(),
        });

        Assert.Equal(next.Incarnation, _own.Incarnation);
        Assert.Equal(call is "set" or "commit", await next.TryReadAsync("b") is not null);
        await Eventually.TrueAsync("the old one is deleted", async () => (await _operator.ListAsync()).All(info => !info.IsUnlinked));
    }

    [Fact(DisplayName = "A handle that the application has opened keeps an unlinked checkpoint and its subscription")]
    public async Task Plain_handles_stay()
    {
        await using var plain = await _client.OpenAsOwnerAsync(Name);
        await using var watching = await _client.OpenAsync(Name);
        await using var changes = await watching.ChangesAsync();
        await using var followed = await _own.ChangesAsync();
        await using var reader = changes.GetAsyncEnumerator();
        await using var next = await ReplaceAsync(Name);

        await plain.SetAsync("b", Bytes("b"));

        Assert.Equal("b", (await NextAsync(reader)).Section);
        Assert.Equal(Bytes("old"), (await plain.ReadAsync("a")).ToArray());
    }

    [Fact(DisplayName = "The handle of a leader takes no write after an unlink")]
    public async Task Leader()
    {
        await using var leader = (await ((CheckpointClient)_client).OpenByNameAsync(Name, new(), mayCreate: true, default))!;
        await _operator.UnlinkAsync(Name);

        var refused = await Assert.ThrowsAsync<CheckpointException>(() => leader.SetAsync("b", Bytes("b")).AsTask());

        Assert.Equal(AisStatus.BadHandle, refused.Status);
        Assert.Null(await ((CheckpointClient)_client).OpenByNameAsync(Name, null, mayCreate: false, default));
    }

    [Fact(DisplayName = "Two subscriptions see own writes, continue on a new checkpoint with a gap, and end at the close")]
    public async Task Subscriptions()
    {
        await using ICheckpointChanges one = await _own.ChangesAsync(), other = await _own.ChangesAsync();
        await using IAsyncEnumerator<CheckpointChange> first = one.GetAsyncEnumerator(), second = other.GetAsyncEnumerator();
        await _own.SetAsync("b", Bytes("b"));
        Assert.Equal(("b", "b"), ((await NextAsync(first)).Section.ToString(), (await NextAsync(second)).Section.ToString()));

        await using var next = await ReplaceAsync(Name);
        Assert.True((await NextAsync(first)).IsGap && (await NextAsync(second)).IsGap);
        await _own.SetAsync("c", Bytes("c"));
        Assert.Equal(("c", next.Incarnation), ((await NextAsync(first)).Section.ToString(), one.Position.Incarnation));

        await _own.CloseAsync();
        Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => NextAsync(first))).Status);
        Assert.Equal(1, (await _operator.DescribeAsync(Name)).Openers);
    }

    [Theory(DisplayName = "A follower sees the application's own write, then what differs in the new checkpoint, and ends at the close")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Follower(bool isWrapped)
    {
        var followed = isWrapped ? Interposed.On<ICheckpoint>(_own, (_, _) => null) : _own;
        await using var follower = followed.FollowAsync().GetAsyncEnumerator();
        Assert.Equal("a", (await NextAsync(follower)).Id);
        await _own.DeleteSectionAsync("a");
        Assert.Null((await NextAsync(follower)).Content);

        await using var next = await ReplaceAsync(Name);

        Assert.Equal("new", (await NextAsync(follower)).Id);
        await _own.CloseAsync();
        Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => NextAsync(follower))).Status);
    }

    [Fact(DisplayName = "An unlink empties the cache of a running server, and a new server shares its entries")]
    public async Task Cache()
    {
        await using CacheServer running = new(_client, "cache"), started = new(_operator, "cache");
        await running.Cache.SetStringAsync("old", "value");
        await _operator.UnlinkAsync("cache");

        Assert.Null(await running.Cache.GetStringAsync("old"));
        await running.Cache.SetStringAsync("new", "value");
        Assert.Equal("value", await started.Cache.GetStringAsync("new"));
    }

    [Fact(DisplayName = "A running server does not store the data protection keys again that an operator has unlinked")]
    public async Task Key_ring()
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(_client);
        services.AddDataProtection().PersistKeysToCheckpoint("keys");
        await using var provider = services.BuildServiceProvider();
        var keys = provider.GetRequiredService<CheckpointXmlRepository>();
        keys.StoreElement(new XElement("leaked"), "leaked");

        await _operator.UnlinkAsync("keys");

        Assert.Empty(keys.GetAllElements());
    }

    [Fact(DisplayName = "The snapshot store saves into the checkpoint that has its name now")]
    public async Task Snapshots()
    {
        await using var node = await AkkaNode.StartAsync(_client, "akka.persistence.snapshot-store.checkpoint.name = snapshots");
        var store = Persistence.Instance.Apply(node.System).SnapshotStoreFor(null);
        await store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("actor", 1, DateTime.UnixEpoch), "first"), AkkaNode.Patience);
        await using var next = await ReplaceAsync("snapshots");

        await store.Ask<SaveSnapshotSuccess>(new SaveSnapshot(new("actor", 2, DateTime.UnixEpoch), "second"), AkkaNode.Patience);

        Assert.InRange((await next.GetStatusAsync()).SectionCount, 2, 3);
    }

    private static byte[] Bytes(string text) => Encoding.UTF8.GetBytes(text);

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> reader)
    {
        Assert.True(await reader.MoveNextAsync().AsTask().WaitAsync(AkkaNode.Patience));
        return reader.Current;
    }

    private async Task<ICheckpoint> ReplaceAsync(string name)
    {
        await _operator.UnlinkAsync(name);
        var next = await _operator.OpenOrCreateAsync(name);
        await next.SetAsync("new", Bytes("new"));
        return next;
    }
}
