using System.Diagnostics;
using Checkpoint.Client;

namespace Checkpoint.Trials.Limits;

/// <summary>Each default limit at its value: one more is refused, and the service still fails over.</summary>
/// <param name="kills">At the limits of checkpoints and of handles. At the others there are two at most.</param>
public sealed class LimitTrial(int kills, TrialSite site, TextWriter output)
{
    private const int CheckpointsMax = 100_000;
    private const int HandlesMax = 50_000;
    private const int ClientsMax = 512;
    private const int OpenersMax = 8_192;
    private const int IterationsMax = 1_000;
    private const int OwnedCheckpointsMax = 1_024;

    /// <summary>The failovers create checkpoints of their own, which stay until the grace for lost openers is over.</summary>
    private const int RoomForProbes = 8;

    private const int CallsAtATime = 16;

    private readonly LimitFigures _figures = new(output);

    private delegate Task Stage(LimitCluster cluster, CancellationToken cancel);

    /// <param name="only">Names of limits; all if it is empty.</param>
    /// <returns>True if nothing was wrong.</returns>
    /// <exception cref="FormatException">No limit has one of the names.</exception>
    public async Task<bool> RunAsync(IReadOnlyList<string> only, CancellationToken cancel)
    {
        (string Name, Stage Run)[] stages =
        [
            ("checkpoints", CheckpointsAsync), ("handles", HandlesAsync), ("clients", ClientsAsync),
            ("trackers", TrackersAsync), ("iterations", IterationsAsync), ("ephemeral", EphemeralAsync),
        ];
        if (only.Except(stages.Select(stage => stage.Name)).FirstOrDefault() is { } unknown)
            throw new FormatException($"--only {unknown}: the limits are {string.Join(", ", stages.Select(stage => stage.Name))}");
        foreach (var (name, run) in stages.Where(stage => only.Count == 0 || only.Contains(stage.Name)))
        {
            output.WriteLine(name);
            await using var cluster = new LimitCluster(new TrialSite(Path.Combine(site.Directory, name), site.HostCommand, site.ConfigFile), _figures, cancel);
            try
            {
                await cluster.StartAsync();
                await run(cluster, cancel);
            }
            catch (CheckpointException fault)
            {
                _figures.Check(false, $"a call failed: {fault.Message}");
            }
        }

        return _figures.IsClean;
    }

    private static CheckpointName NameOf(int number) => new($"safCkpt=many-{number}");

    private static IEnumerable<CheckpointName> Names(int count) => Enumerable.Range(0, count).Select(NameOf);

    private static Task ForAsync(int from, int to, Func<int, CancellationToken, ValueTask> call, CancellationToken cancel) =>
        Parallel.ForAsync(from, to, new ParallelOptions { MaxDegreeOfParallelism = CallsAtATime, CancellationToken = cancel }, call);

    private static async ValueTask<ICheckpoint> CreateAsync(CheckpointClient client, int number, TimeSpan retention, CancellationToken cancel)
    {
        var checkpoint = await client.OpenOrCreateAsync(NameOf(number), new CheckpointAttributes { Retention = retention }, cancel: cancel);
        await checkpoint.SetAsync(LimitCluster.Section, BitConverter.GetBytes(number), cancel: cancel);
        return checkpoint;
    }

    private async Task CheckpointsAsync(LimitCluster cluster, CancellationToken cancel)
    {
        var empty = await cluster.RestAsync();
        await using (var client = await cluster.ConnectAsync(cluster.Hosts[0]))
        {
            await ByTenthsAsync(CheckpointsMax, async (number, stop) => await (await CreateAsync(client, number, TimeSpan.FromHours(1), stop)).CloseAsync(stop), cancel);
            await RefusedAsync("one more checkpoint", async () => await CreateAsync(client, CheckpointsMax, TimeSpan.Zero, cancel));
            await ForAsync(CheckpointsMax - RoomForProbes, CheckpointsMax, (number, stop) => client.UnlinkAsync(NameOf(number), stop), cancel);
        }

        var full = await cluster.RestAsync();
        CompareRest(empty.Cores, full.Cores);
        _figures.Figure("resident bytes per checkpoint and host", Math.Round((full.ResidentBytes - empty.ResidentBytes) / CheckpointsMax));
        await cluster.FailOverAsync(kills, Names(CheckpointsMax - RoomForProbes));
        await using var reader = await cluster.ConnectAsync(cluster.Hosts[0]);
        await ForAsync(0, 1_000, async (sample, stop) =>
        {
            await using var checkpoint = await reader.OpenAsync(NameOf(sample * 99), cancel: stop);
            await ExpectAsync(checkpoint, sample * 99, stop);
        }, cancel);
        var count = (await reader.ListAsync(cancel)).IntersectBy(Names(CheckpointsMax), checkpoint => checkpoint.Name).Count();
        _figures.Check(count == CheckpointsMax - RoomForProbes, $"{count} checkpoints are left, and a sample of 1000 has its content");
    }

