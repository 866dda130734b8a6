using System.Net;
using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Handshakes;

/// <summary>
/// Hosts with mutual TLS, each in a network of its own, under load. Handshakes with them are broken off at every point, and meanwhile
/// each host is restarted again and again, and a guest joins, whose first connections are broken off as well, and leaves or is killed.
/// </summary>
public sealed class HandshakeTrial(TrialOptions options) : Trial(options)
{
    private const int Port = 4711;
    private const int LinkPort = 4712;

    /// <summary>Handshakes that are broken off at a time, each way. Each has an address of its own, from 10.78.0.101 on.</summary>
    private const int Lanes = 8;

    /// <summary>Where the others reach the guest: a relay of the trial.</summary>
    private const string GuestAddress = "10.78.0.4";

    /// <summary>Of the connections to the guest, from its start.</summary>
    private const int GuestCuts = 2;

    /// <summary>Connections come at any time, so their cuts must not use up the numbers that choose the order of the restarts.</summary>
    private readonly Random _guestRandom = new(options.Number("seed"));
    private volatile int _guestCutsLeft = int.MaxValue;
    private long _handshakeBytes = 1;

    /// <summary>The rounds are done; until then every point is tried again.</summary>
    private volatile bool _isOver;

    protected override string Summary => $"{Report.Kinds("cuts")}\n"
        + $"calls that were told of hosts that came and went: {Report.Kinds("allowed errors")}\n"
        + $"{Report.Total("cuts")} handshakes broken off, {Report.Total("restarts")} restarts, {Report.Total("joins")} joins and leaves; "
        + $"{Report.Total("writes")} writes, {Report.Total("allowed errors")} errors; {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        var places = PartitionNetwork.Places(4, Options.Certificates).ToList();
        var guestListens = places[3].Address;
        string[] behindRelay =
        [
            $"akka.remote.checkpoint-tcp.hostname={guestListens}",
            $"akka.remote.checkpoint-tcp.public-hostname={GuestAddress}",
            $"checkpoint.link.port={LinkPort}",
        ];
        places[3] = places[3] with { Address = GuestAddress, Settings = [.. places[3].Settings, .. behindRelay] };
        var guest = CreateHosts(Options.Certificates.On(Site, PartitionNetwork.OwnAddress), places)[3];
        Hosts = [.. Hosts.Take(3)];

        // Two, since a host takes a second connection of the same system in place of its first.
        var calling = Own(new HandshakePeer(PartitionNetwork.OwnAddress, 0, Options.Certificates.Peer));
        var called = Own(new HandshakePeer(PartitionNetwork.OwnAddress, Port, Options.Certificates.Peer));
        await StartAsync(Hosts);

        // Not earlier: hosts form no new cluster while something unknown answers at a seed's address.
        foreach (var port in (int[])[Port, LinkPort])
            Own(new CutRelay(IPEndPoint.Parse($"{GuestAddress}:{port}"), IPEndPoint.Parse($"{guestListens}:{port}"), false, GuestCut));
        await StartLoadAsync();

        // A client may be told TRY_AGAIN or TIMEOUT while hosts come and go; it may not lose what was acknowledged.
        Load.ForEach(writer => writer.Allows = _ => true);
        var cutting = CutAsync(lane => lane.IsInbound ? calling : called);
        for (var round = 1; round <= Options.Number("rounds"); round++)
            await StepAsync($"round {round}", () => RoundAsync(guest));
        _isOver = true;
        await cutting;
        await LookAsync("at the end");
        if (calling.HasEnded || called.HasEnded)
            Report.Fault("a peer's actor system has ended");
        await EndAsync(Load);
    }

    private async Task CutAsync(Func<CutLane, HandshakePeer> peerOf)
    {
        var peer = IPEndPoint.Parse($"{PartitionNetwork.OwnAddress}:{Port}");
        var lanes = Enumerable.Range(0, 2 * Lanes)
            .Select(i => new CutLane($"10.78.0.{101 + i}:{Port}", IsInbound: i % 2 == 0, Hosts[i / 2 % Hosts.Count], peer))
            .ToList();
        var seed = Options.Number("seed");
        foreach (var lane in lanes.Take(2))
        {
            _handshakeBytes = await lane.MeasureAsync(peerOf(lane), Cancel);
            Report.Say($"{WayOf(lane)}: a handshake and the first messages have {_handshakeBytes} bytes");
        }

        var points = Options.Number("points");
        var cuts = Enumerable.Range(0, points)
            .SelectMany(point => Enum.GetValues<Fault>().Select(fault => new Cut(_handshakeBytes * point / points, fault, seed + point)))
            .ToList();
        do
        {
            await Task.WhenAll(lanes.Select((lane, i) => lane.RunAsync(
                peerOf(lane),
                [.. cuts.Where((_, cut) => cut / 4 % Lanes == i / 2)],
                cut => Report.Count("cuts", $"{WayOf(lane)} {cut.Fault}"),
                Cancel)));
            Report.Say($"every point was tried with every fault, inbound and outbound: {Report.Total("cuts")} handshakes");
        }
        while (!_isOver);

        static string WayOf(CutLane lane) => lane.IsInbound ? "inbound" : "outbound";
    }

    private async Task RoundAsync(TrialHost guest)
    {
        foreach (var host in Random.Shuffled(Hosts))
        {
            await LeaveAsync(host);
            await StartAsync(host);
            Report.Count("restarts");
            await LookAsync($"{Report.Step}, {host.Name} restarts");
        }

        foreach (var isKilled in (bool[])[false, true])
        {
            _guestCutsLeft = GuestCuts;
            var seconds = await SecondsOfAsync(() => StartAsync(guest));
            _guestCutsLeft = int.MaxValue;
            if (isKilled)
                guest.Kill();
            else
                await LeaveAsync(guest);
            Report.Count("joins");
            await LookAsync($"{Report.Step}, {guest.Name} joined in {seconds:0.0} s and {(isKilled ? "was killed" : "left")}");
        }
    }

    /// <summary>While the guest is away something else answers at its address, and is of no use.</summary>
    private Cut? GuestCut()
    {
        if (_guestCutsLeft <= 0)
            return null;
        if (_guestCutsLeft != int.MaxValue)
            Interlocked.Decrement(ref _guestCutsLeft);
        lock (_guestRandom)
            return new Cut(_guestRandom.NextInt64(_handshakeBytes), (Fault)_guestRandom.Next(4), _guestRandom.Next());
    }

    /// <summary>Every host lives and serves in one view, and every client writes.</summary>
    private async Task LookAsync(string when)
    {
        foreach (var host in EndedHosts)
        {
            Report.Fault($"{host.Name} has ended with {host.ExitCode}");
            await StartAsync(host);
        }

        await ExpectOneViewAsync(TimeSpan.FromSeconds(20));
        var gaps = await TakeGapsAsync(Load);
        foreach (var writer in Load.Where((_, index) => gaps[index].Writes == 0))
            Report.Fault($"{writer.Name} has written nothing");
        Report.Say($"{when}; gaps: {TextOf(Load, gaps)}; {Report.Total("cuts")} broken off");
    }
}
