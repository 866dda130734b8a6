using System.Net;

namespace Checkpoint.Trials.Followers;

/// <summary>Our two followers and etcd's watch by turns, each behind a round trip of 1 ms, with eight writers at their full rate.</summary>
public sealed class FollowerBench(TrialOptions options) : Trial(options)
{
    private const int Writers = 8;
    private const int Pings = 200;

    private static readonly TimeSpan RoundTrip = TimeSpan.FromMilliseconds(1);

    private static readonly string[] Figures =
        ["ms for a call", "s to list", "writes per second", "changes per second", "ms behind the last write"];

    private readonly int _sections = options.Number("sections");
    private readonly List<(string Service, double[] Figures)> _rounds = [];

    protected override async Task RunScenarioAsync()
    {
        var (hostProxy, ours) = await StartHostsAsync();
        var (etcdProxy, etcd) = await StartEtcdAsync();
        int[] writtenToHosts = [.. Enumerable.Range(0, _sections)], writtenToEtcd = [.. writtenToHosts];
        for (var round = 1 - Options.Number("warm"); round <= Options.Number("rounds"); round++)
        {
            foreach (var service in ours)
                await MeasureAsync(round, service, hostProxy, writtenToHosts);
            await MeasureAsync(round, etcd, etcdProxy, writtenToEtcd);
        }

        Write([.. ours.Select(service => service.Name)], etcd.Name);
    }

    private async Task<(DelayProxy Proxy, IFollowedService[] Services)> StartHostsAsync()
    {
        // Only the host behind the proxy takes clients by TCP, or the follower would find a direct way to another one.
        var places = TrialPlace.OnLoopback(TrialSite.Hosts)
            .Select((place, index) => place with { Settings = [$"checkpoint.gateway.endpoint={(index == 0 ? "0" : "off")}"] });
        await StartAsync(CreateHosts(Site, [.. places]));
        await ExpectOneViewAsync(Site.StartPatience);
        List<ICheckpoint> writers = [];
        while (writers.Count < Writers)
        {
            var client = await ConnectAsync(Hosts[0].QuietOptions);
            writers.Add(await client.OpenOrCreateAsync("followed", NumberedSections.AttributesOf(), cancel: Cancel));
        }

        await ForAsync(0, _sections, 64, async (section, cancel) =>
            await writers[0].SetAsync(NumberedSections.IdOf(section), NumberedSections.ContentOf(section), cancel: cancel));
        var proxy = Own(new DelayProxy(IPEndPoint.Parse(Hosts[0].Address), RoundTrip));
        var far = await ConnectAsync(Hosts[0].ClientOptions with { ContactPoints = [proxy.Address], Transport = ClientTransport.Tcp });
        var handle = await far.OpenAsync("followed", cancel: Cancel);
        return (proxy, [new FollowedHosts(far, handle, writers, isCopy: true), new FollowedHosts(far, handle, writers, isCopy: false)]);
    }

    /// <summary>The members have etcd's default timing, and no TLS, since the hosts have none.</summary>
    private async Task<(DelayProxy Proxy, FollowedEtcd Service)> StartEtcdAsync()
    {
        EtcdMembers.Place[] places = [.. LoopbackPorts.Free(9).Chunk(3).Select(ports => new EtcdMembers.Place("127.0.0.1", ports, "", ""))];
        var members = Own(
            new EtcdMembers($"{Site.Directory}/etcd", places, "") { Options = ["--heartbeat-interval=100", "--election-timeout=1000"] });
        await members.StartAsync(Cancel);
        var leader = places[await members.LeaderAsync(Cancel)];
        var proxy = Own(new DelayProxy(new(IPAddress.Loopback, leader.Ports[0]), RoundTrip));
        var etcd = Own(new FollowedEtcd(leader.ClientUrl, proxy, Writers));
        await etcd.FillAsync(_sections, Cancel);
        return (proxy, etcd);
    }

