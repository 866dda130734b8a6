using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Peers;

/// <summary>
/// What the levels cost, for synchronous writes of 1 KiB by turns: background beside memory on the same three hosts, and fsync beside etcd and beside Redis with
/// <c>appendfsync always</c>.
/// </summary>
public sealed class DiskTrial(int rounds, string programs, TrialSite site, TextWriter progress)
{
    /// <summary>What <c>--row</c> takes.</summary>
    public const string Row = "disk";

    private const int Bytes = 1024;
    private const int WarmRounds = 3;

    public async Task RunAsync(TextWriter output, CancellationToken cancel)
    {
        var hosts = TrialHost.Of(site with { Settings = ["checkpoint.store.background=[\"background-*\"]", "checkpoint.store.fsync=[\"fsync-*\"]"] });
        try
        {
            foreach (var host in hosts)
                host.Start();
            await using var redis = await RedisServers.StartAsync(Path.Combine(programs, "redis-server"), Path.Combine(site.Directory, "redis"), cancel, syncs: true);
            await using var etcd = new EtcdServers();
            await etcd.StartAsync(Path.Combine(programs, "etcd"), Path.Combine(site.Directory, "etcd"), cancel);
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            if (await OneView.FaultAsync(hosts, site.StartPatience, cancel) is { } fault)
                throw new TrialException(fault);
            Write(await MeasureAsync(new NativeMeter(Path.Combine(programs, "measure"), hosts[0], _ => redis), etcd, cancel), output);
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    private static void Write(List<(int Clients, string Service, PeerSample Sample)> samples, TextWriter output)
    {
        output.WriteLine("| clients | memory | background | background / memory | fsync | etcd | fsync / etcd | Redis, appendfsync always |");
        output.WriteLine("|--:|--:|--:|--:|--:|--:|--:|--:|");
        foreach (var row in samples.GroupBy(one => one.Clients))
        {
            var rate = row.GroupBy(one => one.Service).ToDictionary(service => service.Key, service => PeerSample.MedianOf([.. service.Select(one => one.Sample)]).OperationsPerSecond);
            output.WriteLine(FormattableString.Invariant(
                $"| {row.Key} | {rate["memory"]:0} | {rate["background"]:0} | {rate["background"] / rate["memory"]:0.00} | {rate["fsync"]:0} | {rate["etcd"]:0} | {rate["fsync"] / rate["etcd"]:0.00} | {rate["redis"]:0} |"));
        }

        output.WriteLine();
        output.WriteLine("Writes of 1 KiB per second, medians of the rounds.");
    }

    private async Task<List<(int Clients, string Service, PeerSample Sample)>> MeasureAsync(NativeMeter meter, EtcdServers etcd, CancellationToken cancel)
    {
        List<(int Clients, string Service, PeerSample Sample)> samples = [];
        for (var round = 1 - WarmRounds; round <= Math.Max(1, rounds); round++)
            foreach (var clients in (int[])[1, 8])
                foreach (var service in (string[])["memory", "background", "fsync", "etcd", "redis"])
                {
                    var row = new PeerRow($"{service}-{clients}", PeerClient.C, PeerOperation.SyncWrite, Bytes, clients);
                    var sample = service == "etcd"
                        ? await etcd.MeasureAsync(clients, Bytes, cancel)
                        : await meter.MeasureAsync(row, service == "redis" ? PeerService.Redis : PeerService.Checkpoint, FormattableString.Invariant($"safCkpt={row.Name}-{round}"), cancel);
                    progress.WriteLine($"round {round}/{rounds}  {row.Name,-14}{PeerReport.TextOf(row, sample)}");
                    if (round > 0)
                        samples.Add((clients, service, sample));
                }

        return samples;
    }
}