    /// <summary>The retention is short, so a checkpoint is lost if the service forgets that it is open.</summary>
    private async Task HandlesAsync(LimitCluster cluster, CancellationToken cancel)
    {
        var empty = await cluster.RestAsync();
        await using var client = await cluster.ConnectToAnyAsync();
        var handles = new ICheckpoint[HandlesMax];
        await ByTenthsAsync(HandlesMax, async (number, stop) => handles[number] = await CreateAsync(client, number, TimeSpan.FromSeconds(10), stop), cancel);
        await RefusedAsync("one more handle", async () => await client.OpenAsync(NameOf(0), cancel: cancel));
        CompareRest(empty.Cores, (await cluster.RestAsync()).Cores);
        await cluster.FailOverAsync(kills, Names(HandlesMax));
        await ForAsync(0, HandlesMax, (number, stop) => ExpectAsync(handles[number], number, stop), cancel);
        _figures.Say($"all {HandlesMax} handles still read their content");

        await cluster.PassAsync(20);
        _figures.Figure("slowest call of another client during the exit and the end of the retentions, s", await cluster.SlowestCallAsync(ExitAsync()));

        async Task ExitAsync()
        {
            await cluster.PassAsync(1);
            var began = Stopwatch.GetTimestamp();
            await client.DisposeAsync();
            int left;
            while ((left = await cluster.CountAsync()) > 100 && Stopwatch.GetElapsedTime(began) < TimeSpan.FromMinutes(10))
                await cluster.PassAsync(1);
            _figures.Check(left <= 100, $"{left} checkpoints are left {Stopwatch.GetElapsedTime(began).TotalSeconds:0} s after the exit, those of the other client");
        }
    }

    private async Task ClientsAsync(LimitCluster cluster, CancellationToken cancel)
    {
        List<(CheckpointClient Client, ICheckpoint Checkpoint)> clients = [];
        try
        {
            for (var number = 0; number < ClientsMax; number++)
            {
                var client = await cluster.ConnectAsync(cluster.Hosts[1]);
                clients.Add((client, await CreateAsync(client, number, TimeSpan.Zero, cancel)));
            }

            // The host refuses at once. A .NET client waits for a free place as long as it may, and then reports that refusal.
            var impatient = LimitCluster.LocalTo(cluster.Hosts[1]) with { ConnectTimeout = TimeSpan.FromMilliseconds(200) };
            await RefusedAsync("one more client", async () => await CheckpointClient.ConnectAsync(impatient, cancel), AisStatus.TryAgain);
            await cluster.FailOverAsync(Math.Min(kills, 2), Names(ClientsMax));
            await ForAsync(0, ClientsMax, (number, stop) => ExpectAsync(clients[number].Checkpoint, number, stop), cancel);
        }
        finally
        {
            foreach (var (client, _) in clients)
                await client.DisposeAsync();
        }
    }

    /// <summary>Each tracker is an opener, so their limit is that of the openers of one name.</summary>
    private async Task TrackersAsync(LimitCluster cluster, CancellationToken cancel)
    {
        await using var client = await cluster.ConnectAsync(cluster.Hosts[1]);
        var writer = await CreateAsync(client, 0, TimeSpan.Zero, cancel);
        var trackers = new ICheckpointChanges[OpenersMax - 1];
        await ForAsync(0, trackers.Length, async (number, stop) => trackers[number] = await (await client.OpenAsync(NameOf(0), cancel: stop)).ChangesAsync(stop), cancel);
        await RefusedAsync("one more tracker", async () => await client.OpenAsync(NameOf(0), cancel: cancel));
        await cluster.FailOverAsync(Math.Min(kills, 2), []);
        await writer.SetAsync(LimitCluster.Section, new byte[1], cancel: cancel);
        foreach (var tracker in trackers)
            await tracker.FirstAsync(cancel).AsTask().WaitAsync(TimeSpan.FromSeconds(30), cancel);
        _figures.Say($"all {trackers.Length} trackers were told of the next write");
    }

