using Checkpoint.Protocol;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Checkpoint.Client;

/// <summary>
/// Whether a host serves the client. A connection alone says too little, because a host without a majority keeps its local clients.
/// <code>
///   the client is closed                                unhealthy
///   its host says that it serves                        healthy
///   no check has ever found it served                   degraded
///   a check has found it served within FailoverMax      healthy
///   checks have found it not served for FailoverMax     degraded
///   otherwise                                           the check waits until one of these holds
/// </code>
/// </summary>
internal sealed class CheckpointHealthCheck(CheckpointClient client) : IHealthCheck
{
    /// <summary>With default settings, a client is served again within this time after its host has died or fallen silent.</summary>
    private static readonly TimeSpan FailoverMax = TimeSpan.FromSeconds(5);

    /// <summary>Kubernetes gives a probe one second by default.</summary>
    private static readonly TimeSpan AnswerMax = TimeSpan.FromMilliseconds(750);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private long? _servedAt;
    private long? _failingSince;

    private TimeProvider Clock => client.Calls.Clock;

    public static IHealthCheck Of(ICheckpointClient client) =>
        client.Unwrap() is { } own ? new CheckpointHealthCheck(own) : new StatusCheck(client);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var trouble = await FindTroubleAsync(cancellationToken).ConfigureAwait(false);
            if (client.Present is { Status: ConnectionStatus.Closed } closed)
                return new HealthCheckResult(context.Registration.FailureStatus, $"the client is closed: {closed.Reason}");
            if (Judge(trouble) is { } result)
                return result;
            await Task.Delay(Pause, client.Options.Clock, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <returns>Null if the client is served.</returns>
    private async Task<string?> FindTroubleAsync(CancellationToken cancel)
    {
        var present = client.Present;
        if (present.Status != ConnectionStatus.Connected)
            return $"it looks for a host: {client.Calls.Trouble.Why}";

        // The service of Checkpoint.Testing has no hosts to describe.
        var question = client.Calls.Make(new SessionProtocol.GetNodeStatus(), AnswerMax, expected: AisStatus.NotSupported);
        return await client.Calls.RunAsync(question, cancel).ConfigureAwait(false) switch
        {
            { Body: SessionProtocol.NodeStatus { Serving: false } } =>
                $"{present.HostName} does not serve: it reaches no majority of the hosts, or waits for their stores",
            var silence when silence.Status.IsOutage() => $"{present.HostName} does not answer: {silence.Reason}",
            _ => null,
        };
    }

    /// <returns>Null while the trouble may still be a failover.</returns>
    private HealthCheckResult? Judge(string? trouble)
    {
        lock (_gate)
        {
            var now = Clock.GetTimestamp();
            if (trouble is null)
            {
                (_servedAt, _failingSince) = (now, null);
                return HealthCheckResult.Healthy($"{client.HostName} serves this client");
            }

            _failingSince ??= now;
            if (_servedAt is not { } servedAt || Clock.GetElapsedTime(_failingSince.Value) >= FailoverMax)
                return HealthCheckResult.Degraded(trouble);
            return Clock.GetElapsedTime(servedAt) < FailoverMax ? HealthCheckResult.Healthy($"it may be a failover: {trouble}") : null;
        }
    }

    /// <summary>A mock has no host that could be asked, so its status alone decides.</summary>
    private sealed class StatusCheck(ICheckpointClient mock) : IHealthCheck
    {
        public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
            Task.FromResult(mock.Status switch
            {
                ConnectionStatus.Connected => HealthCheckResult.Healthy($"{mock.HostName} serves this client"),
                ConnectionStatus.Closed => new HealthCheckResult(context.Registration.FailureStatus, "the client is closed"),
                _ => HealthCheckResult.Degraded("it looks for a host"),
            });
    }
}
