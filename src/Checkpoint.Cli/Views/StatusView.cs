using System.Text.Json;
using Checkpoint.Cli.Output;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>status</c> shows: the view, its hosts, the journal, and which host orders which checkpoint.</summary>
/// <param name="checkpoints">From the same host, asked on the same connection right after <paramref name="status"/>.</param>
/// <param name="limits">Of the host that answered.</param>
/// <param name="links">See <see cref="LinksView"/>.</param>
/// <param name="missing">Hosts that were there; null: the host is older than the question.</param>
public sealed class StatusView(
    SessionProtocol.NodeStatus status,
    IReadOnlyList<SessionProtocol.CheckpointRow> checkpoints,
    IReadOnlyList<SessionProtocol.LimitRow> limits,
    ClocksView clocks,
    IReadOnlyList<SessionProtocol.LinkRow>? links,
    IReadOnlyList<SessionProtocol.MissingRow>? missing)
{
    private const int NamesShownMax = 4;
    private const string WhatWaits = "create, unlink, first open, last close and view changes wait; reads and updates continue";
    private const string OnlyViewsWait = "failovers and joins wait; all calls continue";

    /// <summary>Null: there was none, or the host is older than the question.</summary>
    public SessionProtocol.Loss? LastLoss { get; init; }

    public IReadOnlyList<Alarm> Alarms { get; init; } = [];

    /// <summary>Null: the host is older than the question.</summary>
    public SessionProtocol.NodeStore? Store { get; init; }

    public IReadOnlyList<SessionProtocol.LinkDelay> Delays { get; init; } = [];

    public HostsView Hosts { get; init; } = new(status, null, 0);

    public RelaysView Relays { get; init; } = new(null);

    /// <summary>Null before host protocol 9.</summary>
    internal MirrorProtocol.NodeMirrors? Mirrors { get; init; }

    public RedisView Redis { get; init; } = new(null);

    private string WhatGoesOn => !status.Serving ? "" : $": {(status.Journal is "etcd" or "kubernetes" ? OnlyViewsWait : WhatWaits)}";

    private LinksView Links => new(links, host => status.Nodes.FirstOrDefault(node => node.Host == host)?.NodeName ?? host.Address)
    {
        Delays = [.. Delays.Where(link => link.Has(status.Host))],
    };

    public void WriteText(TextWriter to, Style style)
    {
        var serving = status.Serving ? style.Good("serving") : style.Bad("not serving");
        if (status.Serving && Alarms.Any(alarm => alarm.Kind == Alarm.CommitsStuck))
            serving = style.Bad("commits are stuck");
        to.WriteLine($"view {status.ViewNumber}, {serving}, {HostCount.Of(status, missing)}; answered by {style.Bold(status.NodeName)}{Relays.Through}");
        to.WriteLine($"journal {status.Journal}{(status.JournalAway ? $", {style.Bad("unavailable")}{WhatGoesOn}" : "")}");
        if (Store?.Figures is { } store)
            to.WriteLine(FormattableString.Invariant($"store {Store.Directory}: {store.Checkpoints} checkpoints, {SizeText.Of(store.Bytes)}, {store.Lag / 1e9:0.0} s behind"));
        Hosts.WriteText(to, style);
        foreach (var alarm in Alarms)
            to.WriteLine($"{style.Bad("alarm")} {alarm.What}{Environment.NewLine}  next: {alarm.Advice}");
        to.WriteLine($"checkpoints {status.Checkpoints}, memory {SizeText.Of(status.BytesUsed)} of {SizeText.Of(status.BytesMax)}");
        if (LastLoss is not null)
            to.WriteLine($"{style.Bad("lost")} {LossView.TextOf(LastLoss)}");
        var aside = SetAside().ToList();
        if (aside.Count > 0)
            to.WriteLine($"{style.Bad("quarantined")} {aside.Count}: {Shown(aside)}");
        if (clocks.Warning is { } apart)
            to.WriteLine($"{style.Bad("clocks")} {apart}");
        foreach (var host in missing ?? [])
            to.WriteLine($"{style.Bad("missing")} {host.NodeName} at {host.Host.Address} since {DurationText.OfTime(host.Since)}: {(host.HasLeft ? "it has left" : "it does not answer")}");
        WriteLimits(to, style);
        to.WriteLine();
        WriteNodes(to, style);
        Links.WriteText(to, style);
        Relays.WriteText(to, style);
        MirrorView.WriteText(to, Mirrors);
        Redis.WriteText(to, style);
        if (status.Sessions.Count == 0)
            return;

        to.WriteLine();
        var clients = new TextTable("CLIENT", ">HANDLES", "SESSION");
        foreach (var session in status.Sessions)
            clients.Add(session.ClientName, session.Handles.ToString(), session.Session.ToString());
        clients.Write(to, style);
    }

    public void WriteJson(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteString("node", status.NodeName);
        json.WriteString("host", status.Host.ToString());
        json.WriteNumber("view", status.ViewNumber);
        json.WriteBoolean("serving", status.Serving);
        json.WriteString("journal", status.Journal);
        json.WriteBoolean("journalAway", status.JournalAway);
        Hosts.WriteJson(json);
        WriteStore(json);
        WriteAlarms(json);
        json.WriteNumber("checkpoints", status.Checkpoints);
        json.WriteNumber("bytesUsed", status.BytesUsed);
        json.WriteNumber("bytesMax", status.BytesMax);
        json.WriteStartArray("setAside");
        foreach (var name in SetAside())
            json.WriteStringValue(name);

        json.WriteEndArray();
        json.WriteStartArray("limits");
        foreach (var limit in limits)
        {
            json.WriteStartObject();
            json.WriteString("key", limit.Key);
            json.WriteNumber("configured", limit.Configured);
            json.WriteNumber("effective", limit.Effective);
            json.WriteString("bound", limit.Bound);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteStartArray("nodes");
        foreach (var node in status.Nodes)
            WriteNode(json, node);
        json.WriteEndArray();
        WriteMissing(json);
        LossView.WriteJson(json, LastLoss);
        Links.WriteJson(json);
        Relays.WriteJson(json);
        MirrorView.WriteJson(json, Mirrors);
        Redis.WriteJson(json);
        json.WriteStartArray("sessions");
        foreach (var session in status.Sessions)
        {
            json.WriteStartObject();
            json.WriteString("session", session.Session.ToString());
            json.WriteString("client", session.ClientName);
            json.WriteNumber("handles", session.Handles);
            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }

    /// <summary>What counts clients; the others are bytes.</summary>
    private static readonly string[] CountKeys = ["clients-max", "connections-max", "sessions-max"];

    /// <summary>Only what was lowered wants to be looked at; JSON has all.</summary>
    private void WriteLimits(TextWriter to, Style style)
    {
        var lowered = limits.Where(limit => limit.Effective < limit.Configured).ToList();
        foreach (var limit in lowered)
            to.WriteLine($"{style.Bad("lowered")} {limit.Key} from {Value(limit, limit.Configured)} to {Value(limit, limit.Effective)}: {limit.Bound}");
        if (limits.Count > 0 && lowered.Count == 0)
            to.WriteLine("limits ok: the host's process may have what its settings ask for");
    }

    private static string Value(SessionProtocol.LimitRow limit, long value) =>
        CountKeys.Any(key => limit.Key.EndsWith(key, StringComparison.Ordinal)) ? $"{value}" : SizeText.Of(value);

    private void WriteNodes(TextWriter to, Style style)
    {
        var nodes = new TextTable("NODE", "ADDRESS", "MEMBER", "REACHABILITY", "IN VIEW", "RELEASE", ">CLOCK", ">PRIMARIES", "PRIMARY FOR");
        foreach (var node in status.Nodes)
        {
            nodes.Add(
                node.NodeName,
                node.Host.Address,
                node.MemberStatus,
                node.Reachability,
                node.InView ? "yes" : "no",
                Hosts.ReleaseOf(node),
                clocks.TextOf(node.Host),
                node.Orders.ToString(),
                Names(node));
        }

        nodes.Write(to, style);
    }

    private void WriteNode(Utf8JsonWriter json, SessionProtocol.NodeRow node)
    {
        json.WriteStartObject();
        json.WriteString("node", node.NodeName);
        json.WriteString("host", node.Host.ToString());
        json.WriteString("address", node.Host.Address);
        json.WriteString("memberStatus", node.MemberStatus);
        json.WriteString("reachability", node.Reachability);
        json.WriteBoolean("inView", node.InView);
        Hosts.WriteJson(json, node);
        if (clocks.OffsetOf(node.Host) is { } offset)
            json.WriteNumber("clockOffset", offset);
        else
            json.WriteNull("clockOffset");
        json.WriteNumber("orders", node.Orders);
        json.WriteStartArray("orderedCheckpoints");
        foreach (var checkpoint in OrderedBy(node))
            json.WriteStringValue(checkpoint.Name.ToString());
        json.WriteEndArray();
        json.WriteEndObject();
    }

    private void WriteStore(Utf8JsonWriter json)
    {
        if (Store?.Figures is not { } store)
            return;
        json.WriteStartObject("store");
        json.WriteString("directory", Store.Directory);
        json.WriteNumber("checkpoints", store.Checkpoints);
        json.WriteNumber("bytes", store.Bytes);
        json.WriteNumber("lag", store.Lag);
        json.WriteBoolean("failing", store.IsFailing);
        json.WriteEndObject();
    }

    private void WriteAlarms(Utf8JsonWriter json)
    {
        json.WriteStartArray("alarms");
        foreach (var alarm in Alarms)
        {
            json.WriteStartObject();
            json.WriteString("kind", alarm.Kind);
            json.WriteString("what", alarm.What);
            json.WriteString("next", alarm.Advice);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    private void WriteMissing(Utf8JsonWriter json)
    {
        if (missing is null)
        {
            json.WriteNull("missing");
            return;
        }

        json.WriteStartArray("missing");
        foreach (var host in missing)
        {
            json.WriteStartObject();
            json.WriteString("node", host.NodeName);
            json.WriteString("host", host.Host.ToString());
            json.WriteNumber("since", host.Since);
            json.WriteBoolean("hasLeft", host.HasLeft);
            json.WriteEndObject();
        }

        json.WriteEndArray();
    }

    /// <summary>Checkpoints whose content this host could not keep up with.</summary>
    private IEnumerable<string> SetAside() => checkpoints.Where(row => row.SetAside).Select(row => row.Name.ToString());

    private string Names(SessionProtocol.NodeRow node) => Shown(OrderedBy(node).Select(row => row.Name.ToString()).ToList());

    private static string Shown(List<string> names)
    {
        var shown = string.Join(", ", names.Take(NamesShownMax));
        return names.Count > NamesShownMax ? $"{shown} and {names.Count - NamesShownMax} more" : shown;
    }

    private IEnumerable<SessionProtocol.CheckpointRow> OrderedBy(SessionProtocol.NodeRow node) =>
        checkpoints.Where(row => row.Orderer == node.NodeName);
}
