using Akka.Actor;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Gateway;

namespace Checkpoint.Tests.Cluster;

/// <summary>Sockets of <see cref="TestHost"/>s, each under a name, and their TCP endpoints.</summary>
internal sealed class TestGateways : IDisposable
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("ckpt");
    private readonly List<GatewayServer> _gateways = [];

    /// <param name="answersDirectly">Whether what the host alone decides is answered where it arrives; else Sessions answer everything.</param>
    public void Start(string name, TestHost host, bool answersDirectly = true, GatewayEndpoint? endpoint = null) => _gateways.Add(GatewayServer.Start(
        Options(name),
        SessionOptions.Defaults,
        host.Node.Services.Sessions,
        answersDirectly ? host.Node.Services.Machine : null,
        TimeProvider.System,
        host.System,
        endpoint: endpoint?.Sockets));

    /// <summary>To be done before the host starts, which tells its clients.</summary>
    public Task<GatewayEndpoint> OpenEndpointAsync(string name, ActorSystem system) => GatewayEndpoint.OpenAsync(system, Options(name));

    public int ClientCount => _gateways.Sum(gateway => gateway.ClientCount);

    private GatewayOptions Options(string name) =>
        new() { SocketPath = PathOf(name), ClientsMax = 8, HandshakeTimeout = TimeSpan.FromSeconds(10), Endpoint = "0" };

    public string PathOf(string name) => Path.Combine(_directory.FullName, $"{name}.sock");

    public void Dispose()
    {
        _gateways.ForEach(gateway => gateway.Dispose());
        _directory.Delete(recursive: true);
    }
}
