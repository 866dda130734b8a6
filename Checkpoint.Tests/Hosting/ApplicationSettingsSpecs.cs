using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using Checkpoint.Hosting;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Hosting;

[Trait("Category", "Long")]
public sealed class ApplicationSettingsSpecs
{
    [Fact(DisplayName = "A host, a client, a cache, a key ring and an Akka node leave the settings of their process as they were")]
    public async Task Process_settings()
    {
        await using var cluster = HostCluster.Of(1);
        using var application = new ChildApplication(
        [
            $"Checkpoint:ContactPoints={cluster.AddressOf(0)}", $"Checkpoint:SecretFile={TestSecret.File}",
            $"CheckpointHost:DataDirectory={cluster.DataDirectory(0)}", $"CheckpointHost:Hocon={string.Join('\n', cluster.LinesOf(0))}",
        ]);
        await application.RunAsync("cache");
        await application.RunAsync("lead");
        await application.RunAsync("acquire");

        Assert.Equal("", await application.RunAsync("changed-settings"));
    }

    [Fact(DisplayName = "A host with Port = 0 has its port from the start, long before it listens")]
    public async Task Own_port()
    {
        await using var host = CheckpointHost.Begin(new() { IsTemporary = true, Hocon = TestTimes.Hocon }, log: null);
        using var other = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

        // Linux applies this rule when it chooses a port. Socket.Bind would set SO_REUSEADDR first.
        var address = IPEndPoint.Parse(host.Address).Serialize();
        Assert.Equal(-1, bind(other.Handle, address.Buffer.ToArray(), address.Size));
        await host.UntilReadyAsync(CancellationToken.None);
    }

    [DllImport("libc")]
    private static extern int bind(nint socket, byte[] address, int length);
}
