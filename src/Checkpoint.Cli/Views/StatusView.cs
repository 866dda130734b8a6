using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using static System.Text.Json.Serialization.JsonIgnoreCondition;

namespace Checkpoint.Cli.Views;

/// <summary>What <c>status</c> shows: the view, its hosts, the journal, and which host orders which checkpoint.</summary>
/// <param name="checkpoints">From the same host, asked on the same connection right after <paramref name="status"/>.</param>
/// <param name="limits">Of the host that answered.</param>
/// <param name="links">See <see cref="LinksView"/>.</param>
/// <param name="missing">Hosts that were there.</param>
internal sealed class StatusView(
    SessionProtocol.NodeStatus status,
    IReadOnlyList<SessionProtocol.CheckpointRow> checkpoints,
    IReadOnlyList<SessionProtocol.LimitRow> limits,
    ClocksView clocks,
    IReadOnlyList<SessionProtocol.LinkRow> links,
    IReadOnlyList<SessionProtocol.MissingRow> missing)
{
    private const int NamesShownMax = 4;
    private const string WhatWaits = "create, unlink, first open, last close and view changes wait; reads and updates continue";
    private const string OnlyViewsWait = "failovers and joins wait; all calls continue";

    /// <summary>Null: there was none.</summary>
    public SessionProtocol.Loss? LastLoss { get; init; }

    public IReadOnlyList<Alarm> Alarms { get; init; } = [];

    public required SessionProtocol.NodeStore Store { get; init; }

    public IReadOnlyList<SessionProtocol.LinkDelay> Delays { get; init; } = [];

    public required HostsView Hosts { get; init; }

    public required SessionProtocol.NodeRelays Relays { get; init; }

    public required MirrorProtocol.NodeMirrors Mirrors { get; init; }

    public required RedisView Redis { get; init; }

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
        var answering = style.Bold(status.NodeName) + RelaysView.Through(Relays);
        to.WriteLine($"view {status.ViewNumber}, {serving}, {HostCount.Of(status, missing)}; answered by {answering}");
        to.WriteLine($"journal {status.Journal}{(status.JournalAway ? $", {style.Bad("unavailable")}{WhatGoesOn}" : "")}");
        if (Store.Figures is { } store)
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
        foreach (var host in missing)
            to.WriteLine($"{style.Bad("missing")} {host.NodeName} at {host.Host.Address} since {DurationText.OfTime(host.Since)}: {(host.HasLeft ? "it has left" : "it does not answer")}");
        WriteLimits(to, style);
        to.WriteLine();
        WriteNodes(to, style);
        Links.WriteText(to, style);
        RelaysView.WriteText(to, Relays, style);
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

    public StatusJson ToJson() => new(
        status.NodeName,
        status.Host.ToString(),
        status.ViewNumber,
        status.Serving,
        status.Journal,
        status.JournalAway,
        Hosts.Protocol,
        Hosts.PossibleProtocol,
        Store.Figures is { } store ? new(Store.Directory, store.Checkpoints, store.Bytes, store.Lag, store.IsFailing) : null,
        Alarms.Select(alarm => new AlarmJson(alarm.Kind, alarm.What, alarm.Advice)),
        status.Checkpoints,
        status.BytesUsed,
        status.BytesMax,
        SetAside(),
        limits,
        status.Nodes.Select(JsonOf),
        missing.Select(host => new MissingJson(host.NodeName, host.Host.ToString(), host.Since, host.HasLeft)),
        LastLoss is null ? null : LossView.ToJson(LastLoss),
        Links.ToJson(),
        Relays.Through,
        Relays.Rows,
        Mirrors.NotMirrored,
        Mirrors.Rows.Select(MirrorView.ToJson),
        Redis.ToJson(),
        status.Sessions.Select(session => new SessionJson(session.Session.ToString(), session.ClientName, session.Handles)));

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

    private NodeJson JsonOf(SessionProtocol.NodeRow node)
    {
        var report = Hosts.ReportOf(node);
        var isCatchingUp = report.Readiness == HostReadiness.CatchingUp;
        return new(
            node.NodeName,
            node.Host.ToString(),
            node.Host.Address,
            node.MemberStatus,
            node.Reachability,
            node.InView,
            report.Release?.Version,
            WordOf(report.Readiness),
            isCatchingUp ? report.CheckpointsLeft : null,
            isCatchingUp ? report.BytesCopied : null,
            clocks.OffsetOf(node.Host),
            node.Orders,
            OrderedBy(node).Select(row => row.Name.ToString()));
    }

    private static string WordOf(HostReadiness readiness) => readiness switch
    {
        HostReadiness.Ready => "ready",
        HostReadiness.CatchingUp => "catching-up",
        HostReadiness.Saving => "saving",
        HostReadiness.StoreFailing => "store-failing",
        HostReadiness.Quarantined => "quarantined",
        _ => "unknown",
    };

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

internal sealed record StatusJson(
    string Node,
    string Host,
    long View,
    bool Serving,
    string Journal,
    bool JournalAway,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? Protocol,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? PossibleProtocol,
    [property: JsonIgnore(Condition = WhenWritingNull)] StoreJson? Store,
    IEnumerable<AlarmJson> Alarms,
    int Checkpoints,
    long BytesUsed,
    long BytesMax,
    IEnumerable<string> SetAside,
    IEnumerable<SessionProtocol.LimitRow> Limits,
    IEnumerable<NodeJson> Nodes,
    IEnumerable<MissingJson> Missing,
    LossJson? LastLoss,
    IEnumerable<LinkJson> Links,
    string? Relay,
    IEnumerable<SessionProtocol.RelayRow> Relays,
    int NotMirrored,
    IEnumerable<MirrorJson> Mirrors,
    IEnumerable<RedisUserJson> RedisUsers,
    IEnumerable<SessionJson> Sessions);

internal sealed record StoreJson(string Directory, int Checkpoints, long Bytes, long Lag, bool Failing);

internal sealed record AlarmJson(string Kind, string What, string Next);

internal sealed record NodeJson(
    string Node,
    string Host,
    string Address,
    string MemberStatus,
    string Reachability,
    bool InView,
    string? Release,
    string Readiness,
    [property: JsonIgnore(Condition = WhenWritingNull)] int? CheckpointsLeft,
    [property: JsonIgnore(Condition = WhenWritingNull)] long? BytesCopied,
    long? ClockOffset,
    int Orders,
    IEnumerable<string> OrderedCheckpoints);

internal sealed record MissingJson(string Node, string Host, long Since, bool HasLeft);

internal sealed record SessionJson(string Session, string Client, int Handles);
