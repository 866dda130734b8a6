using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Checkpoint.Client;

/// <summary>
/// Runs a job for each term of leadership.
/// <code>
///   standing by --elected--> job runs --lost--> standing by
///        ^--------pause---------' it throws
/// </code>
/// </summary>
internal sealed partial class LeaderJob<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob>(
    IServiceProvider services, string name, CheckpointAttributes attributes) : BackgroundService, IHostedLifecycleService
    where TJob : BackgroundService
{
    /// <summary>After a failure. Another instance can take over meanwhile.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = services.GetRequiredService<ILogger<TJob>>();
    private ICheckpointClient _client = null!;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _client = services.GetService<ICheckpointClient>() ?? throw new InvalidOperationException($"the leader job '{name}' needs a client: call AddCheckpointClient on the builder");
        return base.StartAsync(cancellationToken);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Before any service stops, so that the job still has the client, in whatever order they were registered.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => StopAsync(cancellationToken);

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        do
        {
            try
            {
                await _client.RunAsActiveAsync(name, LeadAsync, stoppingToken).ConfigureAwait(false);
            }
            catch (CheckpointException outage) when (outage.Status is AisStatus.TryAgain or AisStatus.Timeout or AisStatus.Unavailable or AisStatus.BadHandle)
            {
                Interrupted(name, outage.Message);
            }
            catch (Exception failure) when (failure is not OperationCanceledException || !stoppingToken.IsCancellationRequested)
            {
                Failed(failure, name);
            }

            await Task.Delay(Pause, services.GetService<TimeProvider>() ?? TimeProvider.System, stoppingToken).ConfigureAwait(false);
        }
        while (_client.Status != ConnectionStatus.Closed);
        ClientClosed(name);
    }

    private static bool IsWanted(object argument) => typeof(TJob).GetConstructors().SelectMany(constructor => constructor.GetParameters())
        .Any(parameter => parameter.ParameterType.IsInstanceOfType(argument) && !parameter.IsDefined(typeof(FromKeyedServicesAttribute), inherit: false));

    private async Task LeadAsync(long fencing, CancellationToken lost)
    {
        await using var checkpoint = await _client.OpenOrCreateAsync(name, attributes, cancel: lost).ConfigureAwait(false);
        await using var scope = services.CreateAsyncScope();
        object[] offered = [checkpoint, new LeaderTerm(fencing)];
        using var job = ActivatorUtilities.CreateInstance<TJob>(scope.ServiceProvider, [.. offered.Where(IsWanted)]);
        Started(name, fencing);
        await job.StartAsync(lost).ConfigureAwait(false);
        try
        {
            await (job.ExecuteTask ?? Task.CompletedTask).ConfigureAwait(false);
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, lost).ConfigureAwait(false);
        }
        finally
        {
            await job.StopAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    [LoggerMessage(20, LogLevel.Information, "Leader job '{Name}' started here, with fencing number {Fencing}")]
    private partial void Started(string name, long fencing);

    [LoggerMessage(21, LogLevel.Warning, "Leader job '{Name}' was interrupted, and restarts when a host is available: {Reason}")]
    private partial void Interrupted(string name, string reason);

    [LoggerMessage(22, LogLevel.Error, "Leader job '{Name}' failed, and will be restarted")]
    private partial void Failed(Exception failure, string name);

    [LoggerMessage(23, LogLevel.Error, "Leader job '{Name}' will not run here again, because the client is closed")]
    private partial void ClientClosed(string name);
}
