using System.Diagnostics.Metrics;
using System.Text.RegularExpressions;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Host.Metrics;
using Checkpoint.Protocol;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Host.Metrics;

public sealed partial class HostMetricsTests
{
    private static readonly HostId Self = new("127.0.0.1:1", 1);

    [Fact(DisplayName = "Prometheus' text: buckets count upwards, labels name call, code and host, one series for each host's address")]
    public void Text()
    {
        var text = PrometheusText.Of(HostMetrics.All, Reading());

        Assert.Contains("""
            # HELP checkpoint_call_seconds Calls of clients by kind and AIS code, from when the host has them to their answer.
            # TYPE checkpoint_call_seconds histogram
            checkpoint_call_seconds_bucket{call="section_create",code="NOT_EXIST",le="0.000005"} 1
            checkpoint_call_seconds_bucket{call="section_create",code="NOT_EXIST",le="0.00001"} 2
            """, text, StringComparison.Ordinal);
        Assert.Contains("""
            checkpoint_call_seconds_bucket{call="section_create",code="NOT_EXIST",le="10"} 2
            checkpoint_call_seconds_bucket{call="section_create",code="NOT_EXIST",le="+Inf"} 3
            checkpoint_call_seconds_sum{call="section_create",code="NOT_EXIST"} 11.00001
            checkpoint_call_seconds_count{call="section_create",code="NOT_EXIST"} 3
            """, text, StringComparison.Ordinal);
        Assert.Contains("checkpoint_link_sent_bytes_total{host=\"127.0.0.1:2\"} 7\n", text, StringComparison.Ordinal);
        Assert.Contains("checkpoint_host_missing{host=\"127.0.0.1:3\",node=\"node3\"} 1\n", text, StringComparison.Ordinal);
        var series = text.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#').Select(line => line[..line.LastIndexOf(' ')]).ToList();
        Assert.Equal(series.Distinct(), series);
    }

    [Fact(DisplayName = "A host that has not joined says that it does not serve, and tells of its process and its release")]
    public void Before_the_start()
    {
        var text = PrometheusText.Of(HostMetrics.All, new HostReading(null, null));

        Assert.Contains("\ncheckpoint_serving 0\n", text, StringComparison.Ordinal);
        Assert.Contains("process_start_time_seconds", Names(text));
        Assert.All(Names(text), name => Assert.Matches("^(process_.*|checkpoint_build_info|checkpoint_serving)$", name));
    }

    [Theory(DisplayName = "A danger's metric is 1 exactly while its alarm is raised")]
    [InlineData(Checkpoint.Protocol.Alarm.CertificateExpiring, "checkpoint_certificate_expiring")]
    [InlineData(Checkpoint.Protocol.Alarm.CertificateExpired, "checkpoint_certificate_expiring")]
    [InlineData(Checkpoint.Protocol.Alarm.ClocksDiffer, "checkpoint_clocks_differ")]
    [InlineData(Checkpoint.Protocol.Alarm.UsersDiffer, "checkpoint_users_differ")]
    [InlineData(Checkpoint.Protocol.Alarm.JournalDegraded, "checkpoint_journal_degraded")]
    public void Dangers(string kind, string metric)
    {
        var quiet = Reading();
        var alarmed = quiet with { Agent = quiet.Agent! with { Alarms = [new(kind, "", "", [])] } };

        Assert.Contains($"\n{metric} 0\n", PrometheusText.Of(HostMetrics.All, quiet), StringComparison.Ordinal);
        Assert.Contains($"\n{metric} 1\n", PrometheusText.Of(HostMetrics.All, alarmed), StringComparison.Ordinal);
    }

    [Fact(DisplayName = "Each mirror has its lag, and is behind or promoted, but never both")]
    public void Mirrors()
    {
        const long Second = AisTime.NanosecondsPerSecond;
        var late = new MirrorReport("late", MirrorState.Following, "", "node1", HasRound: true, Lag: 31 * Second, LagMax: 30 * Second);
        var reading = Reading();
        reading = reading with { Agent = reading.Agent! with { Mirrors = [late, late with { Name = "done", State = MirrorState.Promoted }] } };

        var lines = PrometheusText.Of(HostMetrics.All, reading).Split('\n');

        string[] expected =
        [
            """lag_seconds{mirror="late"} 31""", """lag_seconds{mirror="done"} 31""", """behind{mirror="late"} 1""",
            """behind{mirror="done"} 0""", """promoted{mirror="late"} 0""", """promoted{mirror="done"} 1""",
        ];
        Assert.All(expected, series => Assert.Contains($"checkpoint_mirror_{series}", lines));
    }

