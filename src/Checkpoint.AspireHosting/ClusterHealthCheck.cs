using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Checkpoint.AspireHosting;

/// <summary>A cluster is healthy when all its hosts are ready, and degraded when only some are.</summary>
internal sealed class ClusterHealthCheck(ClusterPorts ports) : IHealthCheck
{
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false }) { Timeout = TimeSpan.FromSeconds(5) };

    public async Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var answers = await Task.WhenAll(ports.PageAddresses.Select(page => WhyNotReadyAsync(page, cancellationToken))).ConfigureAwait(false);
        var reasons = answers.OfType<string>().ToList();
        if (reasons.Count == 0)
            return HealthCheckResult.Healthy();

        var status = reasons.Count < ports.Hosts ? HealthStatus.Degraded : HealthStatus.Unhealthy;
        return new HealthCheckResult(status, string.Join("; ", reasons));
    }

    private static async Task<string?> WhyNotReadyAsync(string address, CancellationToken cancel)
    {
        try
        {
            using var answer = await Http.GetAsync(new Uri($"http://{address}/readyz"), cancel).ConfigureAwait(false);
            var text = await answer.Content.ReadAsStringAsync(cancel).ConfigureAwait(false);
            return answer.IsSuccessStatusCode ? null : $"{address}: {text.Trim()}";
        }
        catch (Exception error) when (error is HttpRequestException or TaskCanceledException { InnerException: TimeoutException })
        {
            return $"{address}: {error.Message}";
        }
    }
}
