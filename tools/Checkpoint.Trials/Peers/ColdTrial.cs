namespace Checkpoint.Trials.Peers;

/// <summary>Synchronous writes of 1 KiB in the first seconds of new hosts, by turns with hosts that have been under load.</summary>
public sealed class ColdTrial(TrialOptions options) : Trial(options)
{
    private const int WarmRounds = 2;
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(5) - PeerOptions.WarmUp;

    private int _runs;

    protected override async Task RunScenarioAsync()
    {
        var rounds = Math.Max(1, Options.Number("rounds"));
        var rows = PeerRow.Writes("cold", PeerSetup.Default, kibibytes: 1);
        var warm = CreateHosts(Site.In("warm"));
        await StartAsync(warm);
        for (var round = 0; round < WarmRounds * rows.Length; round++)
            await MeasureAsync(warm, rows[round % rows.Length]);
        Report.Say("| row | writes per second in the first 5 s | of warm hosts | ratio |");
        Report.Say("|---|--:|--:|--:|");
        foreach (var row in rows)
        {
            List<double> first = [], later = [];
            for (var round = 1; round <= rounds; round++)
            {
                await ScopeAsync(async () =>
                {
                    await StartAsync(CreateHosts(Site.In($"cold{_runs}")));
                    first.Add(await MeasureAsync(Hosts, row));
                });
                later.Add(await MeasureAsync(warm, row));
                Console.Error.WriteLine($"round {round}/{rounds}  {row.Name}  new {first[^1]:0}/s, warm {later[^1]:0}/s");
            }

            var (fresh, warmed) = (Numbers.Median(first), Numbers.Median(later));
            Report.Say($"| {row.Name} | {fresh:0} | {warmed:0} | {fresh / warmed:0.00} |");
        }
    }

    private async Task<double> MeasureAsync(IReadOnlyList<TrialHost> hosts, PeerRow row)
    {
        var meter = new NativeMeter(Options.Program("measure"), hosts[0]) { Duration = Duration };
        return (await meter.MeasureAsync(row, PeerService.Checkpoint, $"safCkpt=cold-{++_runs}", Cancel)).OperationsPerSecond;
    }
}
