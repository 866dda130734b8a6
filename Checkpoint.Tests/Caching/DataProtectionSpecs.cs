using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Caching;

[Trait("Category", "Long")]
public sealed class DataProtectionSpecs
{
    [Fact(DisplayName = "After all hosts restart, running servers store their keys again, and they and new servers accept each other's cookies, whichever comes first")]
    public async Task Keys_after_a_restart()
    {
        await using var cluster = HostCluster.Of(1);
        var host = (await cluster.StartAllAsync())[0];
        var (socket, link) = (cluster.SocketPath(0), Path.Combine(cluster.Directory, "link.sock"));
        File.CreateSymbolicLink(link, socket);
        await using var running = await Server.StartAsync(link);
        var before = running.Cookies.Protect("before");

        File.Delete(link); // The running server finds the host only after the new one has made a key.
        host.Kill();
        await host.ExitCodeAsync();
        await cluster.Start(0).ReadyAsync();
        await using var early = await Server.StartAsync(socket);
        var ofEarly = early.Cookies.Protect("early");
        File.CreateSymbolicLink(link, socket);

        await using var keys = await early.Client.OpenAsync("safCkpt=data-protection-keys");
        await Eventually.TrueAsync("the idle server has stored its key again", async () => (await keys.GetStatusAsync()).SectionCount == 2);
        await using var late = await Server.StartAsync(socket);
        string[] cookies = [before, ofEarly, running.Cookies.Protect("running"), late.Cookies.Protect("late")];
        Assert.All([running, early, late], server => Assert.Equal(["before", "early", "running", "late"], cookies.Select(server.Cookies.Unprotect)));

        // Without a host an unknown key is refused from memory, with no failed call behind it.
        var foreign = new EphemeralDataProtectionProvider().CreateProtector("cookies").Protect("foreign");
        cluster.Started[^1].Kill();
        await Eventually.TrueAsync("the server has lost its host", () => Task.FromResult(late.Client.Status != ConnectionStatus.Connected));
        Assert.Null(Assert.Throws<System.Security.Cryptography.CryptographicException>(() => late.Cookies.Unprotect(foreign)).InnerException);
    }

    private sealed class Server(CheckpointClient client, ServiceProvider services) : IAsyncDisposable
    {
        public CheckpointClient Client => client;

        public IDataProtector Cookies { get; } = services.GetDataProtector("cookies");

        public static async Task<Server> StartAsync(string socket)
        {
            var client = await CheckpointClient.ConnectAsync(new() { Transport = ClientTransport.Socket, SocketPath = socket });
            var services = new ServiceCollection().AddLogging().AddSingleton<ICheckpointClient>(client);
            services.AddDataProtection().SetApplicationName("shop").PersistKeysToCheckpoint();
            var provider = services.BuildServiceProvider();

            // For two minutes after its start, ASP.NET Core itself reloads the key ring when it meets an unknown key. These servers are older.
            var ring = provider.GetRequiredService<IKeyRingProvider>();
            ring.GetType().GetProperty("AutoRefreshWindowEnd", System.Reflection.BindingFlags.Instance | System.Reflection.BindingFlags.NonPublic)
                ?.SetValue(ring, DateTime.MinValue);
            return new Server(client, provider);
        }

        public async ValueTask DisposeAsync()
        {
            await services.DisposeAsync();
            await client.DisposeAsync();
        }
    }
}
