using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Checkpoint.Tests.Hosting;
using Checkpoint.Tests.Inputs;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Tests.Leaders;

public sealed class ApplicationStartTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(45);

    private readonly Scratch _folder = new();
    private readonly HostApplicationBuilder _builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);

    public void Dispose() => _folder.Dispose();

    [Fact(DisplayName = "An application with a cache, shared keys and a leader job starts and stops without a host, and logs no failure")]
    public async Task Without_host()
    {
        using var log = new CheckpointHostTests.Lines();
        _builder.Logging.AddProvider(log);
        _builder.AddCheckpointClient(options => options with { SocketPath = _folder.PathOf("none"), CallTimeout = 2 * Patience });
        _builder.Services.AddCheckpointCache().AddLeaderJob<Server>("job").AddDataProtection().PersistKeysToCheckpoint();
        _builder.Services.AddDataProtection(); // As sessions and authentication do.
        using var application = _builder.Build();

        await Task.Run(() => application.StartAsync()).WaitAsync(Patience);
        await application.StopAsync();

        Assert.DoesNotContain(log.All, line => line.Contains("failed", StringComparison.Ordinal));
    }

    [Fact(DisplayName = "A leader job that is stopped right after its start does not end as cancelled, which .NET's host would log as a failure")]
    public async Task Stopped_at_once()
    {
        _builder.AddCheckpointClient(options => options with { SocketPath = _folder.PathOf("none") });
        for (var index = 0; index < 200; index++)
            _builder.Services.AddLeaderJob<Server>($"job{index}");
        using var application = _builder.Build();
        var jobs = application.Services.GetServices<IHostedService>().OfType<BackgroundService>().ToList();

        foreach (var job in jobs)
        {
            await job.StartAsync(CancellationToken.None).WaitAsync(Patience);
            await job.StopAsync(CancellationToken.None).WaitAsync(Patience);
        }

        Assert.Equal(200, jobs.Count(job => job.ExecuteTask!.IsCompletedSuccessfully));
    }

    [Fact(DisplayName = "While an embedded host waits, later services start, the liveness check passes, and calls outlast their timeout")]
    [Trait("Category", "Long")]
    public async Task Embedded_host_waits()
    {
        await using var other = HostCluster.Of(1);
        other.Settings.Add("checkpoint.store.level=fsync");
        var peer = await other.RunAsync(0);
        await other.SaveAsync(0, "kept");
        await peer.StopAsync();
        var callTimeout = TimeSpan.FromSeconds(3);
        _builder.AddCheckpointHost(options =>
        {
            (options.DataDirectory, options.Seeds) = (_folder.Folder, [peer.Address]);
            options.Hocon = $$"""
                checkpoint { journal.file = "{{other.Directory}}/journal.db", secret-file = "{{TestSecret.File}}" }
                checkpoint.store.level = fsync
                {{TestTimes.Hocon}}
                """;
        });
        _builder.AddCheckpointClient(options => options with { SocketPath = _folder.PathOf("checkpoint.sock"), CallTimeout = callTimeout });
        using var server = new Server();
        _builder.Services.AddSingleton<IHostedService>(server).AddHealthChecks().AddCheckpointHostLiveness();
        using var application = _builder.Build();

        var starting = application.StartAsync();
        await server.Listens.Task.WaitAsync(Patience);
        var opening = application.Services.GetRequiredService<ICheckpointClient>().OpenAsync("safCkpt=kept").AsTask();

        Assert.Equal(HealthStatus.Healthy, (await application.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Status);
        await Assert.ThrowsAsync<TimeoutException>(() => opening.WaitAsync(1.5 * callTimeout));
        await other.RunAsync(0);
        await Task.WhenAll(starting, opening).WaitAsync(Patience);
        await application.StopAsync();
    }

    /// <summary>Stands for a web server, which starts after all other services.</summary>
    private sealed class Server : BackgroundService
    {
        public TaskCompletionSource Listens { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.FromResult(Listens.TrySetResult());
    }
}
