using System.Net;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Transport;

namespace Checkpoint.Tests.Operations;

/// <summary>Hosts whose names have two addresses, of which the first drops all packets.</summary>
[Trait("Category", "Long")]
public sealed class SeveralAddressesSpecs : IAsyncLifetime
{
    private const string Dropping = "127.0.0.2";
    private const string Working = "127.0.0.3";

    private static readonly string[] Names = ["ckpt-a.example", "ckpt-b.example"];

    private readonly HostCluster _cluster = HostCluster.Of(2);
    private readonly int[] _linkPorts = HostCluster.FreePorts(2);
    private readonly List<DroppingPort> _dropping = [];

    public Task InitializeAsync()
    {
        int[] ports = [PortOf(0), PortOf(1), .. _linkPorts];
        _dropping.AddRange(ports.Select(port => new DroppingPort(IPAddress.Parse(Dropping), port)));
        return Task.CompletedTask;
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _dropping.ForEach(port => port.Dispose());
    }

    [NeedsFact(NeedsFactAttribute.Root, DisplayName = "Hosts reach each other at the second address of their names")]
    public async Task Hosts()
    {
        await StartAsync(0);
        await StartAsync(1);

        await _cluster.SaveAsync(1, "replicated");

        await _cluster.AssertSavedAsync(0, "replicated");
    }

    [NeedsFact(NeedsFactAttribute.Root, DisplayName = "A relay and the command line reach a host at the second address of its name")]
    public async Task Clients()
    {
        await StartAsync(0);
        var launcher = LauncherFor("client");
        _cluster.Launcher = launcher;

        var relay = _cluster.StartRelay($"checkpoint.relay.hosts=[\"{AddressOf(0)}\"]");
        await using var status = CliProcess.StartIn(
            $"exec {string.Join(' ', launcher.Select(word => $"'{word}'"))} \"$@\"",
            "status", "--host", AddressOf(0), "--secret-file", TestSecret.File, "--timeout", "20s");

        var (exitCode, _, error) = await status.EndAsync();
        Assert.True(exitCode == 0, $"{error}\n{relay.Tail()}");
        await relay.ReadyAsync();
    }

    private int PortOf(int index) => HostNames.ParseEndpoint(_cluster.AddressOf(index))!.Value.Port;

    private string AddressOf(int index) => $"{Names[index]}:{PortOf(index)}";

    private async Task StartAsync(int index)
    {
        _cluster.Launcher = LauncherFor(Names[index]);
        await _cluster.RunAsync(
            index,
            "checkpoint.insecure-network=on",
            "checkpoint.gateway.endpoint=0",
            $"checkpoint.link.port={_linkPorts[index]}",
            $"akka.remote.checkpoint-tcp.hostname={Names[index]}",
            $"akka.cluster.seed-nodes=[\"akka.tcp://checkpoint@{AddressOf(0)}\"]");
    }

    /// <summary>A host listens at the first address of its own name, so there that name has only the working one.</summary>
    private string[] LauncherFor(string own)
    {
        var hosts = Path.Combine(_cluster.Directory, $"{own}.hosts");
        File.WriteAllText(hosts, $"{Dropping} {string.Join(' ', Names.Except([own]))}\n{Working} {string.Join(' ', Names)}\n");
        return ["unshare", "--mount", "sh", "-c", $"mount --bind {hosts} /etc/hosts && RESOLV_MULTI=on exec \"$@\"", "sh"];
    }
}
