namespace Checkpoint.Trials.Peers;

/// <summary>Synchronous writes of 1 KiB in the first seconds of new hosts, by turns with hosts that have been under load.</summary>
public sealed class ColdTrial(int rounds, string programs, TrialSite site, TextWriter progress)
{
    /// <summary>What <c>--row</c> takes.</summary>
    public const string Row = "cold";

    private const int WarmRounds = 2;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(5) - PeerOptions.WarmUp;

    private int _runs;

    public async Task RunAsync(TextWriter output, CancellationToken cancel)
    {
        var rows = PeerRow.Writes(Row, PeerSetup.Default, kibibytes: 1);
        await using var warm = await TrialCluster.StartAsync(site, "warm", cancel);
        for (var round = 0; round < WarmRounds * rows.Length; round++)
            await MeasureAsync(warm, rows[round % rows.Length], cancel);
        output.WriteLine("| row | writes per second in the first 5 s | of warm hosts | ratio |");
        output.WriteLine("|---|--:|--:|--:|");
        foreach (var row in rows)
        {
            List<double> first = [], later = [];
            for (var round = 1; round <= Math.Max(1, rounds); round++)
            {
                await using (var cold = await TrialCluster.StartAsync(site, $"cold{_runs}", cancel))
                    first.Add(await MeasureAsync(cold, row, cancel));
                later.Add(await MeasureAsync(warm, row, cancel));
                progress.WriteLine($"round {round}/{rounds}  {row.Name}  new {first[^1]:0}/s, warm {later[^1]:0}/s");
            }

            var (fresh, warmed) = (PeerSample.Median(first), PeerSample.Median(later));
            output.WriteLine($"| {row.Name} | {fresh:0} | {warmed:0} | {fresh / warmed:0.00} |");
        }
    }

    private async Task<double> MeasureAsync(TrialCluster cluster, PeerRow row, CancellationToken cancel)
    {
        var meter = new NativeMeter(Path.Combine(programs, "measure"), cluster.Hosts[0], _ => throw new TrialException("no Redis runs"))
        {
            Duration = Duration,
        };
        return (await meter.MeasureAsync(row, PeerService.Checkpoint, $"safCkpt=cold-{++_runs}", cancel)).OperationsPerSecond;
    }
}
