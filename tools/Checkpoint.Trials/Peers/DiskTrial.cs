namespace Checkpoint.Trials.Peers;

/// <summary>
/// What the levels cost, for synchronous writes of 1 KiB by turns: background beside memory on the same three hosts, both levels beside etcd, and Redis with
/// <c>appendfsync everysec</c> and <c>always</c>.
/// </summary>
public sealed class DiskTrial(TrialOptions options) : Trial(options)
{
    private const int Bytes = 1024;
    private const int WarmRounds = 3;

    private static readonly string[] Services = ["memory", "background", "fsync", "etcd", "everysec", "always"];

    private readonly Dictionary<string, RedisServers> _redis = [];

    /// <summary>The members of etcd have its default timing, and no TLS, since the hosts have none.</summary>
    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site.With("checkpoint.store.background=[\"background-*\"]", "checkpoint.store.fsync=[\"fsync-*\"]")));
        foreach (var syncs in Services[^2..])
            _redis[syncs] = Own(await RedisServers.StartAsync(Options.Program("redis-server"), $"{Site.Directory}/{syncs}", Cancel, syncs));
        EtcdMembers.Place[] members =
            [.. LoopbackPorts.Free(9).Chunk(3).Select(ports => new EtcdMembers.Place("127.0.0.1", ports, "", ""))];
        var etcd = Own(
            new EtcdMembers($"{Site.Directory}/etcd", members, "") { Options = ["--heartbeat-interval=100", "--election-timeout=1000"] });
        await etcd.StartAsync(Cancel);
        await ExpectOneViewAsync(Site.StartPatience);
        var puts = Own(new EtcdMeter(members[await etcd.LeaderAsync(Cancel)].ClientUrl));
        Write(await MeasureAsync(puts, Options.Number("rounds")));
    }

    private void Write(List<(int Clients, string Service, PeerSample Sample)> samples)
    {
        Report.Say("| clients | memory | background | fsync | etcd | Redis, everysec | Redis, always | background / memory | background / etcd | fsync / etcd |");
        Report.Say("|--:|--:|--:|--:|--:|--:|--:|--:|--:|--:|");
        foreach (var row in samples.GroupBy(one => one.Clients))
        {
            var rate = row.GroupBy(one => one.Service).ToDictionary(service => service.Key, service => PeerSample.MedianOf([.. service.Select(one => one.Sample)]).OperationsPerSecond);
            var rates = Services.Select(service => rate[service].ToString("0", CultureInfo.InvariantCulture));
            double[] ratios = [rate["background"] / rate["memory"], rate["background"] / rate["etcd"], rate["fsync"] / rate["etcd"]];
            var cells = rates.Concat(ratios.Select(ratio => ratio.ToString("0.00", CultureInfo.InvariantCulture)));
            Report.Say($"| {row.Key} | {string.Join(" | ", cells)} |");
        }

        Report.Say("");
        Report.Say("Writes of 1 KiB per second, medians of the rounds.");
    }

    private async Task<List<(int Clients, string Service, PeerSample Sample)>> MeasureAsync(EtcdMeter etcd, int rounds)
    {
        List<(int Clients, string Service, PeerSample Sample)> samples = [];
        for (var round = 1 - WarmRounds; round <= Math.Max(1, rounds); round++)
            foreach (var clients in (int[])[1, 8])
                foreach (var service in Services)
                {
                    var row = new PeerRow($"{service}-{clients}", PeerClient.C, PeerOperation.SyncWrite, Bytes, clients);
                    var meter = new NativeMeter(Options.Program("measure"), Hosts[0], _ => _redis[service]);
                    var sample = service == "etcd"
                        ? await etcd.MeasureAsync(clients, Bytes, Cancel)
                        : await meter.MeasureAsync(
                            row, _redis.ContainsKey(service) ? PeerService.Redis : PeerService.Checkpoint, $"safCkpt={row.Name}-{round}", Cancel);
                    Console.Error.WriteLine($"round {round}/{rounds}  {row.Name,-14}{PeerReport.TextOf(row, sample)}");
                    if (round > 0)
                        samples.Add((clients, service, sample));
                }

        return samples;
    }
}
