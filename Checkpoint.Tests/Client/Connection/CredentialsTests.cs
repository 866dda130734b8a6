using Checkpoint.Client;
using Checkpoint.Transport.Secrets;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Checkpoint.Tests.Client;

/// <summary>A client whose secret is missing, or whose TLS settings would have no effect.</summary>
public sealed class CredentialsTests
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

    [Theory(DisplayName = "DotNetty's keys in the option Hocon are refused with their replacements, however they are written")]
    [InlineData("akka.remote.dot-netty.tcp { enable-ssl = on, ssl.certificate { path = a.pfx, password = hidden } }")]
    [InlineData("akka { remote { \"dot-netty\" { tcp.hostname = 127.0.0.1 } } }")]
    [InlineData("mine { dot-netty.tcp.enable-ssl = on }, akka.remote = ${mine}")]
    [InlineData("akka.remote.helios.tcp.enable-ssl = on")]
    [InlineData("akka.remote.enabled-transports = [akka.remote.dot-netty.tcp]")]
    public void DotNetty_refused(string hocon)
    {
        CheckpointClientOptions[] all = [Options("127.0.0.1:1") with { Hocon = hocon }, new() { Hocon = hocon }];

        Assert.All(all, options =>
        {
            var message = Assert.Throws<ArgumentException>(options.Validate).Message;
            Assert.Contains("the options Tls and ClientAddress, or akka.remote.checkpoint-tcp", message, StringComparison.Ordinal);
            Assert.DoesNotContain("hidden", message, StringComparison.Ordinal);
        });
    }

    [Theory(DisplayName = "Removed settings are refused in an application's configuration and in its connection string too")]
    [InlineData("Checkpoint:Hocon", "akka.remote.dot-netty.tcp.enable-ssl = on", "Hocon names akka.remote.dot-netty")]
    [InlineData("ConnectionStrings:checkpoint", "127.0.0.1:1;Hocon=akka.remote.dot-netty.tcp.enable-ssl:on", "Hocon names akka.remote")]
    [InlineData("Checkpoint:Hostname", "127.0.0.2", "Checkpoint:Hostname: there is no such option, did you mean ClientAddress?")]
    [InlineData("ConnectionStrings:checkpoint", "127.0.0.1:1;Hostname=127.0.0.2", "did you mean ClientAddress?")]
    public void Refused_in_configuration(string key, string value, string fault)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration[key] = value;
        builder.AddCheckpointClient();
        using var application = builder.Build();
        var options = application.Services.GetRequiredService<IOptions<CheckpointClientOptions>>();

        Assert.Contains(fault, Assert.Throws<OptionsValidationException>(() => options.Value).Message, StringComparison.Ordinal);
    }

    [Fact(DisplayName = "A comment or a path that only mentions DotNetty is no fault")]
    public void DotNetty_mentioned()
    {
        var options = Options("127.0.0.1:1") with
        {
            Hocon = """
                # akka.remote.dot-netty.tcp.enable-ssl = on
                akka.remote.checkpoint-tcp.tls.authority = "/etc/akka.remote.dot-netty/ca.pem"
                akka.remote.enabled-transports = [akka.remote.checkpoint-tcp]
                """,
        };

        Assert.Empty(options.Faults());
    }

    private static CheckpointClientOptions Options(string contact) =>
        new() { ContactPoints = [contact], SecretFile = "", ConnectTimeout = Patience };
}