    [Fact(DisplayName = "The Meter Checkpoint has the same series")]
    public void Instruments()
    {
        using var meter = new HostMeter(HostMetrics.All, Reading);
        using var listener = new MeterListener();
        Dictionary<Meter, int> counts = []; // Other tests run hosts in this process, each with a meter of its own.
        listener.InstrumentPublished = (instrument, own) =>
        {
            if (instrument.Meter.Name == HostMeter.Name && instrument.IsObservable) // Clients of other tests record their calls at any moment, in their threads.
                own.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<double>((instrument, _, _, _) => counts[instrument.Meter] = counts.GetValueOrDefault(instrument.Meter) + 1);
        listener.Start();
        listener.RecordObservableInstruments();

        Assert.Contains(PrometheusText.Of(HostMetrics.All, Reading()).Split('\n', StringSplitOptions.RemoveEmptyEntries).Count(line => line[0] != '#'), counts.Values);
    }

    [Fact(DisplayName = "Alerts use only metrics that exist")]
    public void Alarms()
    {
        var alarms = Alarm().Matches(Repository.Read("packaging/prometheus-alerts.yml"))
            .Select(match => (Name: match.Groups[1].Value, Expression: Space().Replace(match.Groups[2].Value.Trim(), " "))).ToList();
        var metrics = HostMetrics.All.Select(metric => metric.Name).ToHashSet();
        var ofRelays = Metric().Matches(Repository.Read("Checkpoint.Host/Relay/RelayPages.cs"));
        metrics.UnionWith(ofRelays.Select(match => match.Value));

        Assert.NotEmpty(alarms);
        Assert.All(alarms.SelectMany(alarm => Metric().Matches(alarm.Expression)), match => Assert.Contains(match.Groups[1].Value, metrics));
    }

    [Fact(DisplayName = "Every query of the Grafana dashboard asks for metrics that there are, of the hosts that were chosen")]
    public void Dashboard()
    {
        using var dashboard = System.Text.Json.JsonDocument.Parse(Repository.Read("packaging/grafana-dashboard.json"));
        var queries = dashboard.RootElement.GetProperty("panels").EnumerateArray()
            .SelectMany(panel => panel.GetProperty("targets").EnumerateArray()).Select(target => target.GetProperty("expr").GetString()!).ToList();
        var metrics = HostMetrics.All.Select(metric => metric.Name).ToHashSet();

        Assert.All(queries, query => Assert.Contains("{job=\"$job\", instance=~\"$host\"", query, StringComparison.Ordinal));
        var asked = queries.SelectMany(query => Metric().Matches(query)).Select(match => match.Groups[1].Value).ToHashSet();
        Assert.Subset(metrics, asked);
        Assert.True(asked.Count > metrics.Count / 2, $"it asks for {asked.Count} of {metrics.Count}");
    }

    internal static HostReading Reading()
    {
        var counters = new HostCounters();
        foreach (var nanoseconds in new[] { 4_000, 6_000, 11_000_000_000 })
            counters.Calls.Record(CallKind.SectionCreate, AisStatus.NotExist, nanoseconds);
        counters.Missing = [new("node3", new HostId("127.0.0.1:3", 1), 0, HasLeft: false)];
        var none = new Durations().Read();
        return new HostReading(
            new ReplicaAgentProtocol.AgentFigures(0, 3, [Self], [], true, false, 1, 1, 0, 2, 10, 20, none, none, none, [Link(1, SessionProtocol.LinkEnds.None, 5), Link(2, SessionProtocol.LinkEnds.In | SessionProtocol.LinkEnds.Out, 7)]),
            counters);

        ReplicaAgentProtocol.LinkFigures Link(int uid, SessionProtocol.LinkEnds ends, long sent) =>
            new(new SessionProtocol.LinkRow(new HostId("127.0.0.1:2", uid), ends, ends, sent, 0, null, new(0, 0, 0, 0, 0)), 0, none);
    }

    private static IEnumerable<string> Names(string text) => Type().Matches(text).Select(match => match.Groups[1].Value);

    /// <summary>Its name, and its expression on one line or folded over several.</summary>
    [GeneratedRegex(@"^ +- alert: (\w+)\n +expr: (?:>-)?((?:.|\n {10})+)", RegexOptions.Multiline)]
    private static partial Regex Alarm();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Space();

    [GeneratedRegex(@"\b(checkpoint_[a-z_]+?)(_count|_bucket|_sum)?\b")]
    private static partial Regex Metric();

    [GeneratedRegex("^# TYPE ([a-z_]+) ", RegexOptions.Multiline)]
    private static partial Regex Type();
}
