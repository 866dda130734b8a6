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
    IServiceProvider services, string name, LeaderRole role) : BackgroundService, IHostedLifecycleService
    where TJob : BackgroundService
{
    /// <summary>After a failure. Another instance can take over meanwhile.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = services.GetRequiredService<ILogger<TJob>>();
    private readonly TimeProvider _clock = services.GetService<TimeProvider>() ?? TimeProvider.System;
    private readonly CancellationTokenSource _overdue = new();
    private readonly TaskCompletionSource _executes = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ICheckpointClient _client = null!;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        _client = services.GetService<ICheckpointClient>() ?? throw new InvalidOperationException($"the leader job '{name}' needs a client: call AddCheckpointClient on the builder");
        await base.StartAsync(cancellationToken).ConfigureAwait(false);

        // A stop would cancel a task that has not begun yet, and during StoppingAsync .NET's host takes that for a failure.
        await Task.WhenAny(_executes.Task, ExecuteTask!).ConfigureAwait(false);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Before any service stops, so that the job still has those that it uses, in whatever order they were registered.</summary>
    public Task StoppingAsync(CancellationToken cancellationToken) => StopAsync(cancellationToken);

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
        _ = _overdue.CancelAsync(); // The job has ended or its time is over. Its callbacks must not hold up the application.
    }

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        _executes.TrySetResult();
        do
        {
            try
            {
                await ContendAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (CheckpointException outage) when (outage.Status.IsOutageOrLostHandle())
            {
                Interrupted(name, outage.Message);
            }
            catch (Exception failure)
            {
                Failed(failure, name);
            }

            await Task.Delay(Pause, _clock, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (stoppingToken.IsCancellationRequested)
                return;
        }
        while (_client.Status != ConnectionStatus.Closed);
        ClientClosed(name);
    }

    private static bool IsWanted(object argument) => typeof(TJob).GetConstructors().SelectMany(constructor => constructor.GetParameters())
        .Any(parameter => parameter.ParameterType.IsInstanceOfType(argument) && !parameter.IsDefined(typeof(FromKeyedServicesAttribute), inherit: false));

    /// <summary>The application's stop cancels the election only while no job runs, so that a job's token means a lost leadership.</summary>
    private async Task ContendAsync(CancellationToken stopping)
    {
        using var election = new CancellationTokenSource();
        var standingBy = stopping.Register(election.Cancel);
        try
        {
            await role(_client, LeadAsync, election.Token).ConfigureAwait(false);
        }
        finally
        {
            await standingBy.DisposeAsync().ConfigureAwait(false);
        }

        async Task LeadAsync(LeaderTerm term, object state, CancellationToken lost)
        {
            await using var scope = services.CreateAsyncScope();
            object[] offered = [state, term];
            using var job = ActivatorUtilities.CreateInstance<TJob>(scope.ServiceProvider, [.. offered.Where(IsWanted)]);
            lost.ThrowIfCancellationRequested();
            Started(name, term.Fencing);
            await standingBy.DisposeAsync().ConfigureAwait(false);
            try
            {
                await new JobTerm(job, name, _logger, _clock).RunAsync(lost, stopping, _overdue.Token).ConfigureAwait(false);
            }
            finally
            {
                standingBy = stopping.Register(election.Cancel);
            }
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
