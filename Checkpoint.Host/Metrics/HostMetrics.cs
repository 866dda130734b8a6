using System.Diagnostics;
using System.Globalization;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Host.Metrics.MetricKind;

namespace Checkpoint.Host.Metrics;

/// <summary>Everything that a host measures. docs/OPERATIONS.md says what to make of it.</summary>
public static class HostMetrics
{
    private const double Nanoseconds = AisTime.NanosecondsPerSecond;

    /// <summary>Read once: it is derived from the wall clock, and a step of that clock must not look like a restart.</summary>
    private static readonly Lazy<long> StartTime = new(() =>
    {
        using var process = Process.GetCurrentProcess();
        return new DateTimeOffset(process.StartTime).ToUnixTimeSeconds();
    });

    public static readonly IReadOnlyList<Metric> All =
    [
        new("checkpoint_serving", Gauge, "", "1 while this host serves: it is in a view and holds its lease. 0 also while it starts or hangs.",
            reading => [new Sample(reading.Agent is { Serving: true } ? 1 : 0, "")]),
        OfAgent("checkpoint_view_number", Gauge, "", "Number of the view: each change of view adds one.", agent => agent.ViewNumber),
        OfAgent("checkpoint_view_hosts", Gauge, "", "Hosts of the view.", agent => agent.ViewHosts.Count),
        OfAgent("checkpoint_view_hosts_unheard", Gauge, "", "Hosts of the view that do not respond.", agent => agent.Unheard.Count),
        OfAgent("checkpoint_view_hosts_ready", Gauge, "", "Hosts of the view that hold every checkpoint, in memory and in their store.",
            agent => agent.Hosts.Rows.Count(row => row.Readiness == HostReadiness.Ready)),
        OfAgent("checkpoint_cluster_protocol", Gauge, "", "The host protocol that the cluster uses.", agent => agent.Hosts.Protocol),
        new("checkpoint_cluster_protocol_possible", Gauge, "", "The protocol to which 'checkpoint upgrade' can raise the cluster now.",
            reading => reading is { Agent: { } agent, Counters: { } counters }
                ? [new Sample(agent.Hosts.PossibleProtocol(counters.Missing.Count), "")]
                : []),
        OfAgents("checkpoint_host_release", Gauge, "", "1 for each host of the view; the label is its release.",
            agent => agent.Hosts.Rows.Where(row => row.Release is not null)
                .Select(row => new Sample(1, "", new("host", row.Host.Address), new("version", row.Release!.Version)))),
        OfCounters("checkpoint_host_missing", Gauge, "", "1 for each former or current member that does not respond or has left.",
            counters => counters.Missing.Select(missing => new Sample(1, "", new("host", missing.Host.Address), new("node", missing.NodeName)))),
        OfAgent("checkpoint_checkpoints", Gauge, "", "Checkpoints that this host holds.", agent => agent.Checkpoints),
        OfAgent("checkpoint_checkpoints_ordered", Gauge, "", "Checkpoints for which this host is the primary.", agent => agent.Ordered),
        OfAgent("checkpoint_checkpoints_set_aside", Gauge, "",
            "Replicas that this host has quarantined because it could not apply an update.", agent => agent.SetAside),
        OfCounters("checkpoint_last_loss_checkpoints", Gauge, "", "Checkpoints that ended in the last loss because no host had a replica; 0: there was no loss.",
            counters => [new Sample(counters.LastLoss?.Count ?? 0, "")]),
        OfCounters("checkpoint_last_loss_timestamp_seconds", Gauge, "s", "When a starting host found that loss, in seconds since 1970 UTC; 0: there was no loss.",
            counters => [new Sample(Math.Floor((counters.LastLoss?.FoundAt ?? 0) / Nanoseconds), "")]),
        OfCounters("checkpoint_replica_differences_total", Counter, "", "Times that this host found replicas with different content after the same update.",
            counters => [new Sample(counters.ReplicaDifferences(), "")]),
        OfAgent("checkpoint_sections", Gauge, "", "Sections that this host holds.", agent => agent.Sections),
        OfAgent("checkpoint_memory_used_bytes", Gauge, "By", "Memory of sections and logs.", agent => agent.BytesUsed),
        OfAgent("checkpoint_memory_limit_bytes", Gauge, "By", "The limit of that memory.", agent => agent.BytesMax),
        OfCounters("checkpoint_memory_content_bytes", Gauge, "By", "Native memory that holds sections now, with dead records and snapshots.",
            counters => [new Sample(counters.ContentBytes(), "")]),
        OfCounters("checkpoint_gc_pause_seconds", Histogram, "s", "Pauses of the garbage collector.", counters => OfSpread(counters.Pauses.Durations.Read())),
        OfCounters("checkpoint_gc_pause_longest_seconds", Gauge, "s", "The longest of them since the host started.", counters => [new Sample(counters.Pauses.Longest / Nanoseconds, "")]),
        OfCounters("checkpoint_entities", Gauge, "", "Entities that run on this host: those that are not passivated.", counters => [new Sample(counters.Entities, "")]),
        OfCounters("checkpoint_clients", Gauge, "", "Programs that have a session at this host.", counters => [new Sample(counters.Clients, "")]),
        OfCounters("checkpoint_relays", Gauge, "", "Relays that are connected to this host.", counters => [new Sample(counters.Relays.Count, "")]),
        OfCounters("checkpoint_call_seconds", Histogram, "s", "Calls of clients by kind and AIS code, from when the host has them to their answer.", OfCalls),
        OfAgents("checkpoint_replication_round_seconds", Histogram, "s",
            "Commit latency: from when this host, as the primary, logs an update until every host has it.", agent => OfSpread(agent.Rounds)),
        OfAgents("checkpoint_takeover_seconds", Histogram, "s", "Failover time: from a failed host's last message until the new view is decided, and from then until it serves.",
            agent => OfSpread(agent.Decided, Phase("decide")).Concat(OfSpread(agent.Started, Phase("start")))),
        OfLinks("checkpoint_link_up", Gauge, "", "1 while both hosts have a connection to send small messages on.", link => link.Row.Control == (SessionProtocol.LinkEnds.In | SessionProtocol.LinkEnds.Out) ? 1 : 0),
        OfLinks("checkpoint_link_sent_bytes_total", Counter, "By", "Bytes sent to another host.", link => link.Row.BytesSent),
        OfLinks("checkpoint_link_received_bytes_total", Counter, "By", "Bytes received from another host.", link => link.Row.BytesReceived),
        OfLinks("checkpoint_link_queued_bytes", Gauge, "By", "Bytes of large messages that wait for another host.", link => link.QueuedBytes),
        OfLinks("checkpoint_link_round_trip_seconds", Gauge, "s", "From a heartbeat to its answer: median of the last eight.", link => link.Row.RoundTrip / Nanoseconds),
        OfAgents("checkpoint_link_delay_seconds", Gauge, "s", "The mean round trip between two hosts, or how long large messages have been stuck.",
            agent => agent.Delays.Select(link => new Sample(link.Delay / Nanoseconds, "", new("one", link.One.Address), new("other", link.Other.Address)))),
        OfAlarms("checkpoint_link_slow", "1 while the delay of a link stays above checkpoint.replication.delay-max."),
        OfAgents("checkpoint_commits_stuck", Gauge, "", "1 for a host of the view while commits are stuck because they wait for it.",
            agent => agent.ViewHosts.Select(host => new Sample(agent.Awaited.Contains(host) ? 1 : 0, "", new KeyValuePair<string, object?>("host", host.Address)))),
        OfAlarms("checkpoint_host_slow", "1 while a host slows the cluster, has left for that reason, or is on probation."),
        OfAgents("checkpoint_heartbeat_gap_seconds", Histogram, "s",
            "Time between two heartbeats from another host.", agent => Links(agent).SelectMany(link => OfSpread(link.Gaps, HostOf(link)))),
        OfAlarms("checkpoint_journal_behind", "1 while the journal lacks this host's view."),
        OfAlarms("checkpoint_journal_degraded", "1 while a member of etcd is missing, or the journal is slow or cannot be written."),
        OfAgent("checkpoint_journal_losses_total", Counter, "", "Times that this host found the journal without its view.", agent => agent.JournalLosses),
        OfAlarms("checkpoint_second_cluster", "1 while this host does not serve because a seed serves another cluster."),
        OfAgent("checkpoint_sections_fill_ratio", Gauge, "",
            "The highest share of its MaxSections that a checkpoint uses, without caches and full ones.", agent => agent.SectionsFill),
        OfAlarms("checkpoint_limit_reached", "1 while a limit of a checkpoint has refused writes in the last minute."),
        OfAlarms("checkpoint_changes_missed", "1 while a C program's own copy of a checkpoint may lack changes."),
        OfAlarms("checkpoint_clients_refused", "1 after a limit on clients has refused one, until some have left."),
        OfAlarms("checkpoint_socket_lost", "1 while the local socket is removed and cannot be made again."),
        OfAlarms("checkpoint_certificate_expiring", "1 while a certificate of a host of the view is due for renewal, or has expired."),
        OfAlarms("checkpoint_clocks_differ", "1 while the clock of another host is more than a second from this host's."),
        OfAlarms("checkpoint_users_differ", "1 while two hosts have different Redis users."),
        .. OfMirrors(reading => reading.Agent?.Mirrors ?? []),
        OfStore("checkpoint_store_failing", "", "1 while this host's store cannot be written, or is more than 10 s behind.", store => store.IsFailing ? 1 : 0),
        OfStore("checkpoint_store_lag_seconds", "s", "Age of the oldest change that this host's store lacks.", store => store.Lag / Nanoseconds),
        OfStore("checkpoint_store_bytes", "By", "Size of this host's store.", store => store.Bytes),
        OfStore("checkpoint_stores_missing", "", "Stores that a restore waits for.", store => store.Missing),
        new("checkpoint_journal_away", Gauge, "", "1 while the journal is unavailable: the last access failed.",
            reading => reading.Agent is { } agent ? [new Sample(agent.JournalAway ? 1 : 0, "")] : reading.AwaitsJournal ? [new Sample(1, "")] : []),
        OfCounters("checkpoint_journal_write_seconds", Histogram, "s",
            "Latency of writes of checkpoint metadata to the journal.", counters => OfSpread(counters.JournalWrites.Read())),
        new("checkpoint_certificate_expiry_timestamp_seconds", Gauge, "s", "When this host's certificate or its authority expires, in seconds since 1970 UTC; 0: it has no TLS.",
            reading => reading.Counters is null ? [] : [new Sample(reading.CertificateExpires?.ToUnixTimeSeconds() ?? 0, "")]),
        .. RedisMetrics.All,
        new("checkpoint_build_info", Gauge, "", "Always 1; the label is this host's release.", _ => [new Sample(1, "", new KeyValuePair<string, object?>("version", NodeOptions.Release))]),
        new("process_resident_memory_bytes", Gauge, "By", "Memory of the process.", _ => [new Sample(Environment.WorkingSet, "")]),
        new("process_cpu_seconds_total", Counter, "s", "Processor time of the process.", _ => [new Sample(Environment.CpuUsage.TotalTime.TotalSeconds, "")]),
        new("process_start_time_seconds", Gauge, "s", "When the process started, in seconds since 1970 UTC.", _ => [new Sample(StartTime.Value, "")]),
    ];

