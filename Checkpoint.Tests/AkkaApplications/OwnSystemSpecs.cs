using Akka.Actor;
using Akka.Hosting;
using Akka.Persistence;
using Akka.Remote.Hosting;
using Checkpoint.Client;
using Checkpoint.Tests.Client;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.AkkaApplications;

/// <summary>Applications with Akka.Hosting that give their actor system to the client.</summary>
[Trait("Category", "Long")]
public sealed class OwnSystemSpecs(ApplicationSettingsSpecs.OneHost host) : IClassFixture<ApplicationSettingsSpecs.OneHost>
{
    private const string NoRemoting = "akka.actor.provider = local";

    private const string OurTransport = """
        akka.remote.enabled-transports = ["akka.remote.checkpoint-tcp"]
        akka.remote.checkpoint-tcp {
          transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
          hostname = "127.0.0.1"
        }
        """;

    private static readonly string WithSecret = $"{OurTransport}\nakka.remote.checkpoint-tcp.secret-file = \"{TestSecret.File}\"";

    public static TheoryData<string> Remotings => ["", OurTransport, NoRemoting];

    [Theory(DisplayName = "An application whose remoting cannot prove the secret needs only the option SecretFile")]
    [MemberData(nameof(Remotings))]
    public async Task Ordinary_remoting(string hocon)
    {
        using var application = await StartAsync(hocon, TestSecret.File, ClientTransport.Akka);

        var checkpoint = application.Services.GetRequiredService<ICheckpoint>();
        var client = application.Services.GetRequiredService<ICheckpointClient>();
        await client.RunAsActiveAsync("job", (_, lost) => checkpoint.SetAsync("state", "saved"u8.ToArray(), cancel: lost).AsTask());

        Assert.Equal("saved"u8.ToArray(), (await checkpoint.ReadAsync("state")).ToArray());
        await StopAsync(application);
    }

    [Fact(DisplayName = "An application with ordinary remoting and no secret is told the one option that it lacks")]
    public async Task No_secret()
    {
        using var application = await StartAsync("", secretFile: "", ClientTransport.Auto);

        var client = application.Services.GetRequiredService<ICheckpointClient>();
        var refusal = await Assert.ThrowsAsync<CheckpointException>(async () => await client.ListAsync());

        Assert.EndsWith("SecretFile, to the file of the hosts' checkpoint.secret-file", refusal.Reason, StringComparison.Ordinal);
        await StopAsync(application);
    }

    [Theory(DisplayName = "Actors that stop, the snapshot store, and code that runs after the actor system can all save")]
    [InlineData(ClientTransport.Auto)]
    [InlineData(ClientTransport.Akka)]
    public async Task Last_saves(ClientTransport transport)
    {
        using var application = await StartAsync(WithSecret, secretFile: "", transport);
        var checkpoint = application.Services.GetRequiredService<ICheckpoint>();
        var system = application.Services.GetRequiredService<ActorSystem>();
        var id = $"{transport}";
        await checkpoint.SetAsync("first", default);
        await system.ActorOf(Props.Create(() => new LastSaver(checkpoint, id))).Ask<string>("recovered", AkkaNode.Patience);

        await application.StopAsync();
        await checkpoint.SetAsync("service", default);

        var client = application.Services.GetRequiredService<ICheckpointClient>();
        Assert.NotNull(await checkpoint.TryReadAsync("actor"));
        Assert.NotNull(await (await client.OpenAsync("akka-snapshots-shop")).TryReadAsync($"0/{id}"));
        await StopAsync(application);
    }

    private static async Task StopAsync(IHost application)
    {
        await application.StopAsync();
        await ((IAsyncDisposable)application).DisposeAsync();
    }

    private async Task<IHost> StartAsync(string hocon, string secretFile, ClientTransport transport)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddAkka("shop", akka => (hocon == NoRemoting ? akka : akka.WithRemoting("127.0.0.1", 0))
            .WithCheckpointSnapshotStore()
            .AddHocon($"akka.loglevel = OFF\nakka.stdout-loglevel = OFF\n{hocon}", HoconAddMode.Prepend)
            .AddHocon("akka.coordinated-shutdown.phases.actor-system-terminate.timeout = 2m", HoconAddMode.Prepend));
        builder.AddCheckpointClient((services, options) => options with
        {
            ActorSystem = services.GetRequiredService<ActorSystem>(),
            ContactPoints = [host.Address],
            SecretFile = secretFile,
            Transport = transport,
            CallTimeout = HostUnderTest.Patience,
        });
        builder.Services.AddCheckpoint($"{Guid.NewGuid()}");
        var application = builder.Build();
        await application.StartAsync();
        return application;
    }

    private sealed class LastSaver : ReceivePersistentActor
    {
        private readonly ICheckpoint _checkpoint;

        public LastSaver(ICheckpoint checkpoint, string id)
        {
            (_checkpoint, PersistenceId) = (checkpoint, id);
            Command<string>(text => Sender.Tell(text));
        }

        public override string PersistenceId { get; }

        protected override void PostStop()
        {
            _checkpoint.SetAsync("actor", default).AsTask().GetAwaiter().GetResult();
            SaveSnapshot("last");
            base.PostStop();
        }
    }
}
