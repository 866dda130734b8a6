using Checkpoint.Trials.Writers;

namespace Checkpoint.Trials.Partitions;

/// <summary>A trial that cuts the network, while a program on each host's machine writes to one shared checkpoint.</summary>
public abstract class CutTrial(TrialOptions options) : Trial(options)
{
    protected static readonly TimeSpan ViewPatience = TimeSpan.FromSeconds(30);

    private int _cuts;

    protected override string Summary => $"{_cuts} cuts, {Report.Faults.Count} faults";

    /// <param name="cutAndHeal">Gets the writers, in the order of the hosts.</param>
    protected Task CutUnderLoadAsync(Func<List<NumberedWriter>, Task> cutAndHeal)
    {
        _cuts++;
        return StepAsync($"cut {_cuts}", async () =>
        {
            var name = new CheckpointName($"safCkpt=cut-{_cuts}");
            List<NumberedWriter> writers = [];
            foreach (var host in Hosts)
                writers.Add(await StartWriterAsync(host, name));
            await PauseAsync(1);
            await cutAndHeal(writers);
            await EndAsync(writers);
            await CompareAsync(name, writers);
        });
    }

    /// <summary>The writes that were both asked for and acknowledged between two timestamps.</summary>
    protected static int WritesOf(NumberedWriter writer, long from, long to = long.MaxValue) =>
        writer.Ring.Acknowledged.Count(write => write.Asked > from && write.Answered < to);

    private async Task<NumberedWriter> StartWriterAsync(TrialHost host, CheckpointName name)
    {
        var client = await ConnectAsync(host.LocalOptions with { CallTimeout = TimeSpan.FromSeconds(2) });
        var ring = new NumberRing(host.Name);

        // The first calls of a new host may outlast the short timeout.
        var checkpoint = await Wait.RetryAsync(CreateAsync, Wait.IsTransient, ViewPatience, Cancel);
        return Start(new NumberedWriter(client, checkpoint, ring, Report) { Allows = call => Wait.IsOutage(call.Status) });

        async ValueTask<ICheckpoint> CreateAsync()
        {
            var opened = await client.OpenOrCreateAsync(name, cancel: Cancel);
            await ring.CreateAsync(opened, Cancel);
            return opened;
        }
    }

    /// <summary>Every host has all that was acknowledged, and all have the same.</summary>
    private async Task CompareAsync(CheckpointName name, List<NumberedWriter> writers)
    {
        long[]? first = null;
        foreach (var host in Hosts)
        {
            var client = await ConnectAsync(host.LocalOptions);
            var checkpoint = await client.OpenAsync(name, cancel: Cancel);
            var rings = await Task.WhenAll(writers.Select(writer => writer.Ring.ReadAsync(checkpoint, Cancel)));
            foreach (var fault in writers.Zip(rings, (writer, cells) => writer.Ring.FaultIn(cells)).OfType<string>())
                Report.Fault($"at {host.Name}, {fault}");
            long[] content = [.. rings.SelectMany(cells => cells)];
            first ??= content;
            if (!content.SequenceEqual(first))
                Report.Fault($"{host.Name} differs from {Hosts[0].Name}");
        }
    }
}
