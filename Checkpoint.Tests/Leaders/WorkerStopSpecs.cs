using Checkpoint.Client;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.Leaders;

/// <summary>A worker calls RunAsActiveAsync without its stopping token. The applications would wait for it without a limit.</summary>
[Trait("Category", "Long")]
public sealed class WorkerStopSpecs
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    [Fact(DisplayName = "A worker that leads or stands by without a token lets its application stop, in either order of registration")]
    public async Task Without_token()
    {
        await using var cluster = HostCluster.Of(1);
        await cluster.RunAsync(0);
        using var leader = Build(cluster, isWorkerFirst: true);
        using var standby = Build(cluster, isWorkerFirst: false);
        await leader.StartAsync();
        await WorkerOf(leader).Leads.Task.WaitAsync(Patience);
        await standby.StartAsync();
        await WorkerOf(standby).Contends.Task.WaitAsync(Patience);

        await standby.StopAsync().WaitAsync(Patience);
        await leader.StopAsync().WaitAsync(Patience);

        Assert.All([leader, standby], application => Assert.True(WorkerOf(application).ExecuteTask!.IsCanceled));
        var client = leader.Services.GetRequiredService<ICheckpointClient>();
        Assert.True(await client.RunAsActiveAsync("reports", (_, lost) => Task.FromResult(!lost.IsCancellationRequested)));
    }

    private static Worker WorkerOf(IHost application) => application.Services.GetServices<IHostedService>().OfType<Worker>().Single();

    private static IHost Build(HostCluster cluster, bool isWorkerFirst)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.Configure<HostOptions>(options => options.ShutdownTimeout = Timeout.InfiniteTimeSpan);
        if (isWorkerFirst)
            builder.Services.AddHostedService<Worker>();
        builder.AddCheckpointClient(options => options with { SocketPath = cluster.SocketPath(0) });
        if (!isWorkerFirst)
            builder.Services.AddHostedService<Worker>();
        return builder.Build();
    }

    private sealed class Worker(ICheckpointClient client) : BackgroundService
    {
        public TaskCompletionSource Contends { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Leads { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            var running = client.RunAsActiveAsync("reports", (_, lost) => LeadAsync(lost), CancellationToken.None);
            Contends.SetResult();
            return running;
        }

        private Task LeadAsync(CancellationToken lost)
        {
            Leads.TrySetResult();
            return Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost);
        }
    }
}
