using System.Threading.Channels;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Testing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Checkpoint.Tests.Cluster.Samples;
using static Checkpoint.Tests.Replicated.Counts;

namespace Checkpoint.Tests.Replicated;

public sealed class FencingTests : IAsyncLifetime
{
    private readonly FakeCheckpointService _service = new();
    private readonly Channel<Job> _started = Channel.CreateUnbounded<Job>();

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _service.DisposeAsync();

    [Fact(DisplayName = "A bound handle takes no write after its term, and the handle that it was made of still does")]
    public async Task Bound_handle()
    {
        var client = await _service.ConnectAsync();
        await using var invoices = await client.OpenOrCreateAsync("invoices");
        await using var bound = await client.RunAsActiveAsync("billing", async (fencing, lost) =>
        {
            var own = await client.BindAsync(invoices, "billing", fencing, lost);
            Assert.Equal("last", $"{await own.CreateSectionAsync("last", Bytes("1"), cancel: lost)}");
            return own;
        });

        var refused = await Assert.ThrowsAsync<CheckpointException>(async () => await bound.SetAsync("last", Bytes("0")));
        await invoices.SetAsync("other", Bytes("1"));

        Assert.Equal(RefusalCause.TermEnded, refused.Cause);
        Assert.Equal("1", Text(await invoices.ReadAsync("last")));
    }

    [Fact(DisplayName = "Work that binds to a wrong term fails, and is not run again")]
    public async Task Wrong_term()
    {
        var client = await _service.ConnectAsync();
        await using var invoices = await client.OpenOrCreateAsync("invoices");

        var run = client.RunAsActiveAsync("billing", async (fencing, lost) => await client.BindAsync(invoices, "other", fencing, lost));

        Assert.Equal(AisStatus.Access, (await Assert.ThrowsAsync<CheckpointException>(() => run.WaitAsync(Patience))).Status);
    }

    [Fact(DisplayName = "A leader job that has not noticed the end of its term cannot write through any bound handle")]
    public async Task Leader_job()
    {
        using var application = await StartAsync();
        var job = await NextAsync();
        var client = application.Services.GetRequiredService<ICheckpointClient>();
        await using var other = await job.Term.BindAsync(await client.OpenOrCreateAsync("other"));
        await job.Progress.SetAsync("last", Bytes("1"));

        await using var leaders = (SessionCheckpoint)await client.OpenLeadersAsync(default);
        var release = new ContentOp.DeleteEphemeral(default, [ActiveNames.SectionOf("invoices")]);
        await client.Unwrap()!.Calls.CallAsync(new SessionProtocol.Change(leaders.Id, release), default);

        foreach (var handle in (ICheckpoint[])[job.Progress, other])
        {
            var refused = await Assert.ThrowsAsync<CheckpointException>(() => handle.SetAsync("last", Bytes("0")).AsTask());
            Assert.Equal(RefusalCause.TermEnded, refused.Cause);
        }

        job.End.SetResult();
        (await NextAsync()).End.SetResult();
        await application.StopAsync();
    }

    [Fact(DisplayName = "A leader job whose checkpoint is replaced is stopped, and started again on the new one")]
    public async Task Replaced()
    {
        using var application = await StartAsync();
        var first = await NextAsync();
        first.End.SetResult();

        await application.Services.GetRequiredService<ICheckpointClient>().UnlinkAsync("invoices");

        var second = await NextAsync();
        Assert.NotEqual(first.Progress.Incarnation, second.Progress.Incarnation);
        second.End.SetResult();
        await application.StopAsync();
    }

    private Task<Job> NextAsync() => _started.Reader.ReadAsync().AsTask().WaitAsync(Patience);

    private async Task<IHost> StartAsync()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(_started).AddSingleton(await _service.ConnectAsync()).AddLeaderJob<Job>("invoices");
        var application = builder.Build();
        await application.StartAsync();
        return application;
    }

    /// <summary>It ignores its token, as a job does that is frozen.</summary>
    private sealed class Job(ICheckpoint progress, LeaderTerm term, Channel<Job> started) : BackgroundService
    {
        public ICheckpoint Progress => progress;

        public LeaderTerm Term => term;

        public TaskCompletionSource End { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task ExecuteAsync(CancellationToken stoppingToken)
        {
            started.Writer.TryWrite(this);
            return End.Task;
        }
    }
}
