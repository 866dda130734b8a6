using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Partitions;

/// <summary>Cuts the network between hosts in several ways, and checks which of them acknowledge writes meanwhile.</summary>
public sealed class PartitionTrial(TrialOptions options) : CutTrial(options)
{
    protected override async Task RunScenarioAsync()
    {
        var partitions = Partition.Of(Options.Number("hosts"));
        await StartAsync(CreateHosts(Site, PartitionNetwork.Places(Options.Number("hosts"))));
        for (var round = 0; round < Options.Number("rounds"); round++)
            foreach (var partition in partitions)
                await CutUnderLoadAsync(writers => CutAsync(partition, writers));
    }

    private async Task CutAsync(Partition partition, List<NumberedWriter> writers)
    {
        await TakeGapsAsync(writers);
        await PartitionNetwork.CutAsync(partition, Cancel);
        var cutAt = Stopwatch.GetTimestamp();
        await PauseAsync(5);
        while (Stopwatch.GetElapsedTime(cutAt) < ViewPatience
            && !partition.MayGoOn.Any(group => group.All(host => WritesOf(writers[host - 1], cutAt) > 0)))
            await PauseAsync(1); // A busy machine needs longer.
        var healedAt = Stopwatch.GetTimestamp();
        await PartitionNetwork.HealAsync(partition, Cancel);

        var wentOn = Enumerable.Range(1, Hosts.Count).Where(host => WritesOf(writers[host - 1], cutAt, healedAt) > 0).ToList();
        var gaps = await TakeGapsAsync(wentOn.Select(host => writers[host - 1]));
        var seconds = gaps.Select(gap => gap.Longest.TotalSeconds).DefaultIfEmpty().Max();
        Report.Sample($"without a write ({partition.Name}), s", seconds);
        Report.Check(
            partition.MayGoOn.Any(wentOn.SequenceEqual),
            $"{partition.Name}: [{string.Join(", ", wentOn)}] went on, {seconds:0.00} s without a write at most");

        var disagreement = await Wait.UntilAsync(RejoinAsync, ViewPatience, Cancel);
        if (disagreement is not null)
            Report.Fault($"after the heal {disagreement}");
    }

    /// <summary>Starts the evicted hosts again, as a service manager does.</summary>
    private async Task<string?> RejoinAsync()
    {
        await StartInTurnAsync(EndedHosts);
        return await ClusterView.DisagreementAsync(Hosts, TimeSpan.Zero, Cancel);
    }
}
