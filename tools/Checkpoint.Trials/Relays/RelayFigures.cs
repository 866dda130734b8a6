using Checkpoint.Trials.Peers;

namespace Checkpoint.Trials.Relays;

/// <summary>Measures by turns what a relay adds to a write, what further relays cost the hosts, and what an idle relay uses.</summary>
public sealed class RelayFigures(TrialOptions options) : Trial(options)
{
    private static readonly PeerRow Row = new("relay", PeerClient.C, PeerOperation.SyncWrite, Bytes: 1024, Clients: 1);

    private readonly TimeSpan _turn = TimeSpan.FromSeconds(options.Number("seconds"));

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site));
        var relays = Enumerable.Range(0, Options.Number("relays")).Select(index => Hosts[0].Relay(index)).Select(Own).ToList();
        var first = relays[0];
        await StartAsync(first);
        foreach (var cold in (TrialHost[])[first, Hosts[0], first, first])
            await WriteAsync(cold);
        for (var round = 0; round < Options.Number("rounds"); round++)
        {
            var local = await WriteAsync(Hosts[0]);
            var alone = await WriteAsync(first);
            foreach (var relay in relays.Skip(1))
                Report.Sample("start until ready, s", await SecondsOfAsync(() => StartAsync(relay)));
            await PauseAsync(_turn); // The new relays finish compiling.
            var among = await WriteAsync(first);
            Report.Sample("local write, p50 µs", local.P50Microseconds);
            Report.Sample("through a relay, p50 µs", alone.P50Microseconds);
            Report.Sample("relayed / local", alone.P50Microseconds / local.P50Microseconds);
            Report.Sample("hosts' CPU per write, µs", alone.CpuMicroseconds);
            Report.Sample($"the same with {relays.Count} relays / with 1", among.CpuMicroseconds / alone.CpuMicroseconds);

            var before = TrialHost.CpuOf(relays);
            await PauseAsync(_turn);
            Report.Sample("idle relay, % of a core", 100 * (TrialHost.CpuOf(relays) - before) / relays.Count / _turn);
            relays.ForEach(relay => Report.Sample("idle relay, private MiB", relay.StatusBytes("RssAnon:", "RssShmem:") / 1048576.0));
            relays[1..].ForEach(relay => relay.Kill());
        }
    }

    private async Task<PeerSample> WriteAsync(TrialHost at)
    {
        var before = TrialHost.CpuOf(Hosts);
        var meter = new NativeMeter(Options.Program("measure"), at) { Duration = _turn };
        var sample = await meter.MeasureAsync(Row, PeerService.Checkpoint, NewNameAt(Hosts[0]).ToString(), Cancel);
        return sample.WithCpu(TrialHost.CpuOf(Hosts) - before, _turn);
    }
}
