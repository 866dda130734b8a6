using System.Text;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;

namespace Checkpoint.Tests.Client;

/// <summary>The .NET client against real hosts in this process, over real remoting, over their local sockets and over TCP.</summary>
[Trait("Category", "Long")]
public sealed class ClientOnClusterSpecs
{
    private static readonly TimeSpan Patience = TestCluster.Patience;
    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = TimeSpan.FromMinutes(10), MaxSections = 100, MaxSectionSize = 1 << 24, MaxSectionIdSize = 64, CheckpointSize = 1 << 22,
    };

    [Theory(DisplayName = "A client does everything that the door offers, with data above a frame, and sees what another client wrote through another host")]
    [InlineData(ClientTransport.Akka)]
    [InlineData(ClientTransport.Auto)]
    public async Task Whole_surface(ClientTransport transport)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var join = TimeSpan.FromSeconds(10); // A client gives up on a slow gateway within this time, and stays with Akka.
        await using var one = await CheckpointClient.ConnectAsync(Options(transport, cluster.Hosts[0]) with { JoinTimeout = join });
        await using var two = await CheckpointClient.ConnectAsync(Options(transport, cluster.Hosts[1]) with { JoinTimeout = join });
        await Eventually.TrueAsync(
            "each client keeps one connection, however many of its attempts to join were answered",
            () => Task.FromResult(
                cluster.Hosts.Sum(host => host.Current.Gateway!.ClientCount) == (transport == ClientTransport.Akka ? 0 : 2)));
        var name = new CheckpointName("safCkpt=surface");
        Assert.Null(await two.TryOpenAsync(name));
        await using var writer = await one.OpenOrCreateAsync(name, Attributes);
        await using var reader = (await two.TryOpenAsync(name, OpenFlags.Read))!;
        Assert.Equal((writer.Incarnation, Attributes), (reader.Incarnation, reader.Attributes));

        var big = new byte[3_000_000];
        new Random(3).NextBytes(big);
        var a = await writer.CreateSectionAsync(new SectionId("a"), Encoding.ASCII.GetBytes("hello"));
        var generated = await writer.CreateSectionAsync(default, big);
        Assert.False(generated.IsDefault);
        await writer.WriteAsync([new WriteElement(a, 5, " world"u8.ToArray()), new WriteElement(generated, 1, new byte[] { 1, 2, 3 })]);
        big.AsSpan(1, 3).Clear();
        new byte[] { 1, 2, 3 }.CopyTo(big, 1);

        var read = await reader.ReadAsync([new ReadElement(a, 0, ReadElement.Whole), new ReadElement(generated, 0, ReadElement.Whole), new ReadElement(a, 6, 3)]);
        Assert.Equal("hello world", Encoding.ASCII.GetString(read[0].Span));
        Assert.True(read[1].Span.SequenceEqual(big));
        Assert.Equal("wor", Encoding.ASCII.GetString(read[2].Span));

        await writer.OverwriteAsync(a, "x"u8.ToArray());
        var sections = new Dictionary<SectionId, long>();
        await foreach (var section in reader.SectionsAsync())
            sections.Add(section.Id, section.Size);
        Assert.Equal(new Dictionary<SectionId, long> { [a] = 1, [generated] = big.Length }, sections);
        var status = await reader.GetStatusAsync();
        Assert.Equal((2, big.Length + 1L), (status.SectionCount, status.UsedBytes));

        await writer.DeleteSectionAsync(generated);
        await writer.SetRetentionAsync(TimeSpan.FromMinutes(1));
        Assert.Equal(AisStatus.NotExist, await StatusOfAsync(() => reader.ReadAsync(generated)));
        Assert.Equal(AisStatus.Access, await StatusOfAsync(() => reader.ReadAsync(a), () => reader.WriteAsync(a, 0, new byte[1])));
        Assert.Equal(AisStatus.BadOperation, await StatusOfAsync(() => writer.SynchronizeAsync()));
        await one.UnlinkAsync(name);
        Assert.Null(await two.TryOpenAsync(name));
        Assert.Equal("x", Encoding.ASCII.GetString((await reader.ReadAsync(a)).Span));
    }

    [Theory(DisplayName = "Ephemeral sections go with their client, and with its host although its handle goes on elsewhere; subscribers are told, also the owner's own")]
    [InlineData(ClientTransport.Akka)]
    [InlineData(ClientTransport.Auto)]
    public async Task Ephemeral(ClientTransport transport)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await using var client = await CheckpointClient.ConnectAsync(Options(transport, [.. cluster.Hosts]));
        await using var handle = await client.OpenOrCreateAsync("safCkpt=services", Attributes);
        await using var changes = await handle.ChangesAsync();
        using var over = new CancellationTokenSource(Patience);
        await using var told = changes.GetAsyncEnumerator(over.Token);
        await handle.CreateEphemeralSectionAsync("moves");

        await using (var brief = await CheckpointClient.ConnectAsync(Options(transport, [.. cluster.Hosts])))
        {
            var its = await brief.OpenAsync(handle.Name);
            await its.CreateEphemeralSectionAsync("ends");
            await its.SetAsync("ends", new byte[] { 1 }); // It stays ephemeral.
        }

        Assert.Equal(SectionChangeKind.OwnerEnded, await EndOfAsync("ends"));
        Assert.NotNull(await handle.TryReadAsync("moves"));

        await cluster.Hosts.Single(host => host.Name == client.HostName).KillAsync();

        Assert.Equal(SectionChangeKind.OwnerEnded, await EndOfAsync("moves"));
        Assert.Null(await handle.TryReadAsync("moves"));
        Assert.True(await handle.TryCreateEphemeralSectionAsync("moves"));

        async Task<SectionChangeKind?> EndOfAsync(SectionId id)
        {
            do
                Assert.True(await told.MoveNextAsync());
            while (told.Current.Section != id || told.Current.Kind is SectionChangeKind.Created or SectionChangeKind.Overwritten);
            return told.Current.Kind;
        }
    }

    [Theory(DisplayName = "The host of a client dies under writes: no acknowledged write is lost, the handle goes on through another host, its reader is told what has changed meanwhile, without a gap")]
    [InlineData(ClientTransport.Akka)]
    [InlineData(ClientTransport.Auto)]
    [InlineData(ClientTransport.Tcp)]
    public async Task Host_dies(ClientTransport transport)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await using var client = await CheckpointClient.ConnectAsync(Options(transport, [.. cluster.Hosts]));
        await using var watcher = await CheckpointClient.ConnectAsync(Options(transport, [.. cluster.Hosts.Where(host => host.Name != client.HostName)]));
        var name = new CheckpointName("safCkpt=failover");
        await using var handle = await client.OpenOrCreateAsync(name, Attributes);
        var section = await handle.CreateSectionAsync(new SectionId("n"), new byte[8]);
        var victim = cluster.Hosts.Single(host => host.Name == client.HostName);
        using var over = new CancellationTokenSource(Patience);
        var missed = MissedAsync(handle, over.Token);
        long acknowledged = 0;
        Task? dying = null;
        while (acknowledged < 200)
        {
            try
            {
                await handle.WriteAsync(section, 0, BitConverter.GetBytes(acknowledged + 1), over.Token);
                acknowledged++;
            }
            catch (CheckpointException fault) when (fault.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable)
            {
                // What is unknown is either the last acknowledged number or the next: nothing older, nothing else.
                var value = await ReadWithPatienceAsync(handle, section, over.Token);
                Assert.InRange(value, acknowledged, acknowledged + 1);
                acknowledged = value;
            }

            if (acknowledged == 60)
                dying ??= victim.KillAsync();
        }

        await dying!;
        Assert.NotEqual(victim.Name, client.HostName);
        Assert.Equal(acknowledged, await ReadWithPatienceAsync(handle, section, over.Token));
        await using var other = await watcher.OpenAsync(name, OpenFlags.Read);
        Assert.Equal(acknowledged, await ReadWithPatienceAsync(other, section, over.Token));
        Assert.Equal((SectionChangeKind.Overwritten, section), await missed);
        Assert.StartsWith($"{victim.Name} at ", await DegradedAsync(client, over.Token), StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The host of a client leaves gracefully under load: no call of the client ends in an error")]
    [InlineData(ClientTransport.Akka)]
    [InlineData(ClientTransport.Auto)]
    public async Task Host_leaves(ClientTransport transport)
    {
        await using var cluster = await TestCluster.StartAsync(3);
        await using var client = await CheckpointClient.ConnectAsync(Options(transport, [.. cluster.Hosts]));
        await using var handle = await client.OpenOrCreateAsync(new CheckpointName("safCkpt=leave"), Attributes);
        var section = await handle.CreateSectionAsync(new SectionId("n"), new byte[8]);
        var leaver = cluster.Hosts.Single(host => host.Name == client.HostName);
        var moved = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        client.ConnectionChanged += (_, changed) =>
        {
            if (changed.Status == ConnectionStatus.Connected)
                moved.TrySetResult();
        };

        Task? leaving = null;
        long written = 0;
        for (var after = 0; after < 50; after += moved.Task.IsCompleted ? 1 : 0)
        {
            await Task.WhenAll(Enumerable.Range(1, 8).Select(i => handle.WriteAsync(section, 0, BitConverter.GetBytes(written + i)).AsTask()));
            written += 8;
            if (written == 80)
                leaving = leaver.StopAsync();
        }

        await leaving!;
        Assert.NotEqual(leaver.Name, client.HostName);
        Assert.Equal(written, BitConverter.ToInt64((await handle.ReadAsync(section)).Span));
    }

    private static CheckpointClientOptions Options(ClientTransport transport, params TestHost[] hosts) =>
        hosts[0].Cluster.ClientOptions with
        {
            Transport = transport,
            ContactPoints = [.. hosts.Select(host => $"127.0.0.1:{host.Address.Port}")],
            CallTimeout = TimeSpan.FromSeconds(30),
        };

    /// <summary>The handle's own changes are told only when it was away.</summary>
    private static async Task<(SectionChangeKind?, SectionId)> MissedAsync(ICheckpoint handle, CancellationToken cancel)
    {
        await using var changes = await handle.ChangesAsync(cancel);
        await foreach (var change in changes.WithCancellation(cancel))
            return (change.Kind, change.Section);
        throw new InvalidOperationException("the changes have ended");
    }

    /// <summary>Why hosts are missing: the others go on before their cluster counts a dead one so.</summary>
    private static async Task<string?> DegradedAsync(CheckpointClient client, CancellationToken cancel)
    {
        while (true)
        {
            var health = await new MissingHostsCheck(client).CheckHealthAsync(new HealthCheckContext(), cancel);
            if (health.Status == HealthStatus.Degraded)
                return health.Description;
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, cancel);
        }
    }

    private static async Task<long> ReadWithPatienceAsync(ICheckpoint handle, SectionId section, CancellationToken cancel)
    {
        while (true)
        {
            try
            {
                return BitConverter.ToInt64((await handle.ReadAsync(section, cancel: cancel)).Span);
            }
            catch (CheckpointException fault) when (fault.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System, cancel);
            }
        }
    }

    private static async Task<AisStatus> StatusOfAsync(Func<ValueTask<ReadOnlyMemory<byte>>> call) =>
        (await Assert.ThrowsAsync<CheckpointException>(() => call().AsTask())).Status;

    private static async Task<AisStatus> StatusOfAsync(Func<ValueTask> call) =>
        (await Assert.ThrowsAsync<CheckpointException>(() => call().AsTask())).Status;

    private static async Task<AisStatus> StatusOfAsync(Func<ValueTask<ReadOnlyMemory<byte>>> allowed, Func<ValueTask> call)
    {
        await allowed();
        return await StatusOfAsync(call);
    }
}
