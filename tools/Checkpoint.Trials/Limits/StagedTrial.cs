using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Limits;

/// <summary>A trial whose stages each fill three new hosts, and time failovers. A stage whose call fails does not end the trial.</summary>
public abstract class StagedTrial(TrialOptions options) : Trial(options)
{
    protected abstract (string Name, Func<Task> RunAsync)[] Stages { get; }

    protected override async Task RunScenarioAsync()
    {
        foreach (var (name, runAsync) in Options.Choice("only", Stages, stage => stage.Name))
        {
            Report.Say($"== {name}");
            try
            {
                await StepAsync(name, async () =>
                {
                    await StartInTurnAsync(CreateHostsFor(name));
                    await runAsync();
                });
            }
            catch (CheckpointException failure)
            {
                Report.Fault($"a call failed: {failure.Message}");
            }

            ExpectNoErrorInLogs();
        }
    }

    protected virtual IReadOnlyList<TrialHost> CreateHostsFor(string stage) => CreateHosts(Site.In(stage));

    /// <summary>Kills a host while a client of another one writes. No write may fail.</summary>
    /// <param name="meanwhile">Runs right after the kill.</param>
    /// <returns>The longest time without a write, in seconds.</returns>
    protected async Task<double> KillAsync(TrialHost victim, CheckpointClient client, CheckpointName written, Func<Task> meanwhile)
    {
        await using var checkpoint = await client.OpenAsync(written, cancel: Cancel);
        var ring = new NumberRing("probe", slots: 16);
        await ring.CreateAsync(checkpoint, Cancel);
        var writer = Start(new NumberedWriter(client, checkpoint, ring, Report));
        await PauseAsync(0.5);
        var gaps = await MeasureGapsAsync([writer], async () =>
        {
            victim.Kill();
            await meanwhile();
            await PauseAsync(1);
            await EndAsync(writer);
        });
        return gaps[0].Longest.TotalSeconds;
    }

    /// <returns>The seconds that each tenth took.</returns>
    protected async Task<double[]> CreateByTenthsAsync(int count, int atOnce, Func<int, CancellationToken, ValueTask> create)
    {
        var seconds = new double[10];
        for (var tenth = 0L; tenth < seconds.Length; tenth++)
            seconds[tenth] = await SecondsOfAsync(
                () => ForAsync((int)(tenth * count / 10), (int)((tenth + 1) * count / 10), atOnce, create));
        Report.Say($"{count} created; seconds for each tenth: {string.Join(' ', seconds.Select(time => $"{time:0.0}"))}");
        return seconds;
    }
}
