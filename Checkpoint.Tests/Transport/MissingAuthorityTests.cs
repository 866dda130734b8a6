using Checkpoint.Client;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Host.Configuration;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Tls;

namespace Checkpoint.Tests.Transport;

/// <summary>Without an authority, TLS would trust every authority of the machine. So nothing starts without one.</summary>
public sealed class MissingAuthorityTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("ckpt-").FullName;
    private readonly string _certificate;

    public MissingAuthorityTests()
    {
        using var authority = new TestAuthority(_directory, "cluster");
        _certificate = authority.Issue("own");
    }

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory(DisplayName = "A host refuses TLS without an authority, also toward its journal")]
    [InlineData("tls { enabled = on, certificate = FILE }", "checkpoint.tls.authority must be set")]
    [InlineData("journal { kind = etcd, etcd { endpoints = [\"https://127.0.0.1:1\"], certificate = FILE } }", "etcd.authority or")]
    [InlineData("journal { kind = postgresql, connection-string = \"Host=localhost;Database=d;SSL Mode=VerifyCA\" }", "VerifyCA without")]
    public void Host(string block, string fault)
    {
        var faults = NodeText.FaultsWith($"checkpoint.{block.Replace("FILE", $"\"{_certificate}\"", StringComparison.Ordinal)}");

        Assert.Contains(faults, actual => actual.Contains(fault, StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A .NET client refuses TLS without an authority")]
    public async Task Client()
    {
        var options = new CheckpointClientOptions
        {
            ContactPoints = ["127.0.0.1:1"],
            ConnectTimeout = TimeSpan.FromSeconds(1),
            Tls = new TlsOptions { Certificate = _certificate },
        };

        var refused = await Assert.ThrowsAsync<ArgumentException>(async () => await CheckpointClient.ConnectAsync(options));

        Assert.Contains("Tls.Authority is empty", refused.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The command line refuses a certificate without an authority")]
    [InlineData("127.0.0.1:1 --certificate FILE", "authority.pem")]
    [InlineData("127.0.0.1:1;Tls.Certificate=FILE", "Tls.Authority is empty")]
    public async Task Command_line(string arguments, string error)
    {
        var words = arguments.Split(' ').Select(word => word.Replace("FILE", _certificate, StringComparison.Ordinal));

        var run = await CliRun.OfAsync(["list", "--timeout", "1s", "--host", .. words]);

        Assert.Contains(error, run.Error, StringComparison.Ordinal);
    }
}
