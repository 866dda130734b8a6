namespace Checkpoint.Trials.Soak;

/// <summary>
/// Keeps a constant number of checkpoints, and replaces them under new names. Its programs keep handles for a while, and then end.
/// So objects of very different ages die in the hosts, while the amount of content stays the same.
/// </summary>
/// <param name="doors">There is one program at each at a time.</param>
internal sealed class ChurnLoad(int checkpoints, IReadOnlyList<CheckpointClientOptions> doors, TrialReport report)
{
    private const int Sections = 4;
    private const int HandlesKept = 50;
    private const int StepsPerProgram = 500;

    private readonly int[] _generations = new int[checkpoints];

    public async Task FillAsync(CancellationToken cancel)
    {
        await using var client = await CheckpointClient.ConnectAsync(doors[0], cancel);
        await Parallel.ForAsync(0, checkpoints, new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = cancel }, FillAsync);

        async ValueTask FillAsync(int slot, CancellationToken token)
        {
            await using var created = await OpenAndWriteAsync(client, slot, token);
        }
    }

    /// <param name="rate">Steps per second of all programs. Every second step replaces a checkpoint.</param>
    public Task RunAsync(int rate, Random random, CancellationToken cancel) =>
        Task.WhenAll(doors.Select((_, door) => RunAtAsync(door, rate, new Random(random.Next()), cancel)).ToList());

    private async Task RunAtAsync(int door, int rate, Random random, CancellationToken cancel)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromSeconds(doors.Count) / rate, TimeProvider.System);
        while (true)
        {
            await using var client = await CheckpointClient.ConnectAsync(doors[door], cancel);
            Queue<ICheckpoint> kept = [];
            for (var step = 0; step < StepsPerProgram && await pace.WaitForNextTickAsync(cancel); step++)
            {
                // Each door has slots of its own, so no program creates what another has just unlinked.
                var slot = door + (doors.Count * random.Next(checkpoints / doors.Count));
                try
                {
                    await StepAsync(client, slot, replaces: step % 2 == 0, kept, cancel);
                    report.Count("steps");
                }
                catch (CheckpointException outage) when (Wait.IsTransient(outage.Status) || outage.Status == AisStatus.NotExist)
                {
                    // A step that has failed can leave its slot empty, so that the next unlink finds nothing.
                    report.Count("failed", $"{outage.Status}");
                }
            }
        }
    }

    private async Task StepAsync(CheckpointClient client, int slot, bool replaces, Queue<ICheckpoint> kept, CancellationToken cancel)
    {
        if (replaces)
        {
            await client.UnlinkAsync(NameOf(slot), cancel);
            _generations[slot]++;
        }

        kept.Enqueue(await OpenAndWriteAsync(client, slot, cancel));
        if (kept.Count > HandlesKept)
            await kept.Dequeue().DisposeAsync();
    }

    private async Task<ICheckpoint> OpenAndWriteAsync(CheckpointClient client, int slot, CancellationToken cancel)
    {
        var checkpoint = await client.OpenOrCreateAsync(NameOf(slot), cancel: cancel);
        for (var section = 0; section < Sections; section++)
            await checkpoint.SetAsync(NumberedSections.IdOf(section), NumberedSections.ContentOf(slot), cancel: cancel);
        await checkpoint.ReadAsync(NumberedSections.IdOf(0), cancel: cancel);
        return checkpoint;
    }

    private string NameOf(int slot) => $"churn-{slot}-{_generations[slot]}";
}