    /// <summary>It is 1 during each kind of alarm that names it in <see cref="AlarmKind.All"/>.</summary>
    private static Metric OfAlarms(string name, string help) =>
        OfAgent(name, Gauge, "", help, agent => agent.Alarms.Any(alarm => AlarmKind.Of(alarm.Kind).Metric == name) ? 1 : 0);

    /// <summary>A mirror has these too, so that one alert serves both sites.</summary>
    internal static Metric[] OfMirrors(Func<HostReading, IEnumerable<MirrorReport>> reports)
    {
        return
        [
            Of("checkpoint_mirror_lag_seconds", "s", "Age of the oldest write that a mirror's store may lack.", report => report.LagSeconds),
            Of("checkpoint_mirror_behind", "", "1 while a mirror has no copy, one that is older than its lag-max, or that of another cluster.",
                report => report.IsBehind ? 1 : 0),
            Of("checkpoint_mirror_kept", "", "1 while a mirror has an export of content that the cluster lacks.",
                report => report.Warnings.HasFlag(MirrorWarnings.KeepsExports) ? 1 : 0),
            Of("checkpoint_mirror_kept_full", "", "1 while a mirror's exports are at their bound, so that it makes no further one.",
                report => report.Warnings.HasFlag(MirrorWarnings.ExportsAreFull) ? 1 : 0),
            Of("checkpoint_mirror_promoted", "", "1 once the promotion of a mirror has begun.",
                report => report.IsPromoted || report.HasMoved ? 1 : 0),
        ];

        Metric Of(string name, string unit, string help, Func<MirrorReport, double> value) => new(name, Gauge, unit, help, reading =>
            reports(reading).Select(report => new Sample(value(report), "", new KeyValuePair<string, object?>("mirror", report.Name))));
    }

