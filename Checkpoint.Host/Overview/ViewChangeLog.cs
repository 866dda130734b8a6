using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Host.Overview;

/// <summary>
/// The last views that one host has adopted, and why each was needed. A view says who went, but whether that was a failure is known only
/// when it serves. Pure, and not thread-safe.
/// </summary>
public sealed class ViewChangeLog
{
    public const int KeptMax = 16;

    private readonly List<Entry> _entries = [];

    /// <summary>The oldest first.</summary>
    public IReadOnlyList<ViewChange> Read() => _entries.ConvertAll(entry => entry.Change);

    /// <param name="now">Nanoseconds since 1970 UTC.</param>
    public void OnAdopted(View view, long now)
    {
        var before = _entries.LastOrDefault()?.View;
        var reason = ReasonOf(view, before, host => EvictionOf(view, host) ?? $"{host.Address} stopped or failed.");
        _entries.Add(new(view, before, new(view.Number, now, IsComplete: false, reason)));
        if (_entries.Count > KeptMax)
            _entries.RemoveAt(0);
    }

    /// <summary>Completes the reasons of this view, and of earlier ones that never served.</summary>
    public void OnServing(long number, IReadOnlyList<TakeoverRow> failovers, IReadOnlyList<AlarmSummary> alarms)
    {
        for (var index = 0; index < _entries.Count; index++)
        {
            var (view, before, change) = _entries[index];
            if (change.IsComplete || before is null || view.Number > number)
                continue;
            var reason = ReasonOf(view, before, host => DepartureOf(view, host, failovers, alarms));
            _entries[index] = new(view, before, change with { IsComplete = true, Reason = reason });
        }
    }

    private static string ReasonOf(View view, View? before, Func<HostId, string> departureOf)
    {
        var arrival = view.Previous.Any(view.Contains) ? "joined" : "started the cluster";
        List<string> sentences =
        [
            .. view.Previous.Except(view.Hosts).Select(departureOf),
            .. view.Hosts.Except(view.Previous).Select(host => $"{host.Address} {arrival}."),
        ];
        if (view.Protocol > before?.Protocol)
            sentences.Add($"The cluster was upgraded to protocol {view.Protocol}.");
        return sentences.Count > 0 ? PublicAlarms.Shortened(string.Join(' ', sentences)) : "The same hosts updated their record in the journal.";
    }

    private static string DepartureOf(View view, HostId host, IReadOnlyList<TakeoverRow> failovers, IReadOnlyList<AlarmSummary> alarms)
    {
        var eviction = EvictionOf(view, host);
        if (failovers.LastOrDefault(row => row.Without == host) is { } failover)
        {
            var cause = eviction ?? $"{host.Address} failed: its process ended or was declared dead.";
            return $"{cause} The failover took {failover.Served / AisTime.NanosecondsPerMillisecond} ms.";
        }

        var slow = alarms.FirstOrDefault(alarm => alarm.Kind == Alarm.HostSlow && alarm.Subject == host.Address);
        return eviction ?? (slow is null ? $"{host.Address} left without a failover." : $"{slow.Text}.");
    }

    /// <returns>Null if the host was known to have ended.</returns>
    private static string? EvictionOf(View view, HostId host)
    {
        if (view.GossipEviction?.Host == host)
            return $"{host.Address} was evicted: Akka's gossip could not reach it.";
        return view.Dead.Contains(host) ? null : $"{host.Address} was evicted: it did not answer in time.";
    }

    /// <param name="Before">The view that this host had adopted before; null for its first one.</param>
    private sealed record Entry(View View, View? Before, ViewChange Change);
}
