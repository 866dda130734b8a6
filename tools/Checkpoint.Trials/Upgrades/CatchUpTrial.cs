using Checkpoint.Trials.Partitions;

namespace Checkpoint.Trials.Upgrades;

/// <summary>Rolling restarts by an operator who trusts only <c>status --expect</c>.</summary>
public sealed class CatchUpTrial(TrialOptions options) : Trial(options)
{
    private const int SectionBytes = 1 << 20;
    private const int SectionsPerCheckpoint = 100;

    private static readonly CheckpointAttributes Attributes = new()
    {
        Retention = Timeout.InfiniteTimeSpan,
        MaxSections = SectionsPerCheckpoint,
        MaxSectionSize = SectionBytes,
    };

    protected override async Task RunScenarioAsync()
    {
        CreateHosts(Site, PartitionNetwork.Places(2));
        await StartAsync(Hosts[0]);
        await ForEachSectionAsync(Hosts[0], (checkpoint, id, data) => checkpoint.SetAsync(id, data, cancel: Cancel));
        await PartitionNetwork.SlowAsync(1, Options.Number("megabits") * 1000, Cancel);
        await PartitionNetwork.SlowAsync(2, Options.Number("megabits") * 1000, Cancel);

        for (var round = 1; round <= Options.Number("rounds"); round++)
        {
            var joining = Hosts[round % 2];
            var since = Stopwatch.StartNew();
            joining.Start();
            var (signal, progress) = await SignalAsync(joining);
            Hosts[1 - (round % 2)].Kill();
            Report.Say($"restart {round}: {signal} came after {since.Elapsed.TotalSeconds:0.0} s; before it: {progress}");
            await ForEachSectionAsync(joining, CheckAsync);
        }

        Report.Say($"{Options.Number("rounds")} restarts: all {Options.Number("mebibytes")} MiB were there after each");
    }

    private static async ValueTask CheckAsync(ICheckpoint checkpoint, string id, byte[] expected)
    {
        if (!(await checkpoint.ReadAsync(id)).Span.SequenceEqual(expected))
            throw new TrialException($"section {id} has changed");
    }

    /// <summary>Asks the hosts by turns, without a pause. The ready file is a signal too, since systemd's comes with it.</summary>
    /// <returns>Which signal came first, and the last line about a host that was catching up.</returns>
    private async Task<(string Signal, string Progress)> SignalAsync(TrialHost joining)
    {
        var since = Stopwatch.StartNew();
        var progress = "nothing";
        for (var turn = 0; !joining.IsReady; turn++)
        {
            var run = await ProgramRun.OfAsync(Hosts[turn % 2].Socket, [Tool, "status", "--expect", "2"], Cancel);
            if (run.ExitCode == 0)
                return ($"exit code 0 at {Hosts[turn % 2].Name}", progress);
            progress = run.Text.Split('\n').FirstOrDefault(line => line.Contains("catching up", StringComparison.Ordinal)) ?? progress;
            if (since.Elapsed > 5 * Patience || joining.ExitCode is not null)
                throw new TrialException($"no signal after {since.Elapsed}: {run.Text}");
        }

        return ("the ready file", progress);
    }

    private async Task ForEachSectionAsync(TrialHost host, Func<ICheckpoint, string, byte[], ValueTask> use)
    {
        await using var client = await CheckpointClient.ConnectAsync(
            host.LocalOptions with { CallTimeout = TimeSpan.FromSeconds(30) }, Cancel);
        foreach (var numbers in Enumerable.Range(0, Options.Number("mebibytes")).Chunk(SectionsPerCheckpoint))
        {
            await using var checkpoint = await client.OpenOrCreateAsync($"content-{numbers[0]}", Attributes, cancel: Cancel);
            foreach (var number in numbers)
                await use(checkpoint, $"{number}", [.. Enumerable.Repeat((byte)(1 + (number % 251)), SectionBytes)]);
        }
    }
}
