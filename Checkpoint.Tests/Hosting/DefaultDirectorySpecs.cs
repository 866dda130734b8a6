using System.Net;
using System.Net.Sockets;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Hosting;

/// <summary>Where an embedded host keeps its content if the application says nothing.</summary>
[Trait("Category", "Long")]
public sealed class DefaultDirectorySpecs : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("s").FullName;

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Fact(DisplayName = "An application serves its content again after kill -9, and a second instance does not get its directory")]
    public async Task Killed()
    {
        string socket, address;
        using (var first = Start("first"))
        {
            await first.LineAsync("application started");
            var ready = File.ReadAllText(Assert.Single(Directory.GetFiles(_home, "ready", SearchOption.AllDirectories))).Split(' ', '=');
            (socket, address) = (ready[Array.IndexOf(ready, "socket") + 1], ready[Array.IndexOf(ready, "address") + 1]);
            await WriteAsync(socket);

            using var second = Start("second");
            var refusal = await second.LineAsync("Unhandled exception");
            Assert.Contains("Another instance of this application runs", refusal, StringComparison.Ordinal);
        }

        // The old port has a silent owner, so no probe can prove that the last run has ended. A new container has a new name too.
        using var squatter = new TcpListener(IPEndPoint.Parse(address));
        squatter.Start();
        using var again = Start("renamed");
        await again.LineAsync("application started");
        await using var client = await CheckpointClient.ConnectAsync(OptionsOf(socket));
        await using var kept = await client.OpenAsync("safCkpt=kept");
        Assert.Equal([7], (await kept.ReadAsync("section")).ToArray());
    }

    [Fact(DisplayName = "A host that is started without options has no store, and leaves no directory")]
    public async Task Temporary()
    {
        var host = await CheckpointHost.StartAsync();
        var directory = Path.GetDirectoryName(host.SocketPath)!;
        var hasStore = Directory.Exists(Path.Combine(directory, "store"));

        await host.DisposeAsync();

        Assert.Equal((false, false), (hasStore, Directory.Exists(directory)));
    }

    private static CheckpointClientOptions OptionsOf(string socket) =>
        new() { Transport = ClientTransport.Socket, SocketPath = socket, SilenceMax = TestTimes.Default };

    private static async Task WriteAsync(string socket)
    {
        await using var client = await CheckpointClient.ConnectAsync(OptionsOf(socket));
        await using var kept = await client.OpenOrCreateAsync("safCkpt=kept");
        await kept.SetAsync("section", new byte[] { 7 });
    }

    private ChildApplication Start(string node) => new(
        ["OnlyHost=true", $"CheckpointHost:Hocon=checkpoint.node-name={node}\n{TestTimes.Hocon}"], ("XDG_STATE_HOME", _home));
}
