using Checkpoint.Client;
using Checkpoint.Client.Compatibility;
using Checkpoint.Hosting;
using Checkpoint.Protocol;
using Microsoft.Extensions.DependencyInjection;

#pragma warning disable CKPT0001 // The obsolete members are what is tested.

namespace Checkpoint.Tests.Compatibility;

/// <summary>The forwarders for .NET programs of fba2b72, against a host in this process.</summary>
[Trait("Category", "Long")]
public sealed class ForwarderTests(ForwarderTests.OneHost one) : IClassFixture<ForwarderTests.OneHost>
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    /// <summary>With values that <see cref="CheckpointAttributes"/> would round.</summary>
    private static readonly CreationAttributes Exact = new(CreationFlags.WriteAllReplicas, 0, 1_000_000_001, 8, 64, ulong.MaxValue - 1);

    [Fact(DisplayName = "The former client opens, unlinks and reports its connection, and converts to and from the current one")]
    public async Task Former_client()
    {
        await using var client = await LegacyCheckpointClient.ConnectAsync(one.Options);
        List<(object?, ConnectionStatus)> told = [];
        client.ConnectionChanged += (sender, changed) => told.Add((sender, changed.Status));
        CheckpointClient current = client;
        Assert.Same(client, (LegacyCheckpointClient)current);
        Assert.Equal((ConnectionStatus.Connected, current.HostName), (client.Status, client.HostName));

        Assert.Equal(AisStatus.NotExist, await StatusOfAsync(client.OpenAsync("safCkpt=client").AsTask()));
        Assert.Null(await client.TryOpenAsync("safCkpt=client"));
        await using var created = await client.OpenAsync("safCkpt=client", attributes: Exact);
        await using var reader = await client.TryOpenAsync("safCkpt=client", OpenFlags.Read);
        Assert.Equal((created.Name, created.Incarnation, Exact), (reader!.Name, reader.Incarnation, reader.CreationAttributes));
        Assert.Equal(AisStatus.Access, await StatusOfAsync(reader.CreateSectionAsync("a").AsTask()));
        await client.UnlinkAsync("safCkpt=client");
        Assert.Null(await client.TryOpenAsync("safCkpt=client"));

        await client.DisposeAsync();
        Assert.Equal((client, ConnectionStatus.Closed), told[^1]);
    }

    [Fact(DisplayName = "CheckpointHandle forwards each call, and returns the former results")]
    public async Task Former_handle()
    {
        await using var client = await CheckpointClient.ConnectAsync(one.Options);
        var attributes = Exact with { Flags = CreationFlags.WriteActiveReplica | CreationFlags.Collocated };
        await using var handle = await client.OpenAsync("safCkpt=handle", OpenFlags.Read | OpenFlags.Write, attributes, CancellationToken.None);
        var expiration = TimeProvider.System.GetUtcNow().AddHours(1);

        await handle.SetActiveReplicaAsync();
        await handle.CreateSectionAsync("gone");
        await handle.DeleteSectionAsync("gone", CancellationToken.None);
        var id = await handle.CreateSectionAsync("a", new byte[] { 1 });
        await handle.OverwriteAsync(id, new byte[] { 2 });
        await handle.WriteAsync(id, 1, new byte[] { 3 });
        await handle.WriteAsync([new WriteElement(id, 2, new byte[] { 4 })]);
        await handle.SetExpirationAsync(id, expiration, CancellationToken.None);
        await handle.SetRetentionAsync(TimeSpan.FromSeconds(2));
        await handle.SynchronizeAsync();

        Assert.Equal([3], (await handle.ReadAsync(id, 1, 1)).ToArray());
        Assert.Equal([2, 3, 4], (await handle.ReadAsync([new ReadElement(id, 0, ReadElement.Whole)]))[0].ToArray());
        var section = await SingleAsync(handle.SectionsAsync());
        Assert.Equal(new SectionDescriptor(id, AisTime.FromUtc(expiration), 3, SectionState.Valid, section.LastUpdate), section);
        Assert.Equal(new CheckpointDescriptor(attributes with { RetentionDuration = 2_000_000_000 }, 1, 3), await handle.GetStatusAsync());
        await handle.CloseAsync();
        Assert.Equal(AisStatus.BadHandle, await StatusOfAsync(handle.ReadAsync(id).AsTask()));
    }

    [Fact(DisplayName = "The changes of a CheckpointHandle show an ephemeral section's end as a deletion, and end with their token")]
    public async Task Former_changes()
    {
        await using var client = await CheckpointClient.ConnectAsync(one.Options);
        await using var owner = await CheckpointClient.ConnectAsync(one.Options);
        await using var handle = await client.OpenAsync("safCkpt=changes", attributes: Exact);
        await using var owned = await owner.OpenAsync("safCkpt=changes");
        await owned.CreateEphemeralSectionAsync("a");
        using var stop = new CancellationTokenSource(Patience);
        await using var changes = handle.ChangesAsync(stop.Token).GetAsyncEnumerator();
        var first = changes.MoveNextAsync().AsTask();
        while (!first.IsCompleted) // The first change shows that it has subscribed.
            await owned.WriteAsync("a", 0, new byte[1]);
        Assert.True(await first);

        await owner.DisposeAsync();
        while (changes.Current.Kind is SectionChangeKind.Created or SectionChangeKind.Written)
            Assert.True(await changes.MoveNextAsync());
        Assert.Equal(SectionChangeKind.Deleted, changes.Current.Kind);

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => changes.MoveNextAsync().AsTask().WaitAsync(Patience));
    }

    [Theory(DisplayName = "The result of ICheckpoint.ChangesAsync can be enumerated at once; cancelling ends that and unsubscribes")]
    [InlineData("plain")]
    [InlineData("ConfigureAwait")]
    [InlineData("WithCancellation")]
    public async Task Changes_without_await(string form)
    {
        await using var client = await CheckpointClient.ConnectAsync(one.Options);
        await using var checkpoint = await client.OpenOrCreateAsync($"safCkpt={form}");
        await using var writer = await client.OpenAsync(checkpoint.Name); // A handle is not told its own changes.
        using var stop = new CancellationTokenSource();
        var reading = ReadAsync().WaitAsync(Patience);
        while (!reading.IsCompleted)
            await writer.SetAsync("a", new byte[1]);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        await using var again = await checkpoint.ChangesAsync();

        async Task ReadAsync()
        {
            if (form == "plain")
            {
#pragma warning disable CA2012 // Each task is consumed once, through the obsolete extension under test.
                await foreach (var _ in checkpoint.ChangesAsync(stop.Token))
                    await stop.CancelAsync();
            }
            else if (form == "ConfigureAwait")
            {
                await foreach (var _ in checkpoint.ChangesAsync(stop.Token).ConfigureAwait(false))
                    await stop.CancelAsync();
#pragma warning restore CA2012
            }
            else
            {
                await foreach (var _ in checkpoint.ChangesAsync().WithCancellation(stop.Token))
                    await stop.CancelAsync();
            }
        }
    }

    [Fact(DisplayName = "The results of ICheckpoint have the former properties")]
    public async Task Former_properties()
    {
        await using var client = await CheckpointClient.ConnectAsync(one.Options);
        await using var handle = await client.OpenAsync("safCkpt=properties", attributes: Exact);
        await handle.CreateSectionAsync("a", new byte[3]);
        await using var checkpoint = await client.OpenAsync("safCkpt=properties");
        var (status, section) = (await checkpoint.GetStatusAsync(), await SingleAsync(checkpoint.SectionsAsync()));

        Assert.Equal(Exact, checkpoint.CreationAttributes);
        Assert.Equal((3L, 1_000_000_000L, false), (status.MemoryUsed, status.Attributes.RetentionDuration, status.Attributes.HasDefaultSection));
        Assert.Equal((AisTime.End, SectionState.Valid), (section.ExpirationTime, section.State));
        Assert.Equal(SectionState.Corrupted, (section with { IsCorrupted = true }).State);
    }

    [Fact(DisplayName = "AddCheckpointClient takes a key and the configuration key Hostname, and registers the former client too")]
    public async Task Former_registration()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Checkpoint:Transport"] = "Socket";
        builder.Configuration["Checkpoint:SocketPath"] = one.Options.SocketPath;
        builder.Configuration["Checkpoint:Hostname"] = "127.0.0.2";
        builder.AddCheckpointClient(configure: null);
        builder.AddCheckpointClient("west", _ => one.Options with { Hostname = "127.0.0.3" });
        await using var services = builder.Services.BuildServiceProvider();

        CheckpointClient plain = services.GetRequiredService<LegacyCheckpointClient>();
        CheckpointClient west = services.GetRequiredKeyedService<LegacyCheckpointClient>("west");

        Assert.Same(services.GetRequiredKeyedService<ICheckpointClient>("west"), west);
        Assert.Equal(("127.0.0.2", "127.0.0.3"), (plain.Options.Hostname, west.Options.ClientAddress));
    }

    [Fact(DisplayName = "GatewayConnection returns answers as they are, and throws once it is closed")]
    public async Task Gateway()
    {
        var hello = new SessionProtocol.Hello(SessionProtocol.Version, "old", AisVersion.B11, Profile.Strict);
        await using var host = await GatewayConnection.ConnectAsync(one.Options.SocketPath, hello, TimeProvider.System, default);

        Assert.NotEmpty(host.Welcome.HostName);
        Assert.IsType<SessionProtocol.CheckpointList>((await host.SendAsync(new SessionProtocol.ListCheckpoints(), AisTime.End, default)).Body);
        Assert.Equal(AisStatus.NotExist, (await host.SendAsync(new SessionProtocol.ShowCheckpoint("safCkpt=none"), AisTime.End, default)).Status);
        await host.DisposeAsync();
        await Assert.ThrowsAsync<GatewayClosedException>(() => host.SendAsync(new SessionProtocol.ListCheckpoints(), AisTime.End, default));
    }

    [Fact(DisplayName = "StableHash and ByteText return what they returned at fba2b72")]
    public void Hash_and_text()
    {
        Assert.Equal(0x6f98b9b80d54d1d2UL, global::Checkpoint.Protocol.StableHash.Of64("word"u8));
        Assert.Equal(unchecked((int)0x6f98b9b80d54d1d2UL), global::Checkpoint.Protocol.StableHash.Of("word"u8));
        Assert.Equal(@"a\x00", global::Checkpoint.Protocol.ByteText.Of("a\0"u8));
    }

    private static async Task<T> SingleAsync<T>(IAsyncEnumerable<T> items)
    {
        List<T> all = [];
        await foreach (var item in items)
            all.Add(item);
        return Assert.Single(all);
    }

    private static async Task<AisStatus> StatusOfAsync(Task call) => (await Assert.ThrowsAsync<CheckpointException>(() => call)).Status;

    public sealed class OneHost : IAsyncLifetime
    {
        private CheckpointHost _host = null!;

        public CheckpointClientOptions Options => _host.ClientOptions with { CallTimeout = Patience, SilenceMax = Patience };

        public async Task InitializeAsync() => _host = await TestTimes.StartHostAsync();

        public async Task DisposeAsync() => await _host.DisposeAsync();
    }
}
