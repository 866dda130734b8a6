using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Client.Names;

[Trait("Category", "Long")]
public sealed class NameFollowingSpecs
{
    private const string Name = "baskets";
    private const int Sections = 20_000;

    [Fact(DisplayName = "unlink and import, and import --replace, work under steady writes, and no program sees a part or the old content")]
    public async Task Import()
    {
        await using var cluster = HostCluster.Of(2);
        await cluster.StartAllAsync();
        var file = Path.Combine(cluster.Directory, "export");
        await using CheckpointClient near = await ConnectAsync(cluster, 0), far = await ConnectAsync(cluster, 1);
        await using OwnCheckpoint one = new(near, Name, null), other = new(far, Name, null), reader = new(far, Name, null);
        var content = new CheckpointTransaction().Set("version", new byte[1]).Set("writer", default);
        foreach (var number in Enumerable.Range(2, Sections - 2))
            content.Set($"section-{number}", new byte[100]);
        await one.CommitAsync(content);
        await RunAsync("export", file, Name);
        using var stop = new CancellationTokenSource();
        var writers = Task.WhenAll(WriteAsync(one), WriteAsync(other));

        await SpoilAsync();
        await RunAsync("unlink", Name);
        await RunAsync("import", file);
        Assert.Equal(1, (await reader.ReadAsync("version")).Length);

        await SpoilAsync();
        await RunAsync("import", file, "--replace");
        Assert.Equal(1, (await reader.ReadAsync("version")).Length);
        await stop.CancelAsync();
        await writers;

        // A host would show the old section again for a handle that keeps the checkpoint, and each host has to refuse writes.
        await using var plain = await far.OpenAsync(Name);
        await using ICheckpoint ofNear = await near.OpenAsItIsAsync(Name), ofFar = await far.OpenAsItIsAsync(Name);
        await RunAsync("unlink", Name);
        await plain.ReadAsync("version");
        await AssertRefusedAsync(ofFar.ReadAsync("version").AsTask());
        await AssertRefusedAsync(ofNear.SetAsync("writer", default).AsTask());
        await AssertRefusedAsync(ofFar.SetAsync("writer", default).AsTask());

        async Task WriteAsync(ICheckpoint own)
        {
            while (!stop.IsCancellationRequested)
            {
                await own.SetAsync("writer", new byte[8]);
                Assert.Equal(Sections, (await own.GetStatusAsync()).SectionCount);
            }
        }

        async Task SpoilAsync()
        {
            await reader.SetAsync("version", new byte[2]);
            Assert.Equal(2, (await reader.ReadAsync("version")).Length); // This puts it into the shared-memory cache.
        }

        async Task RunAsync(params string[] arguments)
        {
            var run = await CliRun.OfAsync([.. arguments, "--socket", cluster.SocketPath(0)]);
            Assert.True(run.ExitCode == 0, run.Error);
        }

        static async Task AssertRefusedAsync(Task call) =>
            Assert.Equal(AisStatus.BadHandle, (await Assert.ThrowsAsync<CheckpointException>(() => call)).Status);
    }

    [Fact(DisplayName = "A section that a program sets after its host's restart is still ephemeral")]
    public async Task Ephemeral()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=fsync");
        var host = (await cluster.StartAllAsync())[0];
        await using var program = await ConnectAsync(cluster, 0);
        var services = await program.OpenOrCreateAsync("services");
        await services.CreateEphemeralSectionAsync("me");
        host.Kill();
        await host.ExitCodeAsync();
        await cluster.Start(0).ReadyAsync();
        await using var observer = await ConnectAsync(cluster, 0);
        await using var listed = await observer.OpenAsync("services");
        await Eventually.TrueAsync("it has ended with its session", async () => await listed.TryReadAsync("me") is null);

        await services.SetAsync("me", new byte[1]);
        Assert.NotNull(await listed.TryReadAsync("me"));
        await program.DisposeAsync();

        await Eventually.TrueAsync("the dead program is not listed", async () => await listed.TryReadAsync("me") is null);
    }

    private static ValueTask<CheckpointClient> ConnectAsync(HostCluster cluster, int host) =>
        CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = cluster.SocketPath(host) });
}