    /// <param name="round">Only those above 0 count.</param>
    /// <param name="written">The number of each section's last write.</param>
    private async Task MeasureAsync(int round, IFollowedService service, DelayProxy proxy, int[] written)
    {
        List<double> pings = [];
        while (pings.Count < Pings)
            pings.Add(await SecondsOfAsync(() => service.PingAsync(Cancel)));

        var (copy, bytesBefore) = (new NumberCopy(_sections), proxy.Bytes);
        var stop = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        var since = Stopwatch.StartNew();
        var following = Task.Run(() => service.FollowAsync(copy, stop.Token), stop.Token);
        try
        {
            await UntilEqualAsync();
            var (listing, listed) = (since.Elapsed.TotalSeconds, copy.Changes);
            if (proxy.Bytes - bytesBefore < (long)_sections * NumberedSections.Bytes)
                Report.Fault($"the follower of {service.Name} has bypassed the proxy");

            since.Restart();
            var writes = await WriteAsync(service, written);
            var writing = since.Elapsed.TotalSeconds;
            await UntilEqualAsync();
            var all = since.Elapsed.TotalSeconds;
            double[] figures = [pings.Median() * 1000, listing, writes / writing, (copy.Changes - listed) / all, (all - writing) * 1000];
            await Console.Error.WriteLineAsync($"round {round}  {RowOf(service.Name, figures)}");
            if (round > 0)
                _rounds.Add((service.Name, figures));
        }
        finally
        {
            await stop.EndAsync(following);
        }

        async Task UntilEqualAsync()
        {
            var equal = copy.UntilEqualAsync(written);
            await Task.WhenAny(equal, following, PauseAsync(2 * Patience));
            if (!equal.IsCompleted)
                throw new TrialException($"the copy of {service.Name} differs from what was written");
        }
    }

    /// <summary>Each writer goes through sections of its own, so that a follower that is behind can merge few writes.</summary>
    /// <returns>The number of writes.</returns>
    private async Task<int> WriteAsync(IFollowedService service, int[] written)
    {
        var since = Stopwatch.StartNew();
        var duration = TimeSpan.FromSeconds(Options.Number("seconds"));
        var counts = await Task.WhenAll(Enumerable.Range(0, Writers).Select(writer => Task.Run(async () =>
        {
            var count = 0;
            for (var section = writer; since.Elapsed < duration; section = section + Writers < _sections ? section + Writers : writer)
            {
                written[section] = checked(written[section] + _sections);
                await service.WriteAsync(writer, section, NumberedSections.ContentOf(written[section]), Cancel);
                count++;
            }

            return count;
        })));
        return counts.Sum();
    }

    private void Write(string[] ours, string peer)
    {
        Report.Say($"| follower | {string.Join(" | ", Figures)} |");
        Report.Say($"|---|{string.Concat(Figures.Select(_ => "--:|"))}");
        foreach (var service in ours.Append(peer))
            Report.Say(RowOf(service, MediansOf(service)));
        Report.Say($"\nMedians of the rounds, with {_sections} sections of {NumberedSections.Bytes} bytes. Every copy was right.");
        var theirs = MediansOf(peer);
        foreach (var service in ours)
        {
            var own = MediansOf(service);
            Report.Say($"{service}: {own[3] / own[2]:0.00} of its writers' rate; beside {peer}, "
                + $"{own[3] / theirs[3]:0.00} times the changes, and {theirs[1] / own[1]:0.00} times as fast a listing");
        }
    }

    private double[] MediansOf(string service) =>
        [.. Figures.Select((_, index) => _rounds.Where(round => round.Service == service).Select(round => round.Figures[index]).Median())];

    private static string RowOf(string service, double[] figures) =>
        $"| {service} | {string.Join(" | ", figures.Select(figure => figure < 100 ? $"{figure:0.00}" : $"{figure:0}"))} |";
}
