using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using Checkpoint.Client;
using Checkpoint.Host.Lifecycle;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Transport.Tls;
using CliExitCode = Checkpoint.Cli.ExitCode;

namespace Checkpoint.Tests.Processes;

/// <summary>Hosts that speak mutual TLS with each other, set up as <c>hocon/node-production.conf</c> says.</summary>
[Trait("Category", "Long")]
public sealed class MutualTlsSpecs
{
    private const string Name = "safCkpt=secret";

    [Fact(DisplayName = "Hosts with certificates of one authority form a cluster and serve; one with a certificate of another authority does not get in")]
    public async Task Cluster_of_one_authority()
    {
        await using var cluster = HostCluster.Of(3);
        using var authority = new TestAuthority(cluster.Directory, "authority");
        using var stranger = new TestAuthority(cluster.Directory, "stranger");
        cluster.UseTls(authority.PemFile);
        var ports = HostCluster.FreePorts(2);
        var hosts = new[] { 0, 1 }.Select(index => cluster.Start(index, Certificate(authority.Issue($"node{index + 1}")), $"checkpoint.gateway.endpoint={ports[index]}")).ToList();
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));

        Assert.Equal(CliExitCode.Ok, (await RunAsync(cluster, 0, "put", Name, "s", "--text", "kept")).ExitCode);
        Assert.Equal("kept", (await RunAsync(cluster, 1, "get", Name, "s")).Out);
        Assert.Equal(CliExitCode.Ok, (await RunAsync(cluster, 1, "put", Name, "s", "--text", "kept by both")).ExitCode);
        Assert.Equal("kept by both", (await RunAsync(cluster, 0, "get", Name, "s")).Out);

        Assert.Equal("kept by both", await ReadOverTcpAsync(hosts[1], authority));
        string[] proof = ["--certificate", authority.Issue("admin"), "--secret-file", TestSecret.File];
        var elsewhere = await CliRun.OfAsync(["get", Name, "s", "--host", $"127.0.0.1:{ports[1]}", "--timeout", "60s", .. proof]);
        Assert.Equal(("kept by both", ""), (elsewhere.Out, elsewhere.Error));

        // Else it would refuse its own certificate.
        var third = cluster.Start(2, Certificate(stranger.Issue("node3")), $"checkpoint.tls.authority={await BothAsync(cluster, authority, stranger)}", "checkpoint.startup-timeout=15s");
        await hosts[0].LineAsync("refusal", line => line.Contains("a connection from 127.0.0.1 was refused", StringComparison.Ordinal) && line.Contains("PartialChain", StringComparison.Ordinal));
        Assert.Equal(ExitCode.BadConfiguration, await third.ExitCodeAsync());
        Assert.Equal(["node1", "node2"], await MembersAsync(cluster));
        Assert.Equal("kept by both", (await RunAsync(cluster, 1, "get", Name, "s")).Out);

        var again = cluster.Start(2, Certificate(authority.Issue("node3")));
        await again.ReadyAsync();
        Assert.Equal(["node1", "node2", "node3"], await MembersAsync(cluster));
        Assert.Equal("kept by both", (await RunAsync(cluster, 2, "get", Name, "s")).Out);
        await RenewAsync(hosts[0], authority);
        Assert.Equal("kept by both", (await RunAsync(cluster, 0, "get", Name, "s")).Out);
    }

    /// <summary>As a .NET program on another machine does.</summary>
    private static async Task<string> ReadOverTcpAsync(HostUnderTest host, TestAuthority authority)
    {
        await using var client = await CheckpointClient.ConnectAsync(new CheckpointClientOptions
        {
            Transport = ClientTransport.Tcp,
            ContactPoints = [host.Address],
            Tls = new TlsOptions { Certificate = authority.Issue("client"), Authority = authority.PemFile },
        });
        await using var handle = await client.OpenAsync(new CheckpointName(Name));
        return Encoding.UTF8.GetString((await handle.ReadAsync(new SectionId("s"))).Span);
    }

    /// <summary>What SIGHUP does with a file that is none, and with a new certificate.</summary>
    private static async Task RenewAsync(HostUnderTest host, TestAuthority authority)
    {
        var file = authority.Issue("node1");
        await File.WriteAllTextAsync(file, "no certificate");
        host.Hup();
        await host.LineAsync("the fault", line => line.Contains($"SIGHUP changes nothing, 1 error(s) in the configuration: checkpoint.tls.certificate = {file}, cannot be used", StringComparison.Ordinal));
        authority.Issue("node1");
        host.Hup();
        await host.LineAsync("the renewal", line => line.Contains("SIGHUP: certificates were read again, for new connections", StringComparison.Ordinal));
        using var renewed = X509CertificateLoader.LoadPkcs12FromFile(file, null);
        Assert.Equal(renewed.SerialNumber, await ShownAsync(host));
    }

    /// <returns>The serial number of the certificate that a new connection is shown.</returns>
    private static async Task<string> ShownAsync(HostUnderTest host)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPEndPoint.Parse(host.Address));
        var shown = "";
        await using var tls = new SslStream(client.GetStream(), leaveInnerStreamOpen: false, (_, certificate, _, _) =>
        {
            shown = certificate!.GetSerialNumberString();
            return false; // It is only looked at.
        });
        await Assert.ThrowsAsync<AuthenticationException>(() => tls.AuthenticateAsClientAsync("127.0.0.1"));
        return shown;
    }

    private static async Task<string> BothAsync(HostCluster cluster, TestAuthority one, TestAuthority other)
    {
        var file = Path.Combine(cluster.Directory, "both.pem");
        await File.WriteAllTextAsync(file, await File.ReadAllTextAsync(one.PemFile) + "\n" + await File.ReadAllTextAsync(other.PemFile));
        return file;
    }

    private static string Certificate(string file) => $"checkpoint.tls.certificate={file}";

    private static async Task<IReadOnlyList<string>> MembersAsync(HostCluster cluster)
    {
        var status = await RunAsync(cluster, 0, "status", "--json");
        Assert.Equal(CliExitCode.Ok, status.ExitCode);
        using var json = JsonDocument.Parse(status.Out);
        return [.. json.RootElement.GetProperty("nodes").EnumerateArray().Select(node => node.GetProperty("node").GetString()!).Order()];
    }

    private static Task<CliRun> RunAsync(HostCluster cluster, int index, params string[] arguments) =>
        CliRun.OfAsync([.. arguments, "--timeout", "60s", "--socket", cluster.SocketPath(index)]);
}