    private async Task IterationsAsync(LimitCluster cluster, CancellationToken cancel)
    {
        await using var client = await cluster.ConnectAsync(cluster.Hosts[1]);
        var checkpoint = await CreateAsync(client, 0, TimeSpan.Zero, cancel);

        // With so many, the iterations also reach the limit of the section ids that they may hold together.
        const int Sections = 2_000;
        await ForAsync(1, Sections, (number, stop) => checkpoint.SetAsync($"{number}", new byte[1], cancel: stop), cancel);
        List<IAsyncEnumerator<SectionInfo>> iterations = [];
        for (var number = 0; number < IterationsMax; number++)
            iterations.Add(await BeginAsync());
        await RefusedAsync("one more iteration", BeginAsync);
        await cluster.FailOverAsync(Math.Min(kills, 2), []);
        var count = 1;
        while (await iterations[^1].MoveNextAsync())
            count++;
        _figures.Check(count == Sections, $"an iteration went on to its end, with {count} sections");

        async Task<IAsyncEnumerator<SectionInfo>> BeginAsync()
        {
            var iteration = checkpoint.SectionsAsync(cancel: cancel).GetAsyncEnumerator(cancel);
            await iteration.MoveNextAsync();
            return iteration;
        }
    }

    /// <summary>The first kill hits the owner's host.</summary>
    private async Task EphemeralAsync(LimitCluster cluster, CancellationToken cancel)
    {
        await using var owner = await cluster.ConnectAsync(cluster.Hosts[0]);
        var handles = new ICheckpoint[OwnedCheckpointsMax + 1];
        await ForAsync(0, handles.Length, async (number, stop) => handles[number] = await CreateAsync(owner, number, TimeSpan.FromHours(1), stop), cancel);
        await ForAsync(0, OwnedCheckpointsMax, async (number, stop) => await handles[number].CreateEphemeralSectionAsync("owned", cancel: stop), cancel);
        await ForAsync(2, (int)handles[0].Attributes.MaxSections, async (number, stop) => await handles[0].CreateEphemeralSectionAsync($"{number}", cancel: stop), cancel);
        await RefusedAsync("ephemeral sections in one more checkpoint", async () => await handles[^1].CreateEphemeralSectionAsync("owned", cancel: cancel));
        await cluster.FailOverAsync(Math.Clamp(kills, 1, 2), Names(handles.Length));
        await using var reader = await cluster.ConnectAsync(cluster.Hosts[1]);
        var sections = (await reader.ListAsync(cancel)).IntersectBy(Names(handles.Length), checkpoint => checkpoint.Name).Sum(checkpoint => checkpoint.SectionCount);
        _figures.Check(sections == handles.Length, $"{sections} sections are left in {handles.Length} checkpoints");
    }

    private static async ValueTask ExpectAsync(ICheckpoint checkpoint, int number, CancellationToken cancel)
    {
        if (BitConverter.ToInt32((await checkpoint.ReadAsync(LimitCluster.Section, cancel: cancel)).Span) != number)
            throw new TrialException($"{checkpoint.Name} has the wrong content");
    }

    private async Task ByTenthsAsync(int count, Func<int, CancellationToken, ValueTask> create, CancellationToken cancel)
    {
        var seconds = new double[10];
        for (var tenth = 0; tenth < seconds.Length; tenth++)
        {
            var began = Stopwatch.GetTimestamp();
            await ForAsync(tenth * count / 10, (tenth + 1) * count / 10, create, cancel);
            seconds[tenth] = Math.Round(Stopwatch.GetElapsedTime(began).TotalSeconds, 1);
        }

        _figures.Say($"{count} created; seconds for each tenth: {string.Join(' ', seconds)}");
        _figures.Figure("last tenth / second tenth", seconds[^1] / seconds[1]);
    }

    private void CompareRest(double empty, double full)
    {
        _figures.Say($"idle hosts use {full:P1} of a core, empty ones {empty:P1}");
        _figures.Figure("idle CPU / that of empty hosts", full / empty);
    }

    private async Task RefusedAsync(string what, Func<Task> call, AisStatus status = AisStatus.NoResources)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            await call();
            _figures.Check(false, $"{what} was not refused");
        }
        catch (CheckpointException refusal)
        {
            var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
            _figures.Check(refusal.Status == status, $"{what}: {refusal.Status} after {took:0.000} s, {refusal.Reason}");
        }
    }
}
