using System.Net.Sockets;
using System.Runtime.CompilerServices;
using Checkpoint.Transport.Tcp;
using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Checkpoint.Host.Metrics;

/// <summary>
/// Sends the metrics of <see cref="HostMeter"/> to an OpenTelemetry collector. For the program <c>checkpointd</c>: an application with a host inside exports
/// them with its own.
/// </summary>
public static class MetricExport
{
    /// <summary>For one export; then the collector counts as not there.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    /// <param name="say">Is told when exports begin to fail, and when they succeed again.</param>
    /// <returns>Exports once more when it is disposed of; null where no collector is configured, and then nothing of OpenTelemetry is loaded.</returns>
    public static IDisposable? Start(OtlpOptions options, string nodeName, Action<string> say) =>
        options.Endpoint is { } endpoint ? Start(endpoint, options.Interval, nodeName, say) : null;

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static MeterProvider Start(Uri endpoint, TimeSpan interval, string nodeName, Action<string> say) => Sdk.CreateMeterProviderBuilder()
        .ConfigureResource(resource => resource.AddService("checkpointd", serviceInstanceId: nodeName))
        .AddMeter(HostMeter.Name)
        .AddOtlpExporter((exporter, reader) =>
        {
            exporter.Endpoint = new Uri($"{endpoint.AbsoluteUri.TrimEnd('/')}/v1/metrics");
            exporter.Protocol = OtlpExportProtocol.HttpProtobuf;
            exporter.HttpClientFactory = () => new HttpClient(new Outcomes(exporter.Endpoint, say)) { Timeout = Patience };
            reader.PeriodicExportingMetricReaderOptions.ExportIntervalMilliseconds = (int)interval.TotalMilliseconds;
        })
        .Build();

    private static async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
    {
        var socket = await TcpConnector.ConnectAsync(context.DnsEndPoint.Host, context.DnsEndPoint.Port, cancel).ConfigureAwait(false);
        return new NetworkStream(socket, ownsSocket: true);
    }

    /// <summary>The exporter keeps its failures to itself.</summary>
    private sealed class Outcomes(Uri endpoint, Action<string> say) : DelegatingHandler(new SocketsHttpHandler { ConnectCallback = ConnectAsync })
    {
        private string _last = "";

        protected override HttpResponseMessage Send(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Told(() => Task.FromResult(base.Send(request, cancellationToken))).GetAwaiter().GetResult();

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Told(() => base.SendAsync(request, cancellationToken));

        private async Task<HttpResponseMessage> Told(Func<Task<HttpResponseMessage>> send)
        {
            try
            {
                var response = await send().ConfigureAwait(false);
                Tell(response.IsSuccessStatusCode ? "" : $"it answers {(int)response.StatusCode} {response.ReasonPhrase}");
                return response;
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                Tell(e is HttpRequestException ? e.Message : $"no answer within {Patience.TotalSeconds} s");
                throw;
            }
        }

        private void Tell(string trouble)
        {
            if (trouble == _last)
                return;
            _last = trouble;
            say(trouble.Length == 0 ? $"metrics are sent to {endpoint} again" : $"metrics cannot be sent to {endpoint}: {trouble}");
        }
    }
}
