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
        Directory.CreateDirectory(options.Site.Directory);
        var hosts = TrialHost.Of(options.Site);
        try
        {
            foreach (var host in hosts)
                host.Start();
            await using var redis = await RedisServers.StartAsync(options.RedisServer, Path.Combine(options.Site.Directory, "redis"), cancel);
            await Task.WhenAll(hosts.Select(host => host.ReadyAsync(cancel)));
            if (await OneView.FaultAsync(hosts, options.Site.StartPatience, cancel) is { } fault)
                throw new TrialException(fault);
            return await MeasureAsync(
                new() { [PeerClient.C] = new NativeMeter(options.Measure, hosts[0], redis), [PeerClient.DotNet] = new ManagedMeter(hosts[0], redis) }, cancel);
        }
        finally
        {
            foreach (var host in hosts)
                await host.DisposeAsync();
        }
    }

    private async Task<PeerReport> MeasureAsync(Dictionary<PeerClient, IPeerMeter> meters, CancellationToken cancel)
    {
        var report = new PeerReport(options.Rows);
        for (var round = 1 - WarmRounds; round <= options.Rounds; round++)
            foreach (var row in options.Rows)
            {
                var told = new List<string>();
                foreach (var service in row.Services)
                {
                    // A name of its own: the checkpoint of the round before may still be going.
                    var name = string.Create(CultureInfo.InvariantCulture, $"safCkpt={row.Name}-{round}");
                    var sample = await meters[row.Client].MeasureAsync(row, service, name, cancel);
                    if (round > 0)
                        report.Add(row, service, sample);
                    told.Add($"{service} {PeerReport.TextOf(row, sample)}");
                }

                progress.WriteLine($"round {round}/{options.Rounds}{(round <= 0 ? " (does not count)" : "")}  {row.Name,-15}{string.Join("   ", told)}");
            }

        return report;
    }
}
