using System.Globalization;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Peers;

/// <summary>The same load on our hosts and on Redis, one after the other, row by row, in several rounds: what else the machine does hits both.</summary>
public sealed class PeerTrial(PeerOptions options, TextWriter progress)
{
    /// <summary>In the first rounds hosts compile what those that have run for a while have compiled: with one only, a row alone was still a third slower in the second.</summary>
    private const int WarmRounds = 3;

    /// <exception cref="TrialException">A server did not start, or a measurement failed.</exception>
    public async Task<PeerReport> RunAsync(CancellationToken cancel)
    {
        var report = new PeerReport([.. options.Rows.Where(row => row.Operation != PeerOperation.Memory)]);
        foreach (var rows in options.Rows.GroupBy(row => row.Setup))
        {
            var tls = rows.Key == PeerSetup.Tls ? new TrialCertificates(Path.GetFullPath(Path.Combine(options.Site.Directory, "certificates"))) : null;
            var site = tls?.On(options.Site with { Settings = [tls.SettingOf("node")] }, "127.0.0.1")
                ?? options.Site with { Settings = rows.Key == PeerSetup.NoPolling ? ["checkpoint.agent.busy-poll=0"] : [] };
            await using var cluster = await TrialCluster.StartAsync(site, $"{rows.Key}", cancel);
            await using var redis = await RedisServers.StartAsync(options.RedisServer, Path.Combine(site.Directory, "redis"), cancel, tls: tls);
            await using var valkey = options.ValkeyServer is { } program
                ? await RedisServers.StartAsync(program, Path.Combine(site.Directory, "valkey"), cancel, tls: tls)
                : null;
            if (await OneView.FaultAsync(cluster.Hosts, site.StartPatience, cancel) is { } fault)
                throw new TrialException(fault);
            await MeasureAsync([.. rows], report, cluster.Hosts, service => service == PeerService.Valkey ? valkey! : redis, cancel);
        }

        return report;
    }

    /// <summary>Not Valkey where many WAITs stand on one connection: it takes more than a minute to answer them.</summary>
    private IEnumerable<PeerService> ServicesOf(PeerRow row) =>
        options.ValkeyServer is not null && row.Services.Contains(PeerService.Redis) && row is not { Client: PeerClient.DotNet, Clients: > 1, Operation: not PeerOperation.Memory }
            ? row.Services.Append(PeerService.Valkey)
            : row.Services;

    private async Task MeasureAsync(
        List<PeerRow> rows, PeerReport report, IReadOnlyList<TrialHost> hosts, Func<PeerService, RedisServers> serversOf, CancellationToken cancel)
    {
        Dictionary<PeerClient, IPeerMeter> meters = new()
        {
            [PeerClient.C] = new NativeMeter(options.Measure, hosts[0], serversOf), [PeerClient.DotNet] = new ManagedMeter(hosts[0], serversOf),
        };
        var timed = rows.Where(row => row.Operation != PeerOperation.Memory).ToList();
        foreach (var row in rows.Except(timed)) // First: no server has freed anything yet that it could reuse.
            foreach (var service in ServicesOf(row))
                report.AddMemory(row, service, await (service == PeerService.Checkpoint
                    ? MemoryMeter.OfHostsAsync(row, hosts, cancel)
                    : MemoryMeter.OfServersAsync(row, serversOf(service), cancel)));
        for (var round = 1 - WarmRounds; round <= options.Rounds; round++)
            foreach (var row in timed)
            {
                var told = new List<string>();
                foreach (var service in ServicesOf(row))
                {
                    // A name of its own: the checkpoint of the round before may still be going.
                    var name = string.Create(CultureInfo.InvariantCulture, $"safCkpt={row.Name}-{round}");
                    var before = CpuOf(service);
                    var sample = await meters[row.Client].MeasureAsync(row, service, name, cancel);
                    var operations = sample.OperationsPerSecond * (PeerOptions.WarmUp + PeerOptions.Duration).TotalSeconds;
                    sample = sample with { CpuMicroseconds = (CpuOf(service) - before).TotalMicroseconds / operations };
                    if (round > 0)
                        report.Add(row, service, sample);
                    told.Add($"{service} {PeerReport.TextOf(row, sample)}");
                }

                progress.WriteLine($"round {round}/{options.Rounds}{(round <= 0 ? " (does not count)" : "")}  {row.Name,-24}{string.Join("   ", told)}");
            }

        TimeSpan CpuOf(PeerService service) => service == PeerService.Checkpoint ? TimeSpan.FromTicks(hosts.Sum(host => host.Usage.Cpu.Ticks)) : serversOf(service).Cpu;
    }
}
