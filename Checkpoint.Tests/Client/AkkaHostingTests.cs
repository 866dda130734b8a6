using System.Globalization;
using Akka;
using Akka.Actor;
using Akka.Hosting;
using Checkpoint.Client;
using Checkpoint.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Client;

/// <summary>An application with an actor system, in a cluster of its own, and the service beside it.</summary>
public sealed class AkkaHostingTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    [Theory(DisplayName = "An actor saves its state while its system stops, wherever AddCheckpointClient stands, and the actor of the next process goes on from there")]
    [InlineData(true)]
    [InlineData(false)]
    [Trait("Category", "Long")]
    public async Task Saves_as_it_stops(bool isClientFirst)
    {
        await using var host = await TestTimes.StartHostAsync();
        foreach (var expected in new[] { 5, 10 })
        {
            var application = Application(builder => builder.AddCheckpointClient(_ => host.ClientOptions), isClientFirst);
            await application.StartAsync();
            var client = application.Services.GetRequiredService<CheckpointClient>();
            var system = application.Services.GetRequiredService<ActorSystem>();
            var cluster = Akka.Cluster.Cluster.Get(system);
            await cluster.JoinAsync(cluster.SelfAddress);

            Assert.Equal(expected, await CounterOf(system).Ask<int>(5, Patience));

            await application.StopAsync();
            await ((IAsyncDisposable)application).DisposeAsync();
            Assert.Equal((true, ConnectionStatus.Closed), (system.WhenTerminated.IsCompleted, client.Status));
        }
    }

    [Fact(DisplayName = "An application's test gives its actors the service of Checkpoint.Testing")]
    public async Task In_a_test()
    {
        await using var service = new FakeCheckpointService();
        await using var client = await service.ConnectAsync();
        using var application = Application(builder => builder.Services.AddSingleton<ICheckpointClient>(client), isClientFirst: true);
        await application.StartAsync();
        var system = application.Services.GetRequiredService<ActorSystem>();

        Assert.Same(client, system.GetCheckpointClient());
        Assert.Equal(5, await CounterOf(system).Ask<int>(5, Patience));
        await application.StopAsync();

        await using var counters = await client.OpenAsync(Counter.Checkpoint);
        Assert.Equal("5", Text(await counters.ReadAsync("n")));
    }

    [Fact(DisplayName = "Without a client an actor is told what is missing")]
    public async Task No_client()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddAkka("shop", _ => { });
        using var application = builder.Build();
        await application.StartAsync();

        var fault = Assert.Throws<InvalidOperationException>(application.Services.GetRequiredService<ActorSystem>().GetCheckpointClient);

        Assert.Contains("AddCheckpointClient", fault.Message, StringComparison.Ordinal);
        await application.StopAsync();
    }

    private static IActorRef CounterOf(ActorSystem system) => ActorRegistry.For(system).Get<Counter>();

    /// <param name="isClientFirst">The parts of an application stop in the order opposite to that in which they were added.</param>
    private static IHost Application(Action<IHostApplicationBuilder> addClient, bool isClientFirst)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        if (isClientFirst)
            addClient(builder);
        builder.Services.AddAkka("shop", akka => akka
            .AddHocon("akka { actor.provider = cluster, remote.dot-netty.tcp { hostname = 127.0.0.1, port = 0 } }", HoconAddMode.Prepend)
            .WithCheckpointClient()
            .WithActors((system, registry) => registry.Register<Counter>(system.ActorOf(Props.Create<Counter>()))));
        if (!isClientFirst)
            addClient(builder);
        return builder.Build();
    }

    /// <summary>Counts in its own memory, and saves it only when the system stops.</summary>
    private sealed class Counter : ReceiveActor
    {
        public static readonly CheckpointName Checkpoint = "safCkpt=counters";

        private readonly ICheckpointClient _client = Context.System.GetCheckpointClient();
        private ICheckpoint? _counters;
        private int _count;

        public Counter()
        {
            var self = Self;
            CoordinatedShutdown.Get(Context.System).AddTask(CoordinatedShutdown.PhaseServiceStop, "save", () => self.Ask<Done>("save", Patience));
            ReceiveAsync<int>(async more =>
            {
                _counters ??= await _client.OpenOrCreateAsync(Checkpoint);
                if (_count == 0 && await _counters.TryReadAsync("n") is { } saved)
                    _count = int.Parse(saved.Span, CultureInfo.InvariantCulture);
                Sender.Tell(_count += more);
            });
            ReceiveAsync<string>(async _ =>
            {
                await _counters!.SetAsync("n", Bytes(_count.ToString(CultureInfo.InvariantCulture)));
                Sender.Tell(Done.Instance);
            });
        }
    }
}