    private static Metric OfAgents(string name, MetricKind kind, string unit, string help, Func<ReplicaAgentProtocol.AgentFigures, IEnumerable<Sample>> of) =>
        new(name, kind, unit, help, reading => reading.Agent is { } agent ? of(agent) : []);

    private static Metric OfAgent(string name, MetricKind kind, string unit, string help, Func<ReplicaAgentProtocol.AgentFigures, double> of) =>
        OfAgents(name, kind, unit, help, agent => [new Sample(of(agent), "")]);

    private static Metric OfStore(string name, string unit, string help, Func<SessionProtocol.StoreFigures, double> of) =>
        OfAgents(name, Gauge, unit, help, agent => [new Sample(agent.Store is { } store ? of(store) : 0, "")]);

    private static Metric OfCounters(string name, MetricKind kind, string unit, string help, Func<HostCounters, IEnumerable<Sample>> of) =>
        new(name, kind, unit, help, reading => reading.Counters is { } counters ? of(counters) : []);

    /// <param name="of">Null: it is not known yet.</param>
    private static Metric OfLinks(string name, MetricKind kind, string unit, string help, Func<ReplicaAgentProtocol.LinkFigures, double?> of) =>
        OfAgents(name, kind, unit, help, agent => Links(agent).Where(link => of(link) is not null).Select(link => new Sample(of(link)!.Value, "", HostOf(link))));

