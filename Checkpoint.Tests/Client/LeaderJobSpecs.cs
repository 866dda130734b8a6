using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Tests.Client;

[Trait("Category", "Long")]
public sealed class LeaderJobSpecs
{
    [Fact(DisplayName = "A leader job continues from its checkpoint after it throws, after an outage longer than any timeout, and in another application")]
    public async Task Survives()
    {
        await using var cluster = HostCluster.Of(1);
        cluster.Settings.Add("checkpoint.store.level=fsync");
        var host = (await cluster.StartAllAsync())[0];
        var started = Channel.CreateUnbounded<Job>();
        using IHost one = Application(cluster, started), other = Application(cluster, started);
        await Task.WhenAll(one.StartAsync(), other.StartAsync());

        var job = await NextAsync(null);
        job.End.SetException(new InvalidOperationException("a bug in the job"));
        job = await NextAsync(job);

        host.Kill();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => job.ExecuteTask!.WaitAsync(HostUnderTest.Patience));
        await Assert.ThrowsAsync<CheckpointException>(async () => await one.Services.GetRequiredService<ICheckpointClient>().OpenAsync("job"));
        await cluster.Start(0).ReadyAsync();
        job = await NextAsync(job);

        Assert.DoesNotContain([one, other], application => application.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        job.End.SetResult();
        await job.Application.StopAsync();
        await (await NextAsync(job)).Application.StopAsync();

        async Task<Job> NextAsync(Job? before)
        {
            var next = await started.Reader.ReadAsync().AsTask().WaitAsync(HostUnderTest.Patience);
            Assert.True(before is null || (before.ExecuteTask!.IsCompleted && next.Runs > before.Runs && next.Fencing > before.Fencing));
            return next;
        }
    }

    private static IHost Application(HostCluster cluster, Channel<Job> started)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(started).AddLeaderJob<Job>("job");
        builder.AddCheckpointClient(options => options with { SocketPath = cluster.SocketPath(0), CallTimeout = TimeSpan.FromSeconds(1) });
        return builder.Build();
    }

    private sealed class Job(Channel<Job> started, LeaderTerm term, ICheckpoint state, IHost application) : BackgroundService
    {
        public TaskCompletionSource End { get; } = new();

        public IHost Application => application;

        public long Fencing => term.Fencing;

        public int Runs { get; private set; }

        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            Runs = 1 + ((await state.TryReadAsync("runs", cancel: stoppingToken))?.Length ?? 0);
            await state.SetAsync("runs", new byte[Runs], cancel: stoppingToken);
            started.Writer.TryWrite(this);
            await End.Task.WaitAsync(stoppingToken);
        }
    }
}
