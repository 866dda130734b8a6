using System.Diagnostics;
using System.Globalization;

namespace Checkpoint.Trials.Relays;

/// <summary>Measures by turns what a relay adds to a write, what further relays cost the hosts, and what an idle relay uses.</summary>
public sealed class RelayFigures(string ring, TimeSpan turn, TextWriter output)
{
    private readonly List<(string Name, double Value)> _figures = [];

    public async Task RunAsync(TrialSite site, int count, int rounds, CancellationToken cancel)
    {
        await using var cluster = await TrialCluster.StartAsync(site, "c", cancel);
        await using var relays = new RelayGroup(cluster, count);
        var first = relays.All[0];
        await RelayGroup.StartAsync([first], cancel);
        foreach (var cold in (TrialHost[])[first, cluster.Hosts[0], first, first])
            await WriteAsync(cluster, cold, cancel);
        for (var round = 0; round < rounds; round++)
        {
            var (local, alone) = (await WriteAsync(cluster, cluster.Hosts[0], cancel), await WriteAsync(cluster, first, cancel));
            foreach (var relay in relays.All.Skip(1))
            {
                var start = Stopwatch.StartNew();
                await RelayGroup.StartAsync([relay], cancel);
                _figures.Add(("start until ready, s", start.Elapsed.TotalSeconds));
            }

            await Task.Delay(turn, TimeProvider.System, cancel); // The new relays finish compiling.
            var among = await WriteAsync(cluster, first, cancel);
            _figures.AddRange(
                ("local write, p50 µs", local.Median),
                ("through a relay, p50 µs", alone.Median),
                ("relayed / local", alone.Median / local.Median),
                ("hosts' CPU per write, µs", alone.Cpu),
                ($"the same with {count} relays / with 1", among.Cpu / alone.Cpu));
            await IdleAsync(relays.All, cancel);
            foreach (var relay in relays.All.Skip(1))
                relay.Kill();
        }

        foreach (var figure in _figures.GroupBy(figure => figure.Name, figure => figure.Value))
            output.WriteLine($"{figure.Key}: median {figure.Order().ElementAt(figure.Count() / 2):0.00}, highest {figure.Max():0.00}");
    }

    private static double CpuOf(IEnumerable<TrialHost> processes) => processes.Sum(process => process.Usage.Cpu.TotalMicroseconds);

    private static double PrivateMebibytes(TrialHost relay) => File.ReadLines($"/proc/{relay.Pid}/status")
        .Sum(line => line.Split() is ["RssAnon:" or "RssShmem:", .., var size, _] ? double.Parse(size, CultureInfo.InvariantCulture) / 1024 : 0);

    private async Task IdleAsync(IReadOnlyList<TrialHost> relays, CancellationToken cancel)
    {
        var before = CpuOf(relays);
        await Task.Delay(turn, TimeProvider.System, cancel);
        _figures.Add(("idle relay, % of a core", 100 * (CpuOf(relays) - before) / relays.Count / turn.TotalMicroseconds));
        _figures.AddRange(relays.Select(relay => ("idle relay, private MiB", PrivateMebibytes(relay))));
    }

    private async Task<(double Median, double Cpu)> WriteAsync(TrialCluster cluster, TrialHost at, CancellationToken cancel)
    {
        var before = CpuOf(cluster.Hosts);
        var run = await ProgramRun.OfAsync(at.Socket, [ring, at.Name, $"{turn.TotalMilliseconds:0}"], cancel);
        if (run.ExitCode != 0)
            throw new TrialException(run.Text);
        var numbers = Array.ConvertAll(run.Text.Split(' '), number => double.Parse(number, CultureInfo.InvariantCulture));
        return (numbers[1] / 1000, (CpuOf(cluster.Hosts) - before) / numbers[0]);
    }
}
