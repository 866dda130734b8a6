using System.Diagnostics;
using System.Globalization;
using System.Net;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Handshakes;

/// <summary>
/// Hosts with mutual TLS, each in a network of its own, under load. Handshakes with them are broken off at every point, and meanwhile each host is
/// restarted again and again, and one more joins, whose first connections are broken off as well, and leaves or is killed.
/// </summary>
public sealed class HandshakeTrial(HandshakeOptions options, TextWriter output)
{
    private static readonly TimeSpan ViewPatience = TimeSpan.FromSeconds(20);

    /// <summary>Of the connections to the host that joins, from its start.</summary>
    private const int GuestCuts = 2;

    private readonly Random _random = new(options.Seed);
    private readonly HandshakeReport _report = new();
    private readonly List<IWriter> _writers = [];
    private volatile int _guestCutsLeft = int.MaxValue;
    private long _handshakeBytes = 1;

    /// <summary>The rounds are done; until then every point is tried again.</summary>
    private volatile bool _isOver;

    /// <exception cref="TrialException">A host did not start at first, or did not take clients.</exception>
    public async Task<HandshakeReport> RunAsync(CancellationToken cancel)
    {
        var all = TrialHost.Of(options.Site, options.Places);
        var (hosts, guest) = (all.Take(all.Count - 1).ToList(), all[^1]);
        // Two, since a host takes a second connection of the same system in place of its first.
        await using var calling = new HandshakePeer(HandshakeOptions.OwnAddress, 0, options.Certificates.Peer);
        await using var called = new HandshakePeer(HandshakeOptions.OwnAddress, IPEndPoint.Parse(HandshakeOptions.PeerAddress).Port, options.Certificates.Peer);
        try
        {
            foreach (var host in hosts)
                host.Start();
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            // Not earlier: hosts form no new cluster while something unknown answers at a seed's address.
            await using var atGuest = GuestRelay(HandshakeOptions.GuestAddress, HandshakeOptions.GuestListens);
            await using var atGuestLinks = GuestRelay(HandshakeOptions.GuestLinks.Address, HandshakeOptions.GuestLinks.Listens);
            await Writers.StartAsync(_writers, hosts, options.Programs, cancel);
            var cutting = CutAsync(hosts, isInbound => isInbound ? calling : called, cancel);
            for (var round = 1; round <= options.Rounds; round++)
                await RoundAsync(string.Create(CultureInfo.InvariantCulture, $"round {round}"), hosts, guest, cancel);
            _isOver = true;
            await cutting;
            await LookAsync("at the end", hosts, cancel);
            if (calling.HasEnded || called.HasEnded)
                _report.Fault("a peer's actor system has ended");
            foreach (var writer in _writers)
            {
                await writer.EndAsync();
                _report.Add("at the end", writer.Name, Gap.None, writer.TakeFaults());
            }

            return _report;
        }
        finally
        {
            foreach (var writer in _writers)
                await writer.DisposeAsync();
            foreach (var host in all)
                await host.DisposeAsync();
        }
    }

    private async Task CutAsync(IReadOnlyList<TrialHost> hosts, Func<bool, HandshakePeer> peerOf, CancellationToken cancel)
    {
        var lanes = Enumerable.Range(0, 2 * HandshakeOptions.Lanes)
            .Select(i => new CutLane(HandshakeOptions.LaneAddress(i), i % 2 == 0, hosts[i / 2 % hosts.Count], IPEndPoint.Parse(HandshakeOptions.PeerAddress)))
            .ToList();
        foreach (var way in lanes.GroupBy(lane => lane.IsInbound).ToList())
        {
            var whole = await way.First().MeasureAsync(peerOf(way.Key), cancel);
            Interlocked.Exchange(ref _handshakeBytes, whole);
            output.WriteLine($"{(way.Key ? "inbound" : "outbound")}: a handshake and the first messages have {whole} bytes");
        }

        var bytes = Interlocked.Read(ref _handshakeBytes);
        var cuts = Enumerable.Range(0, options.Points)
            .SelectMany(point => Enum.GetValues<Fault>().Select(fault => new Cut(bytes * point / options.Points, fault)))
            .ToList();
        do
        {
            await Task.WhenAll(lanes.Select((lane, i) => lane.RunAsync(
                peerOf(lane.IsInbound), [.. cuts.Where((_, cut) => cut / 4 % HandshakeOptions.Lanes == i / 2)], cut => _report.Cut(lane.IsInbound, cut.Fault), cancel)));
            output.WriteLine($"every point was tried with every fault, inbound and outbound: {_report.Cuts} handshakes");
        }
        while (!_isOver);
    }

