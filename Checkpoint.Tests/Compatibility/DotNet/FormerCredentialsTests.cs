using Checkpoint.Client;
using Checkpoint.Tests.Client;
using Checkpoint.Tests.Processes;
using Checkpoint.Transport.Secrets;

namespace Checkpoint.Tests.Compatibility;

/// <summary>A .NET program of fba2b72 has no secret, and configures TLS with the keys of Akka's DotNetty transport.</summary>
public sealed class FormerCredentialsTests
{
    /// <summary>Far above what a refusal takes: a client that waits for its timeout fails the test with another status.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Fact(DisplayName = "A client without a secret is refused without waiting for its timeout, and is told how to name one")]
    public async Task No_secret()
    {
        await using var host = await FakeHost.StartAsync("node1");
        var options = Options(host.Contact);

        var fault = await Assert.ThrowsAsync<CheckpointException>(async () => await CheckpointClient.ConnectAsync(options));

        Assert.Equal(AisStatus.Access, fault.Status);
        Assert.StartsWith($"the host at {host.Contact} asks for the cluster's secret", fault.Reason, StringComparison.Ordinal);
        Assert.Contains("CHECKPOINT_SECRET_FILE", fault.Reason, StringComparison.Ordinal);
        Assert.Empty(host.Sessions);

        await using var injected = CheckpointClient.Create(options); // As AddCheckpointClient makes it.
        await injected.SettlesAsync();
        var later = await Assert.ThrowsAsync<CheckpointException>(async () => await injected.OpenAsync("safCkpt=a"));
        Assert.Equal((fault.Status, fault.Reason), (later.Status, later.Reason));
    }

    [Fact(DisplayName = "A host without a secret is not taken for one that asks for it, and serves a client without one")]
    public async Task No_secret_needed()
    {
        await using var host = await FakeHost.StartAsync("node1", security: "");
        var (address, port) = CheckpointClientOptions.ParseContact(host.Contact)!.Value;

        Assert.False(await SecretProbe.AsksForSecretAsync(address, port, Patience));
        await using var client = await CheckpointClient.ConnectAsync(Options(host.Contact));
        Assert.Equal("node1", client.HostName);
    }

    [Fact(DisplayName = "DotNetty's TLS keys in the option Hocon take effect")]
    public async Task DotNetty_tls()
    {
        var directory = Directory.CreateTempSubdirectory("ckpt-");
        try
        {
            using var authority = new TestAuthority(directory.FullName, "ours");
            await using var host = await FakeHost.StartAsync("node1", security: $$"""
                tls { enabled = on, certificate = "{{authority.Issue("host")}}", authority = "{{authority.PemFile}}" }
                """);

            // An old program trusts the machine's authorities; this test cannot add one, so it names its own by a current key.
            await using var client = await CheckpointClient.ConnectAsync(Options(host.Contact) with
            {
                Hocon = $$"""
                    akka.remote.dot-netty.tcp { enable-ssl = true, ssl.certificate { path = "{{authority.Issue("client")}}", password = "" } }
                    akka.remote.checkpoint-tcp.tls.authority = "{{authority.PemFile}}"
                    """,
            });

            Assert.Equal("node1", client.HostName);
        }
        finally
        {
            directory.Delete(recursive: true);
        }
    }

    [Theory(DisplayName = "DotNetty's TLS keys that cannot take effect are refused, so that the client never falls back to plain TCP")]
    [InlineData("enable-ssl = true", "enable-ssl = on needs a certificate file")]
    [InlineData("enable-ssl = on, ssl.suppress-validation = true", "ssl.suppress-validation = on is not supported")]
    [InlineData("enable-ssl = maybe", "enable-ssl = maybe, must be on or off")]
    public async Task DotNetty_tls_refused(string keys, string reason)
    {
        var options = Options("127.0.0.1:1") with { Hocon = $"akka.remote.dot-netty.tcp {{ {keys} }}" };

        var fault = await Assert.ThrowsAsync<ArgumentException>(async () => await CheckpointClient.ConnectAsync(options));

        Assert.Contains(reason, fault.Message, StringComparison.Ordinal);
    }

    private static CheckpointClientOptions Options(string contact) =>
        new() { ContactPoints = [contact], SecretFile = "", ConnectTimeout = Patience };
}
