using System.Diagnostics.Metrics;
using System.Runtime.CompilerServices;

namespace Checkpoint.Client.Connection;

/// <summary>A gauge of this process. Its sources are read only when a listener asks.</summary>
internal sealed class ClientGauges
{
    /// <summary>Weak, so that a client which nobody has disposed of can still be collected.</summary>
    private readonly ConditionalWeakTable<Source, object?> _sources = [];

    /// <param name="combine">Makes one value of all sources with the same label, since a series can have only one.</param>
    private ClientGauges(string name, string? unit, string help, string label, Func<IEnumerable<double>, double> combine) =>
        CallTelemetry.Meter.CreateObservableGauge(
            name,
            () => _sources.Select(entry => entry.Key)
                .GroupBy(source => source.Label, source => source.Read())
                .Select(series => new Measurement<double>(combine(series), new KeyValuePair<string, object?>(label, series.Key))),
            unit,
            help);

    public static ClientGauges Connected { get; } =
        new("checkpoint.client.connected", null, "1 while the client has a session at a host.", "checkpoint.hosts", Enumerable.Min);

    public static ClientGauges Leader { get; } =
        new("checkpoint.client.leader", null, "1 while this instance leads, 0 in standby.", "checkpoint.leadership", Enumerable.Max);

    public static ClientGauges FollowerLag { get; } =
        new("checkpoint.client.follower.lag", "s", "How far a follower's copy may be behind.", "db.collection.name", Enumerable.Max);

    /// <param name="label">The value of the gauge's one label.</param>
    /// <returns>The caller must keep it. The source is read until it is disposed of.</returns>
    public IDisposable Add(string label, Func<double> read)
    {
        var source = new Source(this, label, read);
        _sources.Add(source, null);
        return source;
    }

    private sealed class Source(ClientGauges gauge, string label, Func<double> read) : IDisposable
    {
        public string Label => label;

        public double Read() => read();

        public void Dispose() => gauge._sources.Remove(this);
    }
}