    /// <summary>One an address: while a host restarts, its old run may still be known beside the new one.</summary>
    private static IEnumerable<ReplicaAgentProtocol.LinkFigures> Links(ReplicaAgentProtocol.AgentFigures agent) =>
        agent.Links.GroupBy(link => link.Row.Host.Address).Select(runs => runs.MaxBy(link => link.Row.Control)!);

    private static KeyValuePair<string, object?> HostOf(ReplicaAgentProtocol.LinkFigures link) => new("host", link.Row.Host.Address);

    private static KeyValuePair<string, object?> Phase(string name) => new("phase", name);

    private static IEnumerable<Sample> OfCalls(HostCounters counters) => counters.Calls.Read().SelectMany(calls => OfSpread(
        calls.Durations, new("call", CallTimes.WordOf(calls.Kind)), new("code", AisStatusText.WordOf(calls.Code))));

    internal static IEnumerable<Sample> OfSpread(Spread spread, params KeyValuePair<string, object?>[] labels)
    {
        var count = 0L;
        for (var bucket = 0; bucket < spread.Counts.Count; bucket++)
        {
            count += spread.Counts[bucket];
            var upper = bucket < Durations.Bounds.Length ? (Durations.Bounds[bucket] / (decimal)Nanoseconds).ToString("0.#########", CultureInfo.InvariantCulture) : "+Inf";
            yield return new Sample(count, "_bucket", [.. labels, new("le", upper)]);
        }

        yield return new Sample(spread.Sum / Nanoseconds, "_sum", labels);
        yield return new Sample(count, "_count", labels);
    }
}
