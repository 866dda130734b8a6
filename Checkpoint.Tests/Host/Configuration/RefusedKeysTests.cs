using Checkpoint.Actors.Configuration;
using Checkpoint.Cli;
using Checkpoint.Host.Configuration;
using Checkpoint.Host.Mirror;
using Checkpoint.Host.Relay;
using Checkpoint.Hosting;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Native;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Host.Configuration;

/// <summary>A setting that would have no effect is refused, in whichever way it arrives.</summary>
public sealed class RefusedKeysTests : IDisposable
{
    private const string Tcp = "akka.remote.dot-netty.tcp";
    private const string Advice = "is not supported: use akka.remote.checkpoint-tcp for a host's addresses, and checkpoint.tls for TLS";
    private const string Refusal = $"{Tcp}.enable-ssl {Advice}";

    private static readonly string[] Roles = ["host", "relay", "mirror"];

    private readonly Scratch _files = new();

    public void Dispose() => _files.Dispose();

    [Theory(DisplayName = "A host, a relay and a mirror refuse each key of DotNetty, and do not show its value")]
    [InlineData("enable-ssl", "on")]
    [InlineData("enable-ssl", "off")]
    [InlineData("ssl.certificate.path", "a.p12")]
    [InlineData("ssl.certificate.password", "hunter")]
    [InlineData("ssl.certificate.use-thumbprint-over-file", "on")]
    [InlineData("ssl.validate-certificate-hostname", "on")]
    [InlineData("ssl.suppress-validation", "off")]
    [InlineData("ssl.require-mutual-authentication", "on")]
    [InlineData("hostname", "127.0.0.1")]
    [InlineData("bind-hostname", "")]
    [InlineData("applied-adapters", "[]")]
    [InlineData("no-such-key", "1")]
    public void Keys(string key, string value) =>
        Assert.All(Roles, role => Assert.Equal([$"{Tcp}.{key} {Advice}"], FaultsOf(role, "", $"{Tcp}.{key}={value}")));

    [Theory(DisplayName = "They refuse it in each form of a file, and of --set")]
    [InlineData($"{Tcp}.enable-ssl = on")]
    [InlineData($"{Tcp}.enable-ssl = on", "akka.remote.checkpoint-tcp.handshake-timeout=1s")]
    [InlineData("akka { remote { dot-netty { tcp { enable-ssl = on } } } }")]
    [InlineData("include \"more.conf\"")]
    [InlineData("akka.remote { include \"more.json\" }")]
    [InlineData("mine { enable-ssl = on }\nakka.remote.dot-netty.tcp = ${mine}")]
    [InlineData("", "akka.remote={ dot-netty.tcp.enable-ssl = on }")]
    public void Forms(string more, params string[] settings)
    {
        _files.Write("more.conf", $"{Tcp}.enable-ssl = on");
        _files.Write("more.json", """{ "dot-netty": { "tcp": { "enable-ssl": true } } }""");

        Assert.All(Roles, role => Assert.Equal([Refusal], FaultsOf(role, more, settings)));
    }

    [Fact(DisplayName = "They refuse it under a quoted name")]
    public void Quoted() =>
        Assert.All(Roles, role => Assert.Contains(Refusal, FaultsOf(role, "akka.\"remote.dot-netty.tcp.enable-ssl\" = on")));

    [Fact(DisplayName = "An embedded host refuses it in the option Hocon")]
    public async Task Embedded()
    {
        var options = new CheckpointHostOptions { Hocon = $"{Tcp}.enable-ssl = on", DataDirectory = _files.Folder };

        var refusal = await Assert.ThrowsAsync<CheckpointHostException>(() => CheckpointHost.StartAsync(options));

        Assert.Contains(Refusal, refusal.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A start ends with 2 for a value from the environment, and config check refuses the file")]
    [InlineData("host")]
    [InlineData("relay")]
    [InlineData("mirror")]
    [Trait("Category", "Long")]
    public async Task Programs(string role)
    {
        var program = HostUnderTest.Program(_files.PathOf("checkpointd"));
        string[] arguments = ["--config", FileOf(role, $"{Tcp}.enable-ssl = ${{?USE_TLS}}")];

        var start = await NativeRun.OfAsync(program, arguments, socket: "", TimeSpan.FromMinutes(1), ("USE_TLS", "on"));
        var check = await CliRun.OfAsync("config", "check", FileOf(role, $"{Tcp}.enable-ssl = on"), "--host-program", program);

        Assert.Equal((2, ExitCode.LocalFile), (start.ExitCode, check.ExitCode));
        Assert.Contains(Refusal, start.Error, StringComparison.Ordinal);
        Assert.Contains(Refusal, check.Out, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "A host refuses settings for Akka's sharding, another role for its pub-sub, and DotNetty as its transport")]
    [InlineData("akka.cluster.sharding.role=other", "akka.cluster.sharding.role cannot be changed")]
    [InlineData("akka.cluster.pub-sub.role=other", "akka.cluster.pub-sub.role cannot be changed")]
    [InlineData($"akka.remote.enabled-transports=[{Tcp}]", "akka.remote.enabled-transports cannot be changed")]
    public void Host_only(string setting, string fault) =>
        Assert.StartsWith(fault, Assert.Single(FaultsOf("host", "", setting)), StringComparison.Ordinal);

    private string FileOf(string role, string more)
    {
        var client = $$"""checkpoint { data-directory = "{{_files.Folder}}", {{role}}.hosts = ["127.0.0.1:4711"] }""";
        return _files.Write("a.conf", $"{(role == "host" ? NodeText.Right : client)}\n{more}\n");
    }

    private IReadOnlyList<string> FaultsOf(string role, string more, params string[] settings)
    {
        var file = HostFile.Read(FileOf(role, more), settings);
        return Assert.Throws<ConfigurationFaultsException>(object? () => role switch
        {
            "host" => HostConfiguration.Load(file, process: null),
            "relay" => HostClientOptions.Read(file, process: null),
            _ => MirrorOptions.Read(file, process: null),
        }).Faults;
    }
}
