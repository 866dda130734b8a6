using Akka.Actor;
using Akka.Cluster.Tools.Client;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Client;

/// <summary>A client inside an application's actor system, with the settings that applications have in production and in their tests.</summary>
[Trait("Category", "Long")]
public sealed class ApplicationSettingsSpecs(ApplicationSettingsSpecs.OneHost host) : IClassFixture<ApplicationSettingsSpecs.OneHost>, IAsyncLifetime
{
    private const string Hyperion = """
        akka.actor.serializers.hyperion = "Akka.Serialization.HyperionSerializer, Akka.Serialization.Hyperion"
        akka.actor.serialization-bindings { "System.Object" = hyperion }
        """;

    private ActorSystem? _system;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        // A graceful end would wait forever for a scheduler that only the application's test advances.
        if (_system is ExtendedActorSystem system)
        {
            system.Abort();
            await system.WhenTerminated.WaitAsync(HostUnderTest.Patience);
        }
    }

    [Theory(DisplayName = "The client writes and reads with the application's settings")]
    [InlineData("akka.cluster.client { use-initial-contacts-discovery = on, discovery { method = config, service-name = other } }")]
    [InlineData("akka.cluster.client.initial-contacts = [\"akka.tcp://other@127.0.0.1:1/system/receptionist\"]")]
    [InlineData("akka.cluster.client.buffer-size = 0")]
    [InlineData("akka.cluster.client.reconnect-timeout = 1ms")]
    [InlineData("akka.cluster.client.use-legacy-serialization = off")]
    [InlineData("akka.cluster.client.receptionist.name = other")]
    [InlineData("akka.actor.provider = cluster")]
    [InlineData("akka.actor.serialize-messages = on")]
    [InlineData("akka.actor.serialization-settings.allow-unregistered-types = off")]
    [InlineData("akka.actor.default-dispatcher.executor = channel-executor")]
    [InlineData("akka.actor.guardian-supervisor-strategy = Akka.Actor.StoppingSupervisorStrategy")]
    [InlineData("akka.actor.deployment { \"/*\" { router = round-robin-pool, nr-of-instances = 3 } }")]
    [InlineData("akka.remote.untrusted-mode = on")]
    [InlineData("akka.remote.use-passive-connections = off")]
    [InlineData("akka.remote.checkpoint-tcp.public-hostname = localhost")]
    [InlineData("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"")]
    [InlineData(Hyperion)]
    [InlineData(Hyperion + "\nakka.actor.serialize-messages = on")]
    public async Task Works(string settings)
    {
        var options = OptionsIn("application", settings);
        var data = new byte[3 * ParcelSplitter.PieceMaxBytes];
        foreach (var transport in new[] { options.Transport, ClientTransport.Akka })
        {
            Guid.NewGuid().TryWriteBytes(data);
            await using var client = await CheckpointClient.ConnectAsync(options with { Transport = transport });
            await using var checkpoint = await client.OpenOrCreateAsync($"{Guid.NewGuid()}");

            await checkpoint.CreateSectionAsync("large", data);

            Assert.Equal(data, (await checkpoint.ReadAsync("large")).ToArray());
        }
    }

    [Theory(DisplayName = "An actor system that can never reach a host is refused at once, with the cause")]
    [InlineData("checkpoint", "", "give it another name")]
    [InlineData("application", "akka.actor.serialize-creators = on", "serialize-creators")]
    public async Task Refused(string name, string settings, string cause)
    {
        var options = OptionsIn(name, settings);

        var refusal = await Assert.ThrowsAsync<ArgumentException>(async () => await CheckpointClient.ConnectAsync(options));

        Assert.Contains(cause, refusal.Message, StringComparison.Ordinal);
    }

    [Theory(DisplayName = "The application's own cluster clients keep the serializer that it has chosen")]
    [InlineData("off", "ClusterClientMessageSerializer")]
    [InlineData("on", "NewtonSoftJsonSerializer")]
    public async Task Serializer(string legacy, string expected)
    {
        var options = OptionsIn("application", $"akka.cluster.client.use-legacy-serialization = {legacy}");

        await using var client = await CheckpointClient.ConnectAsync(options);

        Assert.Equal(expected, _system!.Serialization.FindSerializerForType(typeof(ClusterClient.Send)).GetType().Name);
    }

    [Fact(DisplayName = "A client that is made after its actor system has shut down connects with that system's credentials")]
    public async Task After_the_end()
    {
        var options = OptionsIn("application", "") with { SecretFile = "" };
        await _system!.Terminate();

        await using var client = await CheckpointClient.ConnectAsync(options);

        Assert.Equal(ConnectionStatus.Connected, client.Status);
    }

    [Fact(DisplayName = "A session through Akka warns of frames that are too small for large sections")]
    public async Task Small_frames()
    {
        var options = OptionsIn("application", "akka.loglevel = WARNING\nakka.remote.checkpoint-tcp.maximum-frame-size = 128000b");
        using var warnings = Inbox.Create(_system);
        _system!.EventStream.Subscribe(warnings.Receiver, typeof(Warning));

        await using var client = await CheckpointClient.ConnectAsync(options with { Transport = ClientTransport.Akka });

        var warning = await warnings.ReceiveAsync(options.ConnectTimeout);
        Assert.Contains("akka.remote.checkpoint-tcp.maximum-frame-size", $"{warning}", StringComparison.Ordinal);
    }

    private CheckpointClientOptions OptionsIn(string name, string settings)
    {
        _system = ActorSystem.Create(name, ConfigurationFactory.ParseString(settings).WithFallback($$"""
            akka.loglevel = OFF
            akka.actor.provider = remote
            akka.remote.enabled-transports = ["akka.remote.checkpoint-tcp"]
            akka.remote.checkpoint-tcp {
              transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
              hostname = "127.0.0.1"
              secret-file = "{{TestSecret.File}}"
            }
            """));
        return new() { ActorSystem = _system, ContactPoints = [host.Address], ConnectTimeout = HostUnderTest.Patience, CallTimeout = HostUnderTest.Patience };
    }

    public sealed class OneHost : IAsyncLifetime
    {
        private readonly HostCluster _cluster = HostCluster.Of(1);

        public string Address => _cluster.Started[0].Address;

        public Task InitializeAsync() => _cluster.StartAllAsync();

        public async Task DisposeAsync() => await _cluster.DisposeAsync();
    }
}
