using System.Net;
using Checkpoint.Trials.Followers;
using Checkpoint.Trials.Upgrades;

namespace Checkpoint.Trials.Carrier;

/// <summary>Actives and a hot standby, each on a node of its own, through the events of ordinary days.</summary>
public sealed class CarrierTrial(TrialOptions options) : Trial(options)
{
    /// <summary>One for the standby, and one for an active.</summary>
    private const int RelaysMin = 2;

    /// <summary>Few enough that even a library which drops callbacks in a burst gets them all.</summary>
    private const int WritesAfterEvent = 200;

    /// <summary>More than a host tells a stopped program, so the rest has to be found by a comparison.</summary>
    private const int WritesBeyondCredit = 2000;

    /// <summary>This event has a cluster of its own.</summary>
    private const string Takeover = "takeover";

    private readonly List<DelayProxy> _links = [];
    private CallLoad _load = null!;
    private IReadOnlyList<TrialHost> _relays = [];

    protected override string Summary => $"{Report.Total("events")} events, {Report.Faults.Count} faults";

    /// <summary>The kill of an active's host comes last, because the copy may differ from then on.</summary>
    private Event[] Events =>
    [
        new("burst", BurstAsync),
        new("sigstop", StopStandbyAsync),
        new("busy", HoldStandbyAsync),
        new("empty", RecreateEmptyAsync),
        new("rolling-restart", RestartInTurnAsync),
        new("standby-relay", () => RestartAsync(_load.Standby.Node), NeedsRelays: true),
        new("active-relay", () => RestartAsync(_load.Actives[^1].Node), NeedsRelays: true),
        new("stop-all", RestartAllAsync),
        new("kill-standby", async () => await KillAsync(await HostOfAsync(_load.Standby.Node))),
        new("kill-active", () => KillAsync(_load.Actives[0].Node)),
        new(Takeover, TakeOverAsync),
    ];

    private int Programs => Options.Number("actives") + 1;

    private string? Library => Options.Has("old-library")
        ? EarlierRelease.Of(Options).Library
        : Options.Has("library") ? Options.Text("library") : null;

    protected override async Task RunScenarioAsync()
    {
        var events = Options.Choice("events", Events, one => one.Name);
        if (Library is not null && !File.Exists(Path.Combine(Library, "libSaCkpt.so.1")))
            throw new FormatException($"{Library} has no libSaCkpt.so.1");
        var ordinary = events.FindAll(next => next.Name != Takeover);
        foreach (var layout in Options.Choice<string>("layouts", ["hosts", "relays"], name => name))
        {
            if (ordinary.Count > 0)
                await ScopeAsync(() => RunLayoutAsync(layout, ordinary));
            if (events.Find(next => next.Name == Takeover) is { } takeover)
                await ScopeAsync(() => RunDistantLayoutAsync(layout, takeover));
        }
    }

    /// <summary>One active and its standby, with a proxy in front of each host. Hosts and relays reach a host only through it.</summary>
    private async Task RunDistantLayoutAsync(string layout, Event takeover)
    {
        Report.Step = $"{layout}, {Takeover}";
        _links.Clear();
        await StartAsync(CreateHosts(SiteIn($"{layout}-far"), [.. TrialPlace.OnLoopback(TrialSite.Hosts).Select(BehindProxy)]));
        _relays = layout == "hosts" ? [] : [Own(Hosts[0].Relay(0))];
        await StartAsync(_relays);
        await ExpectOneViewAsync(Patience);
        _load = Own(new CallLoad(Options, Report, [Hosts[0]], _relays is [var relay] ? relay : Hosts[^1])
        {
            Sections = Options.Number("takeover-sections"),
            Rate = 0,
            Silence = TimeSpan.Zero,
            Library = Library,
        });
        Report.Say($"{Report.Step}: {_load.Sections} sections written and read in {await SecondsOfAsync(_load.StartQuietlyAsync):0.0} s");
        await takeover.RunAsync();
        await CheckEventAsync();
    }

    private TrialPlace BehindProxy(TrialPlace place)
    {
        var proxy = Own(new DelayProxy(new IPEndPoint(IPAddress.Loopback, place.Port), TimeSpan.Zero));
        _links.Add(proxy);
        var port = IPEndPoint.Parse(proxy.Address).Port;
        return place with
        {
            Port = port,
            Settings = [$"akka.remote.checkpoint-tcp.port={place.Port}", $"akka.remote.checkpoint-tcp.public-port={port}"],
        };
    }

    /// <summary>The standby dispatches only once, so its copy shows whether the takeover was complete.</summary>
    private async Task TakeOverAsync()
    {
        var roundTrip = TimeSpan.FromMilliseconds(Options.Number("round-trip"));
        await _load.Standby.AskAsync("hold");
        _load.Standby.Send(Signal.Stop);
        await _load.BurstAsync(WritesBeyondCredit);
        _links.ForEach(link => link.RoundTrip = roundTrip);
        _load.Standby.Send(Signal.Cont);
        var seconds = await SecondsOfAsync(() => _load.Standby.AskAsync("takeover"));
        _links.ForEach(link => link.RoundTrip = TimeSpan.Zero);
        var reads = await _load.Standby.CountReadsAsync();
        Report.Say($"{Report.Step}: {seconds:0.0} s with {reads} reads, over a round trip of {roundTrip.TotalMilliseconds} ms");
    }

