using System.Diagnostics;
using Checkpoint.Client;

namespace Checkpoint.Trials.Backups;

/// <summary>
/// Exports while vectors are written to a synchronous and an asynchronous checkpoint. Update N writes N into one pair of sections of a
/// ring, so the highest number in an export says what every section must have.
/// </summary>
/// <param name="tool">Runs the command line.</param>
public sealed class ExportUnderLoad(CheckpointClient client, Func<string[], Task> tool, string directory)
{
    private const int Pairs = 5_000;
    private const int WritesPerSecondEach = 5_000;
    private const int InFlightMax = 200;
    private static readonly CreationFlags[] Kinds = [CreationFlags.WriteAllReplicas, CreationFlags.WriteActiveReplica];
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(8);

    private readonly long[] _acknowledged = new long[Kinds.Length];
    private readonly double[] _slowest = new double[Kinds.Length];
    private volatile bool _isOver;

    public async Task RunAsync(int rounds, TextWriter output, CancellationToken cancel)
    {
        var writers = Task.WhenAll(Enumerable.Range(0, Kinds.Length).Select(kind => WriteAsync(kind, cancel)));
        await Task.Delay(WarmUp, TimeProvider.System, cancel);
        Array.Clear(_slowest);
        for (var control = 0; control < rounds; control++)
            await tool(["list"]);
        output.WriteLine($"without an export, beside another command, the slowest write took {_slowest.Max():0} ms");
        Array.Clear(_slowest);
        var (since, before) = (Stopwatch.StartNew(), _acknowledged.Sum());
        List<long[]> floors = [];
        for (var export = 0; export < rounds; export++)
        {
            await tool(["export", "--replace", "/dev/null"]);
            floors.Add([.. _acknowledged]);
            await tool(["export", $"{directory}/ring{export}", "ring-*"]);
        }

        var rate = (_acknowledged.Sum() - before) / since.Elapsed.TotalSeconds;
        _isOver = true;
        await writers;
        for (var export = 0; export < rounds; export++)
        {
            await tool(["import", "--replace", $"{directory}/ring{export}"]);
            for (var kind = 0; kind < Kinds.Length; kind++)
                await CheckAsync(kind, floors[export][kind], cancel);
        }

        output.WriteLine($"{2 * rounds} exports during {rate:0} writes per second: the slowest write took {_slowest.Max():0} ms, "
            + $"and the {rounds} that were imported are each as of one update");
    }

    private async Task WriteAsync(int kind, CancellationToken cancel)
    {
        var attributes = new CheckpointAttributes { Flags = Kinds[kind], MaxSections = 2 * Pairs, Retention = TimeSpan.FromDays(1) };
        await using var ring = await client.OpenOrCreateAsync($"ring-{kind}", attributes, cancel: cancel);
        foreach (var some in Enumerable.Range(0, 2 * Pairs).Chunk(InFlightMax))
            await Task.WhenAll(some.Select(id => ring.SetAsync($"{id}", new byte[200], cancel: cancel).AsTask()));
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        for (var since = Stopwatch.StartNew(); !_isOver && await timer.WaitForNextTickAsync(cancel);)
        {
            var due = (int)Math.Min(InFlightMax, (since.Elapsed.TotalSeconds * WritesPerSecondEach) - _acknowledged[kind]);
            var began = since.Elapsed;
            await Task.WhenAll(Enumerable.Range((int)_acknowledged[kind] + 1, due).Select(number => ring.WriteAsync(VectorOf(number), cancel).AsTask()));
            _slowest[kind] = Math.Max(_slowest[kind], (since.Elapsed - began).TotalMilliseconds);
            _acknowledged[kind] += due;
        }
    }

    private static WriteElement[] VectorOf(int number) =>
        [new($"{number % Pairs}", 0, BitConverter.GetBytes(number)), new($"{Pairs + (number % Pairs)}", 0, BitConverter.GetBytes(number))];

    private async Task CheckAsync(int kind, long acknowledged, CancellationToken cancel)
    {
        await using var ring = await client.OpenAsync($"ring-{kind}", cancel: cancel);
        var sections = await ring.ReadAsync([.. Enumerable.Range(0, 2 * Pairs).Select(id => new ReadElement($"{id}", 0, sizeof(int)))], cancel);
        var numbers = sections.Select(data => BitConverter.ToInt32(data.Span)).ToList();
        var last = numbers.Max();
        if (last < acknowledged)
            throw new TrialException($"{ring.Name} is as of update {last}, although {acknowledged} was acknowledged before the export");
        for (var id = 0; id < numbers.Count; id++)
            if (numbers[id] != Math.Max(0, last - ((last - id + (2 * Pairs)) % Pairs)))
                throw new TrialException($"{ring.Name} is torn: section {id} is as of update {numbers[id]}, another as of {last}");
    }
}
