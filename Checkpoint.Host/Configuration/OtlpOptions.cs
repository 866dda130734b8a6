using Checkpoint.Actors.Configuration;

namespace Checkpoint.Host.Metrics;

/// <summary>The <c>otlp</c> block; checkpoint.reference.conf says why its defaults.</summary>
/// <param name="Endpoint">Of a collector; null: there is none.</param>
/// <param name="Interval">Between two exports, 1 s to 1 h.</param>
public sealed record OtlpOptions(Uri? Endpoint, TimeSpan Interval)
{
    private const string Key = "otlp.endpoint";

    /// <summary>Reads everything; what is wrong is noted in the reader's faults.</summary>
    public static OtlpOptions Read(OptionsReader reader)
    {
        var interval = reader.Duration("otlp.interval", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1));
        var text = reader.Text(Key);
        if (text == "off")
            return new OtlpOptions(Endpoint: null, interval);
        if (Uri.TryCreate(text, UriKind.Absolute, out var endpoint) && (endpoint.Scheme == Uri.UriSchemeHttp || endpoint.Scheme == Uri.UriSchemeHttps))
            return new OtlpOptions(endpoint, interval);
        reader.Fault(Key, $"= {text}, must be off, or a URL as \"http://collector.example:4318\"");
        return new OtlpOptions(Endpoint: null, interval);
    }
}
