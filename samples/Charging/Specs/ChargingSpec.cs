using Akka.Actor;
using Akka.Hosting;
using Akka.TestKit;
using Checkpoint.Client;
using Checkpoint.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Charging.Specs;

/// <summary>Two instances of the application and three real hosts, all in this process.</summary>
[Trait("Category", "Long")]
public sealed class ChargingSpec() : Akka.TestKit.Xunit2.TestKit("akka.test.single-expect-default = 60s")
{
    private static readonly TimeSpan Idle = TimeSpan.FromHours(1);

    [Fact(DisplayName = "After the leader's host is killed, the standby counts a repeated request once, and fires the leader's timers")]
    public async Task Takeover()
    {
        await using var cluster = await TestCluster.StartAsync(hosts: 3);
        await using var first = await Instance.StartAsync(cluster.Hosts[0]);
        await ChargeAsync(first, new("alice", Number: 1, Units: 60), expectedUnits: 60);
        await using var second = await Instance.StartAsync(cluster.Hosts[1]);
        await ChargeAsync(first, new("bob", Number: 1, Units: 10), expectedUnits: 10);

        await cluster.Hosts[0].KillAsync();

        await ChargeAsync(second, new("bob", Number: 1, Units: 10), expectedUnits: 10);
        await ChargeAsync(second, new("bob", Number: 2, Units: 5), expectedUnits: 15);
        ((TestScheduler)second.System.Scheduler).Advance(2 * Idle);
        await using var client = await CheckpointClient.ConnectAsync(cluster.Hosts[2].ClientOptions);
        await using var stored = await client.OpenCopyAsync<Usage>("charging", UsageJson.Default.Usage);
        await AwaitAssertAsync(() => Assert.Equal(new Usage(Requests: 3, Used: 75, Billed: 75, Due: null), stored.Get("all-sessions")));
    }

    /// <summary>Waits until that instance leads.</summary>
    private async Task ChargeAsync(Instance instance, Charge charge, long expectedUnits)
    {
        var charger = instance.System.ActorSelection("/user/charging");
        await AwaitAssertAsync(() => charger.ResolveOne(RemainingOrDefault));
        charger.Tell(charge, TestActor);
        Assert.Equal(expectedUnits, (await ExpectMsgAsync<Usage>()).Used);
    }

    /// <summary>The application without HTTP, on the machine of one host. Its timers run on the spec's clock.</summary>
    private sealed class Instance(IHost application) : IAsyncDisposable
    {
        public ActorSystem System => application.Services.GetRequiredService<ActorSystem>();

        public static async Task<Instance> StartAsync(TestHost host)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new() { Args = [$"--ConnectionStrings:checkpoint={host.ConnectionString}"] });
            builder.AddCheckpointClient();
            builder.Services.AddAkka("charging", akka =>
            {
                akka.AddHocon("akka.scheduler.implementation = \"Akka.TestKit.TestScheduler, Akka.TestKit\"", HoconAddMode.Prepend);
                Charger.AddTo(akka, Idle);
            });
            var application = builder.Build();
            await application.StartAsync();
            return new(application);
        }

        public async ValueTask DisposeAsync()
        {
            await application.StopAsync();
            application.Dispose();
        }
    }
}
