using System.Net;
using System.Net.Sockets;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Actors.Replication;

public sealed class KernelProbeTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    [Fact(DisplayName = "A host of this machine whose port nobody listens on is known dead; one that listens is not, even if it accepts nothing")]
    public async Task Refused_is_dead()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(1);
        var host = new HostId(listener.LocalEndpoint.ToString()!, 1);
        Assert.Equal(KernelProbe.Outcome.Listens, await KernelProbe.AskAsync(host, Timeout, TimeProvider.System));

        listener.Stop();
        Assert.Equal(KernelProbe.Outcome.KnownDead, await KernelProbe.AskAsync(host, Timeout, TimeProvider.System));
        Assert.Equal(KernelProbe.Outcome.KnownDead, await KernelProbe.AskAsync(new HostId(host.Address.Replace("127.0.0.1", "localhost"), 1), Timeout, TimeProvider.System));
    }

    [Fact(DisplayName = "A refusal at an address that is not known to be this machine's proves nothing")]
    public async Task Refused_elsewhere()
    {
        var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start(1);
        var byName = new HostId($"LOCALHOST:{((IPEndPoint)listener.LocalEndpoint).Port}", 1); // Left to the resolver, as any other name.
        listener.Stop();

        Assert.Equal(KernelProbe.Outcome.Refuses, await KernelProbe.AskAsync(byName, Timeout, TimeProvider.System));
    }

    [Theory(DisplayName = "A host on a machine that is not there, or one without an address, is not known to live or to be dead")]
    [InlineData("192.0.2.1:4711")]
    [InlineData("ckpt-a.example:4711")]
    [InlineData("nowhere")]
    public async Task Elsewhere_is_unknown(string address) =>
        Assert.Contains(
            await KernelProbe.AskAsync(new HostId(address, 1), TimeSpan.FromMilliseconds(200), TimeProvider.System),
            new[] { KernelProbe.Outcome.Unknown, KernelProbe.Outcome.Refuses }); // A filter on the way may refuse.
}
