using Checkpoint.Protocol;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Checkpoint.Client;

/// <summary>
/// Whether the cluster has all the hosts that it had, as the one that serves this client knows it. The application works without them, with fewer copies of everything.
/// </summary>
internal sealed class MissingHostsCheck(ICheckpointClient registered) : IHealthCheck
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        if (registered.Status != ConnectionStatus.Connected)
            return HealthCheckResult.Degraded("there is no host that could be asked");
        if (registered.Unwrap() is not { } client)
            return HealthCheckResult.Healthy("this service has no hosts");
        var question = client.Calls.Make(new SessionProtocol.GetNodeMissing(), Patience, expected: AisStatus.NotSupported);
        var answer = await client.Calls.RunAsync(question, cancellationToken).ConfigureAwait(false);
        return answer switch
        {
            { Status: AisStatus.NotSupported } => HealthCheckResult.Healthy("this service has no hosts"),
            { Body: SessionProtocol.NodeMissing { Rows: [] } } => HealthCheckResult.Healthy("no host is missing"),
            { Body: SessionProtocol.NodeMissing missing } => Judge(missing.Rows),
            _ => HealthCheckResult.Degraded($"no host has said within {Patience.TotalSeconds} s which ones are missing"),
        };
    }

    /// <summary>One that was told to leave is no fault, and named all the same.</summary>
    private static HealthCheckResult Judge(IReadOnlyList<SessionProtocol.MissingRow> missing)
    {
        var text = string.Join("; ", missing.Select(host =>
            $"{host.NodeName} at {host.Host.Address} {(host.HasLeft ? "has left" : "does not answer")} since {AisTime.ToUtc(host.Since):u}"));
        return missing.All(host => host.HasLeft) ? HealthCheckResult.Healthy(text) : HealthCheckResult.Degraded(text);
    }
}
