using System.Globalization;
using System.Text.Json.Serialization;
using Checkpoint.Cli.Output;
using Checkpoint.Cli.Views;

namespace Checkpoint.Cli.Top;

/// <summary>One frame of <c>top</c>.</summary>
public sealed class TopView(TopSample before, TopSample now)
{
    private const int TakeoversMax = 3;
    private const int CheckpointsMax = 10;

    private readonly TopRates _rates = new(before, now);

    private SessionProtocol.NodeStatus Status => now.Status;

    public void WriteText(TextWriter to, Style style)
    {
        var serving = Status.Serving ? style.Good("serving") : style.Bad("not serving");
        to.WriteLine($"view {Status.ViewNumber}, {serving}, {HostCount.Of(Status, now.Missing)}; answered by {style.Bold(Status.NodeName)}");
        to.WriteLine($"checkpoints {Status.Checkpoints}, memory {SizeText.Of(Status.BytesUsed)} of {SizeText.Of(Status.BytesMax)}, clients {Status.Sessions.Count}");
        if (Status.JournalAway)
            to.WriteLine($"{style.Bad("journal unavailable")} {Status.Journal}");
        foreach (var host in now.Missing)
            to.WriteLine($"{style.Bad("missing")} {host.NodeName} since {DurationText.OfTime(host.Since)}");
        to.WriteLine();
        WriteHosts(to, style);
        to.WriteLine();
        WriteCalls(to, style);
        WriteTakeovers(to, style);
        WriteCheckpoints(to, style);
    }

    internal TopJson ToJson() => new(
        Status.NodeName,
        Status.ViewNumber,
        Status.Serving,
        Status.Nodes.Select(host => new HostRateJson(host.NodeName, host.Reachability, Math.Round(UpdatesOf(host), 1))),
        _rates.Calls.Select(Rounded),
        Busiest().Select(row => new CheckpointRateJson(row.Name.ToString(), Math.Round(_rates.UpdatesOf(row.Incarnation), 1))));

    private void WriteHosts(TextWriter to, Style style)
    {
        var hosts = new TextTable("HOST", "REACHABILITY", "IN VIEW", ">PRIMARIES", ">UPDATES/S", ">ROUND TRIP", ">LONGEST GAP");
        foreach (var host in Status.Nodes)
        {
            var link = now.Links.FirstOrDefault(row => row.Host == host.Host);
            hosts.Add(
                host.NodeName,
                host.Reachability,
                host.InView ? "yes" : "no",
                host.Orders.ToString(CultureInfo.InvariantCulture),
                Rate(UpdatesOf(host)),
                link is null ? "-" : Time(link.RoundTrip),
                link is null ? "-" : Time(link.Gaps.Max));
        }

        hosts.Write(to, style);
    }

    private void WriteCalls(TextWriter to, Style style)
    {
        var calls = new TextTable($"CALLS AT {Status.NodeName}", ">CALLS/S", ">FAILED/S", ">P50 UP TO", ">P99 UP TO");
        foreach (var call in _rates.Calls)
            calls.Add(call.Call, Rate(call.PerSecond), Rate(call.FailedPerSecond), Bound(call.P50), Bound(call.P99));
        if (_rates.Calls.Count == 0)
            calls.Add("none", "0", "0", "-", "-");
        calls.Write(to, style);
    }

    private void WriteTakeovers(TextWriter to, Style style)
    {
        if (now.Takeovers.Count == 0)
            return;
        to.WriteLine();
        var takeovers = new TextTable("FAILOVER FROM", "LAST SEEN", ">VIEW", ">SERVED AFTER");
        foreach (var row in now.Takeovers.Reverse().Take(TakeoversMax))
            takeovers.Add(row.Without.Address, DurationText.OfTime(row.At), row.View.ToString(CultureInfo.InvariantCulture), Time(row.Served));
        takeovers.Write(to, style);
    }

    private void WriteCheckpoints(TextWriter to, Style style)
    {
        if (now.Checkpoints.Count == 0)
            return;
        to.WriteLine();
        var checkpoints = new TextTable("CHECKPOINT", ">UPDATES/S", ">SECTIONS", ">SIZE", "PRIMARY");
        foreach (var row in Busiest())
            checkpoints.Add(row.Name.ToString(), Rate(_rates.UpdatesOf(row.Incarnation)), row.Sections.ToString(CultureInfo.InvariantCulture), SizeText.Of(row.UsedSize), row.Orderer);
        checkpoints.Write(to, style);
    }

    private IEnumerable<SessionProtocol.CheckpointRow> Busiest() =>
        now.Checkpoints.OrderByDescending(row => _rates.UpdatesOf(row.Incarnation)).ThenByDescending(row => row.UsedSize).Take(CheckpointsMax);

    /// <summary>Of all checkpoints that the host orders, whoever writes them.</summary>
    private double UpdatesOf(SessionProtocol.NodeRow host) =>
        now.Checkpoints.Where(row => row.Orderer == host.NodeName).Sum(row => _rates.UpdatesOf(row.Incarnation));

    private static CallRate Rounded(CallRate call) =>
        call with { PerSecond = Math.Round(call.PerSecond, 1), FailedPerSecond = Math.Round(call.FailedPerSecond, 1) };

    private static string Rate(double perSecond) => perSecond.ToString(perSecond is > 0 and < 10 ? "0.0" : "#,0", CultureInfo.InvariantCulture);

    private static string Bound(long? nanoseconds) => nanoseconds is null ? "longer" : Time(nanoseconds);

    private static string Time(long? nanoseconds) =>
        nanoseconds is { } time ? string.Create(CultureInfo.InvariantCulture, $"{time / (double)AisTime.NanosecondsPerMillisecond:0.###} ms") : "?";
}

internal sealed record TopJson(
    string Node, long View, bool Serving,
    IEnumerable<HostRateJson> Hosts, IEnumerable<CallRate> Calls, IEnumerable<CheckpointRateJson> Checkpoints);

internal sealed record HostRateJson(string Node, string Reachability, double UpdatesPerSecond);

internal sealed record CheckpointRateJson(string Name, double UpdatesPerSecond);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, GenerationMode = JsonSourceGenerationMode.Serialization)]
[JsonSerializable(typeof(TopJson))]
internal sealed partial class TopShapes : JsonSerializerContext;