    private async Task RunLayoutAsync(string layout, List<Event> events)
    {
        await RunEventAsync($"{layout}, first read", async () =>
        {
            await StartNodesAsync(layout);
            await StartProgramsAsync();
        });
        foreach (var next in events.Where(next => _relays.Count > 0 || !next.NeedsRelays))
            await RunEventAsync($"{layout}, {next.Name}", next.RunAsync);
        Report.Step = layout;
        _load.CheckMemory();
    }

    private TrialSite SiteIn(string folder) =>
        Options.Has("old-hosts") ? Site.In(folder) with { HostCommand = EarlierRelease.Of(Options).Host } : Site.In(folder);

    private async Task StartNodesAsync(string layout)
    {
        var site = SiteIn(layout).With("checkpoint.store.level=background");
        await StartAsync(CreateHosts(site, TrialPlace.OnLoopback(layout == "hosts" ? Programs : TrialSite.Hosts)));
        var relays = layout == "hosts" ? 0 : Math.Max(RelaysMin, Programs - Hosts.Count);
        _relays = [.. Enumerable.Range(0, relays).Select(index => Own(Hosts[0].Relay(index)))];
        await StartAsync(_relays);
        await ExpectOneViewAsync(Patience);
    }

    private Task StartProgramsAsync()
    {
        TrialHost[] nodes = [.. Hosts.Take(Programs - _relays.Count), .. _relays];
        _load = Own(new CallLoad(Options, Report, nodes[..^1], nodes[^1])
        {
            Sections = Options.Number("sections"),
            Rate = Options.Number("rate"),
            Silence = TimeSpan.FromSeconds(Options.Number("silence")),
            Library = Library,
        });
        return _load.StartAsync();
    }

    /// <param name="happen">It finds the actives quiet, and may set them going.</param>
    private async Task RunEventAsync(string name, Func<Task> happen)
    {
        Report.Step = name;
        Report.Say($"{name}: {await SecondsOfAsync(happen):0.0} s");
        await _load.BurstAsync(WritesAfterEvent);
        await CheckEventAsync();
    }

    private async Task CheckEventAsync()
    {
        await _load.CheckCheckpointsAsync();
        await _load.CheckCopyAsync();
        Report.Count("events");
    }

    private async Task BurstAsync()
    {
        await _load.ResumeAsync();
        await _load.BurstAsync(Options.Number("burst"));
    }

    private async Task StopStandbyAsync()
    {
        _load.Standby.Send(Signal.Stop);
        await WriteThroughPauseAsync();
        _load.Standby.Send(Signal.Cont);
    }

    private async Task HoldStandbyAsync()
    {
        await _load.Standby.AskAsync("hold");
        await WriteThroughPauseAsync();
        await _load.Standby.AskAsync("dispatch");
    }

    /// <summary>The standby misses deletions, and their sections come back without data while it catches up.</summary>
    private async Task RecreateEmptyAsync()
    {
        _load.Standby.Send(Signal.Stop);
        await _load.BurstAsync(WritesBeyondCredit);
        await _load.ReleaseAsync(Options.Number("burst"));
        var reserving = _load.ReserveAsync();
        _load.Standby.Send(Signal.Cont);
        await reserving;
    }

    /// <summary>With the burst, even a short pause has more changes than any queue holds.</summary>
    private async Task WriteThroughPauseAsync()
    {
        await Task.WhenAll(BurstAsync(), PauseAsync(Options.Number("pause")));
        _load.SampleMemory();
    }

    private async Task RestartInTurnAsync()
    {
        foreach (var host in Hosts)
            await RestartAsync(host);
    }

    private Task RestartAllAsync() => RestartAsync([.. Hosts]);

    private async Task RestartAsync(params TrialHost[] nodes)
    {
        await _load.ResumeAsync();
        await _load.BurstAsync(1);
        await Task.WhenAll(nodes.Select(LeaveAsync));
        await StartAsync(nodes);
        await ExpectOneViewAsync(Patience);
    }

    /// <summary>An active on that machine writes as fast as it can, so that the kill is likely to lose some writes.</summary>
    private async Task KillAsync(TrialHost host)
    {
        await _load.ResumeAsync();
        foreach (var active in _load.Actives.Where(active => active.Node == host))
            await active.AskAsync($"rate {int.MaxValue}");
        await _load.BurstAsync(WritesAfterEvent);
        _load.Kill(host);
        await Task.WhenAll(_load.ResumeAsync(), StartAsync(host));
        await ExpectOneViewAsync(Patience);
    }

    /// <summary>Finds the host that serves the only program on that node.</summary>
    private async Task<TrialHost> HostOfAsync(TrialHost node)
    {
        if (Hosts.Contains(node))
            return node;
        foreach (var host in Hosts)
        {
            var relays = await host.AskAsync<SessionProtocol.NodeRelays>(new SessionProtocol.GetNodeRelays(), Cancel);
            if (relays.Rows.Any(relay => relay.Name == node.Name && relay.Clients > 0))
                return host;
        }

        throw new TrialException($"no host serves a program of {node.Name}");
    }

    private sealed record Event(string Name, Func<Task> RunAsync, bool NeedsRelays = false);
}
