using System.Net;
using System.Text;
using Checkpoint.Cli;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Secrets;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Tests.Inputs;

/// <summary>Real hosts that are reached by other addresses than their own.</summary>
[Trait("Category", "Long")]
public sealed class AddressSpecs : IDisposable
{
    private const string Name = "safCkpt=reached";
    private const string Content = "content that is not for the forwarder";

    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "A client and the command line reach a host by an alias, through a forwarded port, and at its remoting port")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Release")]
    public async Task Alias_and_forward(bool hasSecret)
    {
        await using var cluster = HostCluster.Of(1);
        var secret = hasSecret ? TestSecret.File : "";
        var host = cluster.Start(0, $"checkpoint.secret-file={secret}", $"checkpoint.insecure-network={(hasSecret ? "off" : "on")}", "checkpoint.gateway.endpoint=0");
        await host.ReadyAsync();
        using var forward = new ForwardedPort(host.Address);

        foreach (var contact in new[] { host.Address.Replace("127.0.0.1", "localhost", StringComparison.Ordinal), forward.Address })
        {
            foreach (var transport in new[] { ClientTransport.Akka, ClientTransport.Tcp })
                await WriteAsync(new() { Transport = transport, ContactPoints = [contact], SecretFile = secret });
            Assert.Equal((Content, ""), await GetAsync(contact, "--secret-file", secret));
        }

        Assert.Equal(!hasSecret, forward.Seen.AsSpan().IndexOf(Encoding.UTF8.GetBytes(Content)) >= 0);
        Assert.DoesNotContain(host.Log, line => line.Contains(" ERROR ", StringComparison.Ordinal) && !line.Contains("AssociationError", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "The remoting port of a host inside an application serves the command line too")]
    public async Task Embedded()
    {
        var port = HostCluster.FreePorts(1)[0];
        await using var host = await CheckpointHost.StartAsync(new CheckpointHostOptions { Port = port, DataDirectory = _files.Folder });
        await WriteAsync(new() { ContactPoints = [$"localhost:{port}"], SecretFile = _files.PathOf("secret") });

        Assert.Equal((Content, ""), await GetAsync($"localhost:{port}", "--secret-file", _files.PathOf("secret")));
    }

    [Fact(DisplayName = "With TLS a forwarded port needs the name in the host's certificate, and no other name will do")]
    public async Task Forward_with_tls()
    {
        await using var cluster = HostCluster.Of(1);
        var root = Issued.Root();
        var (authority, client) = (_files.Write("authority.pem", root.Pem), Bundle("client.pem", root.For("client")));
        cluster.UseTls(authority);
        var host = cluster.Start(0, $"checkpoint.tls.certificate={Bundle("host.pem", root.For("pod.example"))}", "checkpoint.tls.check-host-name=off", "checkpoint.secret-file=");
        await host.ReadyAsync();
        using var forward = new ForwardedPort(host.Address);
        var tls = new TlsOptions { Certificate = client, Authority = authority };
        var options = new CheckpointClientOptions
        {
            Transport = ClientTransport.Akka,
            ContactPoints = [forward.Address],
            SecretFile = "",
            Tls = tls,
        };

        await WriteAsync(options with { Tls = tls with { ServerName = "pod.example" } });

        Assert.Equal((Content, ""), await GetAsync(forward.Address, "--certificate", client, "--server-name", "pod.example"));
        Assert.Contains("is not for localhost", (await GetAsync(forward.Address, "--certificate", client, "--server-name", "other.example")).Error, StringComparison.Ordinal);
        await AssertDeniedAsync(options, "is not for localhost");
        await AssertDeniedAsync(options with { Tls = tls with { ChecksHostName = false, Certificate = Bundle("stranger.pem", Issued.Root().For()) } }, "a valid certificate");
    }

    [Fact(DisplayName = "A wrong secret is named as the cause, to an application and to a host, also through a forwarded port")]
    public async Task Wrong_secret()
    {
        await using var cluster = HostCluster.Of(3);
        var host = cluster.Start(0);
        await host.ReadyAsync();
        using var forward = new ForwardedPort(host.Address);
        SecretFile.ReadOrMake(_files.PathOf("other"));

        foreach (var contact in new[] { host.Address, forward.Address })
            await AssertDeniedAsync(new() { ContactPoints = [contact, cluster.AddressOf(2)], SecretFile = _files.PathOf("other") }, "the other side has another secret");
        var stranger = cluster.Start(1, $"checkpoint.secret-file={_files.PathOf("other")}", "checkpoint.startup-timeout=1h");

        Assert.Equal(Checkpoint.Host.Lifecycle.ExitCode.BadConfiguration, await stranger.ExitCodeAsync());
        Assert.Contains("another secret", stranger.Tail(), StringComparison.Ordinal);
        await host.LineAsync("the cause", line => line.Contains("was refused: the other side has another secret", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A host with Debian's line for its name in /etc/hosts can be reached from outside")]
    public async Task Debian_line()
    {
        await using var cluster = HostCluster.Of(1);
        var (root, port) = (Issued.Root(), IPEndPoint.Parse(cluster.AddressOf(0)).Port);
        cluster.UseTls(_files.Write("authority.pem", root.Pem));
        cluster.Launcher = WithHosts("127.0.1.1 a.example");
        var host = cluster.Start(0, [$"checkpoint.tls.certificate={Bundle("host.pem", root.For("a.example"))}", .. Named("akka.ssl.tcp", "a.example", $"a.example:{port}")]);

        Assert.Equal($"a.example:{port}", (await host.ReadyAsync())["address"]);
        Assert.Contains(System.Net.NetworkInformation.IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners(), new IPEndPoint(IPAddress.Any, port).Equals);
        Assert.Contains(host.Log, line => line.Contains("is 127.0.1.1 on this machine (see /etc/hosts)", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "Hosts and a client follow a host whose name has moved to another address")]
    [Trait("Category", "Release")]
    public async Task Moved_name()
    {
        await using var cluster = HostCluster.Of(2);
        string[] seeds = [$"a.example:{IPEndPoint.Parse(cluster.AddressOf(0)).Port}", $"b.example:{IPEndPoint.Parse(cluster.AddressOf(1)).Port}"];
        cluster.Launcher = WithHosts("127.0.0.2 a.example\n127.0.0.3 b.example");
        cluster.Settings.Add("checkpoint.insecure-network=on");
        HostUnderTest[] hosts = [cluster.Start(0, Named("akka.tcp", "a.example", seeds)), cluster.Start(1, Named("akka.tcp", "b.example", seeds))];
        await Task.WhenAll(hosts.Select(host => host.ReadyAsync()));
        Assert.Equal(ExitCode.Ok, (await CliRun.OfAsync("put", ChildProgram.Name, ChildProgram.Section, "--text", Content, "--socket", cluster.SocketPath(0))).ExitCode);
        using var application = new ChildApplication(cluster.Launcher, ["Checkpoint:Transport=Akka", $"Checkpoint:SecretFile={TestSecret.File}", $"Checkpoint:ContactPoints:0={seeds[1]}"]);
        Assert.Equal(Content, await application.RunAsync("text"));

        hosts[1].Term();
        await hosts[1].ExitCodeAsync();
        WithHosts("127.0.0.2 a.example\n127.0.0.9 b.example");
        await cluster.Start(1, Named("akka.tcp", "b.example", seeds)).ReadyAsync();
        hosts[0].Term();
        await hosts[0].ExitCodeAsync();

        Assert.Equal(Content, await application.RunAsync("text"));
    }

    private static string[] Named(string scheme, string name, params string[] seeds) =>
        [$"akka.remote.checkpoint-tcp.hostname={name}", $"akka.cluster.seed-nodes=[{string.Join(',', seeds.Select(seed => $"\"{scheme}://checkpoint@{seed}\""))}]"];

    private static async Task WriteAsync(CheckpointClientOptions options)
    {
        await using var client = await CheckpointClient.ConnectAsync(options);
        await using var checkpoint = await client.OpenOrCreateAsync(Name);
        await checkpoint.SetAsync("s", Encoding.UTF8.GetBytes(Content));
    }

    private static async Task<(string Out, string Error)> GetAsync(string host, params string[] proof)
    {
        var run = await CliRun.OfAsync(["get", Name, "s", "--host", host, "--timeout", "60s", .. proof]);
        return (run.Out, run.Error);
    }

    /// <summary>ACCESS, where a client that waited for its time-out would say TRY_AGAIN.</summary>
    private static async Task AssertDeniedAsync(CheckpointClientOptions options, string cause)
    {
        var denial = await Assert.ThrowsAsync<CheckpointException>(async () => await CheckpointClient.ConnectAsync(options));
        Assert.Equal(AisStatus.Access, denial.Status);
        Assert.Contains(cause, denial.Reason, StringComparison.Ordinal);
    }

    private string Bundle(string file, Issued issued) => _files.Write(file, issued.Pem + issued.KeyPem);

    /// <summary>A launcher whose programs see these lines as /etc/hosts, in a mount namespace of their own.</summary>
    private string[] WithHosts(string lines) =>
        ["unshare", "--map-root-user", "--mount", "sh", "-c", $"mount --bind '{_files.Write("hosts", $"127.0.0.1 localhost\n{lines}\n")}' /etc/hosts && exec \"$@\"", "sh"];
}