    private async Task RoundAsync(string round, IReadOnlyList<TrialHost> hosts, TrialHost guest, CancellationToken cancel)
    {
        foreach (var host in hosts.OrderBy(_ => _random.Next()).ToList())
        {
            var when = $"{round}, {host.Name} restarts";
            if (await host.LeaveAsync(cancel) is not 0 and var code)
                _report.Fault($"{when}: exit code {code}");
            host.Start();
            await host.ReadyAsync(cancel);
            _report.Restarts++;
            await LookAsync(when, hosts, cancel);
        }

        for (var join = 1; join <= HandshakeOptions.JoinsPerRound; join++)
        {
            var isKilled = join % 2 == 0;
            var since = Stopwatch.StartNew();
            _guestCutsLeft = GuestCuts;
            guest.Start();
            await guest.ReadyAsync(cancel);
            var joined = since.Elapsed;
            _guestCutsLeft = int.MaxValue;
            if (isKilled)
                guest.Kill();
            else if (await guest.LeaveAsync(cancel) is not 0 and var code)
                _report.Fault($"{round}: {guest.Name} left with exit code {code}");
            _report.Joins++;
            var what = string.Create(CultureInfo.InvariantCulture, $"joined in {joined.TotalSeconds:0.0} s and {(isKilled ? "was killed" : "left")}");
            await LookAsync($"{round}, {guest.Name} {what}", hosts, cancel);
        }
    }

    private CutRelay GuestRelay(string address, string target) => new(IPEndPoint.Parse(address), IPEndPoint.Parse(target), isTargetTried: false, GuestCut);

    /// <summary>While the host is away something else answers at its address, and is of no use.</summary>
    private Cut? GuestCut()
    {
        if (_guestCutsLeft <= 0)
            return null;
        if (_guestCutsLeft != int.MaxValue)
            Interlocked.Decrement(ref _guestCutsLeft);
        lock (_random)
            return new Cut(_random.NextInt64(Interlocked.Read(ref _handshakeBytes)), (Fault)_random.Next(4));
    }

    /// <summary>Every host lives and serves in one view, and every client writes.</summary>
    private async Task LookAsync(string when, IReadOnlyList<TrialHost> hosts, CancellationToken cancel)
    {
        foreach (var host in hosts.Where(host => host.ExitCode is not null))
        {
            _report.Fault($"{when}: {host.Name} has ended with {host.ExitCode}");
            host.Start();
            await host.ReadyAsync(cancel);
        }

        if (await OneView.FaultAsync(hosts, ViewPatience, cancel) is { } fault)
            _report.Fault($"{when}: {fault}");
        var gaps = new List<string>();
        foreach (var writer in _writers)
        {
            var gap = await writer.TakeGapAsync();
            _report.Add(when, writer.Name, gap, writer.TakeFaults());
            gaps.Add(string.Create(CultureInfo.InvariantCulture, $"{writer.Name} {gap.Longest.TotalSeconds:0.00}"));
            if (gap.Writes == 0)
                _report.Fault($"{when}: {writer.Name} has written nothing");
        }

        output.WriteLine($"{when}; gaps: {string.Join(", ", gaps)}; {_report.Cuts} broken off; {_report.Faults.Count} faults so far");
    }
}
