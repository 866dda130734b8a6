using System.Collections.Concurrent;

namespace Checkpoint.Trials.Backups;

/// <summary>
/// Exports while vectors are written to a synchronous and an asynchronous checkpoint. Update N writes N into one pair of sections of a
/// ring, so the highest number in an export says what every section must have.
/// </summary>
/// <param name="tool">Runs the command line.</param>
public sealed class ExportUnderLoad(CheckpointClient client, int synchronousPercent, Func<string[], Task> tool, string directory)
{
    private const int Pairs = 5_000;
    private const int Synchronous = 0;

    /// <summary>A little more than 10,000, so that the writes in flight at the end of a phase do not leave it below that.</summary>
    private const int WritesPerSecond = 10_200;

    /// <summary>For each checkpoint. On busy cores a longer queue adds its own delay to every write.</summary>
    private const int InFlightMax = 64;

    private static readonly CreationFlags[] Kinds = [CreationFlags.WriteAllReplicas, CreationFlags.WriteActiveReplica];

    private readonly long[] _acknowledged = new long[Kinds.Length];
    private readonly Phase _exporting = new();
    private readonly Phase _control = new();
    private volatile Phase _phase = new();
    private volatile bool _isOver;

    public async Task RunAsync(int warmSeconds, int rounds, TextWriter output, CancellationToken cancel)
    {
        var kinds = Enumerable.Range(0, Kinds.Length);
        await Task.WhenAll(kinds.Select(kind => CreateAsync(kind, cancel)));
        var writers = Task.WhenAll(kinds.Select(kind => WriteAsync(kind, cancel)));
        await Task.Delay(TimeSpan.FromSeconds(warmSeconds), TimeProvider.System, cancel);
        List<long[]> floors = [];
        for (var export = 0; export < rounds; export++)
        {
            Begin(_exporting);
            await tool(["export", "--replace", "/dev/null"]);
            floors.Add([.. _acknowledged]);
            await tool(["export", $"{directory}/ring{export}", "ring-*"]);
            Begin(_control);
            while (_control.Time.Elapsed < _exporting.Time.Elapsed)
                await tool(["--help"]);
        }

        Begin(new());
        _isOver = true;
        await writers;
        for (var export = 0; export < rounds; export++)
        {
            await tool(["import", "--replace", $"{directory}/ring{export}"]);
            for (var kind = 0; kind < Kinds.Length; kind++)
                await CheckAsync(kind, floors[export][kind], cancel);
        }

        output.WriteLine($"beside a command that asks no host: {_control}");
        output.WriteLine($"beside {2 * rounds} exports: {_exporting}; the {rounds} that were imported are each as of one update");
    }

    private void Begin(Phase next)
    {
        _phase.Time.Stop();
        next.Time.Start();
        _phase = next;
    }

    private async Task CreateAsync(int kind, CancellationToken cancel)
    {
        var attributes = new CheckpointAttributes { Flags = Kinds[kind], MaxSections = 2 * Pairs, Retention = TimeSpan.FromDays(1) };
        await using var ring = await client.OpenOrCreateAsync($"ring-{kind}", attributes, cancel: cancel);
        foreach (var some in Enumerable.Range(0, 2 * Pairs).Chunk(InFlightMax))
            await Task.WhenAll(some.Select(id => ring.SetAsync($"{id}", new byte[200], cancel: cancel).AsTask()));
    }

    private async Task WriteAsync(int kind, CancellationToken cancel)
    {
        await using var ring = await client.OpenAsync($"ring-{kind}", OpenFlags.Write, cancel: cancel);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(2));
        var (since, inFlight) = (Stopwatch.StartNew(), new Queue<Task>());
        for (var number = 1; !_isOver; number++)
        {
            while (!_isOver && number > Due(kind, since.Elapsed))
                await timer.WaitForNextTickAsync(cancel);
            for (; inFlight.TryPeek(out var oldest) && (oldest.IsCompleted || inFlight.Count == InFlightMax); _acknowledged[kind]++)
                await inFlight.Dequeue();
            inFlight.Enqueue(TimeWriteAsync(ring, kind, number, cancel));
        }

        await Task.WhenAll(inFlight);
    }

    /// <summary>While busy cores hold the synchronous writes back, asynchronous ones keep up the rate.</summary>
    private double Due(int kind, TimeSpan elapsed) => kind == Synchronous
        ? elapsed.TotalSeconds * WritesPerSecond * synchronousPercent / 100
        : (elapsed.TotalSeconds * WritesPerSecond) - _acknowledged[Synchronous];

    private async Task TimeWriteAsync(ICheckpoint ring, int kind, int number, CancellationToken cancel)
    {
        var (phase, began) = (_phase, Stopwatch.GetTimestamp());
        await ring.WriteAsync(VectorOf(number), cancel);
        phase.Milliseconds[kind].Enqueue(Stopwatch.GetElapsedTime(began).TotalMilliseconds);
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

    /// <summary>The latencies of the writes that began while its stopwatch ran, by kind.</summary>
    private sealed class Phase
    {
        public Stopwatch Time { get; } = new();

        public ConcurrentQueue<double>[] Milliseconds { get; } = [new(), new()];

        public override string ToString()
        {
            var sorted = Milliseconds.SelectMany(kind => kind).Order().ToList();
            if (sorted.Count == 0)
                return "no write began";
            return $"{sorted.Count / Time.Elapsed.TotalSeconds:0} writes per second for {Time.Elapsed.TotalSeconds:0} s, "
                + $"{100L * Milliseconds[Synchronous].Count / sorted.Count}% synchronous, p99 {sorted[sorted.Count / 100 * 99]:0} ms, slowest {sorted[^1]:0} ms";
        }
    }
}
