namespace Checkpoint.Trials.Limits;

/// <summary>Each default limit at its value: one more is refused, and the service still fails over.</summary>
public sealed partial class LimitTrial(TrialOptions options) : StagedTrial(options)
{
    private const int CheckpointsMax = 100_000;
    private const int HandlesMax = 50_000;

    /// <summary>What one process may have of the 512 places.</summary>
    private const int ClientsMax = 384;

    private const int OpenersMax = 8_192;
    private const int IterationsMax = 1_000;
    private const int OwnedCheckpointsMax = 1_024;

    /// <summary>The failovers create checkpoints of their own, which stay until the grace for lost openers is over.</summary>
    private const int RoomForProbes = 8;

    private const int CallsAtATime = 16;

    private static readonly SectionId Section = new("state");
    private static readonly SessionProtocol.GetNodeStatus Status = new();

    /// <summary>At the limits of checkpoints and of handles. At the others there are two at most.</summary>
    private readonly int _kills = options.Number("kills");

    protected override (string, Func<Task>)[] Stages =>
    [
        ("checkpoints", CheckpointsAsync), ("handles", HandlesAsync), ("clients", ClientsAsync),
        ("trackers", TrackersAsync), ("iterations", IterationsAsync), ("ephemeral", EphemeralAsync),
    ];

    private static CheckpointName NameOf(int number) => new($"safCkpt=many-{number}");

    private static IEnumerable<CheckpointName> Names(int count) => Enumerable.Range(0, count).Select(NameOf);

    private Task ForAsync(int from, int to, Func<int, CancellationToken, ValueTask> call) => ForAsync(from, to, CallsAtATime, call);

    private async ValueTask<ICheckpoint> CreateAsync(CheckpointClient client, int number, TimeSpan retention)
    {
        var checkpoint = await client.OpenOrCreateAsync(NameOf(number), new CheckpointAttributes { Retention = retention }, cancel: Cancel);
        await checkpoint.SetAsync(Section, BitConverter.GetBytes(number), cancel: Cancel);
        return checkpoint;
    }

    private async Task CheckpointsAsync()
    {
        var empty = await RestAsync();
        await using (var client = await CheckpointClient.ConnectAsync(Hosts[0].QuietOptions, Cancel))
        {
            await ByTenthsAsync(
                CheckpointsMax, async (number, stop) => await (await CreateAsync(client, number, TimeSpan.FromHours(1))).CloseAsync(stop));
            await RefusedAsync("one more checkpoint", async () => await CreateAsync(client, CheckpointsMax, TimeSpan.Zero));
            await ForAsync(CheckpointsMax - RoomForProbes, CheckpointsMax, (number, stop) => client.UnlinkAsync(NameOf(number), stop));
        }

        var full = await RestAsync();
        CompareRest(empty.Cores, full.Cores);
        Report.Figure("resident bytes per checkpoint and host", Math.Round((full.ResidentBytes - empty.ResidentBytes) / CheckpointsMax));
        await FailOverAsync(_kills, Names(CheckpointsMax - RoomForProbes));
        var reader = await ConnectAsync(Hosts[0].QuietOptions);
        await ForAsync(0, 1_000, async (sample, stop) =>
        {
            await using var checkpoint = await reader.OpenAsync(NameOf(sample * 99), cancel: stop);
            await ExpectAsync(checkpoint, sample * 99);
        });
        var count = (await reader.ListAsync(Cancel)).IntersectBy(Names(CheckpointsMax), checkpoint => checkpoint.Name).Count();
        Report.Check(count == CheckpointsMax - RoomForProbes, $"{count} checkpoints are left, and a sample of 1000 has its content");
    }

    /// <summary>The retention is short, so a checkpoint is lost if the service forgets that it is open.</summary>
    private async Task HandlesAsync()
    {
        var empty = await RestAsync();
        var client = await ConnectAsync(TrialHost.ContactOf(Hosts, "handles") with { BusyPoll = TimeSpan.Zero });
        var handles = new ICheckpoint[HandlesMax];
        await ByTenthsAsync(
            HandlesMax, async (number, stop) => handles[number] = await CreateAsync(client, number, TimeSpan.FromSeconds(10)));
        await RefusedAsync("one more handle", async () => await client.OpenAsync(NameOf(0), cancel: Cancel));
        CompareRest(empty.Cores, (await RestAsync()).Cores);
        await FailOverAsync(_kills, Names(HandlesMax));
        await ForAsync(0, HandlesMax, (number, stop) => ExpectAsync(handles[number], number));
        Report.Say($"all {HandlesMax} handles still read their content");

        await PauseAsync(20);
        Report.Figure(
            "slowest call of another client during the exit and the end of the retentions, s", await SlowestCallAsync(ExitAsync()));

        async Task ExitAsync()
        {
            await PauseAsync(1);
            await client.DisposeAsync();
            var seconds = await SecondsOfAsync(() => Wait.ForAsync("only the other client's checkpoints to be left", async () =>
            {
                await PauseAsync(1);
                return (await Hosts[^1].AskAsync<SessionProtocol.NodeStatus>(Status, Cancel)).Checkpoints <= 100;
            }, 10 * Patience, Cancel));
            Report.Say($"at most 100 checkpoints, those of the other client, are left {seconds:0} s after the exit");
        }
    }

    private async Task ClientsAsync()
    {
        List<ICheckpoint> handles = [];
        for (var number = 0; number < ClientsMax; number++)
            handles.Add(await CreateAsync(await ConnectAsync(Hosts[1].QuietOptions), number, TimeSpan.Zero));

        // The host refuses at once. A .NET client waits for a free place as long as it may, and then reports that refusal.
        var impatient = Hosts[1].QuietOptions with { ConnectTimeout = TimeSpan.FromMilliseconds(200) };
        await RefusedAsync("one more client", () => ConnectAsync(impatient), AisStatus.TryAgain);
        await FailOverAsync(Math.Min(_kills, 2), Names(ClientsMax));
        await ForAsync(0, ClientsMax, (number, _) => ExpectAsync(handles[number], number));
    }

    /// <summary>Each tracker is an opener, so their limit is that of the openers of one name.</summary>
    private async Task TrackersAsync()
    {
        var client = await ConnectAsync(Hosts[1].QuietOptions);
        var writer = await CreateAsync(client, 0, TimeSpan.Zero);
        var trackers = new ICheckpointChanges[OpenersMax - 1];
        await ForAsync(0, trackers.Length, async (number, stop) =>
            trackers[number] = await (await client.OpenAsync(NameOf(0), cancel: stop)).ChangesAsync(stop));
        await RefusedAsync("one more tracker", async () => await client.OpenAsync(NameOf(0), cancel: Cancel));
        await FailOverAsync(Math.Min(_kills, 2), []);
        await writer.SetAsync(Section, new byte[1], cancel: Cancel);
        foreach (var tracker in trackers)
            await tracker.FirstAsync(Cancel).AsTask().WaitAsync(TimeSpan.FromSeconds(30), Cancel);
        Report.Say($"all {trackers.Length} trackers were told of the next write");
    }

    private async Task IterationsAsync()
    {
        var client = await ConnectAsync(Hosts[1].QuietOptions);
        var checkpoint = await CreateAsync(client, 0, TimeSpan.Zero);

        // With so many, the iterations also reach the limit of the section ids that they may hold together.
        const int Sections = 2_000;
        await ForAsync(1, Sections, (number, stop) => checkpoint.SetAsync($"{number}", new byte[1], cancel: stop));
        List<IAsyncEnumerator<SectionInfo>> iterations = [];
        for (var number = 0; number < IterationsMax; number++)
            iterations.Add(await BeginAsync());
        await RefusedAsync("one more iteration", BeginAsync);
        await FailOverAsync(Math.Min(_kills, 2), []);
        var count = 1;
        while (await iterations[^1].MoveNextAsync())
            count++;
        Report.Check(count == Sections, $"an iteration went on to its end, with {count} sections");

        async Task<IAsyncEnumerator<SectionInfo>> BeginAsync()
        {
            var iteration = checkpoint.SectionsAsync(cancel: Cancel).GetAsyncEnumerator(Cancel);
            await iteration.MoveNextAsync();
            return iteration;
        }
    }

    /// <summary>The first kill hits the owner's host.</summary>
    private async Task EphemeralAsync()
    {
        var owner = await ConnectAsync(Hosts[0].QuietOptions);
        var handles = new ICheckpoint[OwnedCheckpointsMax + 1];
        await ForAsync(
            0, handles.Length, async (number, stop) => handles[number] = await CreateAsync(owner, number, TimeSpan.FromHours(1)));
        await ForAsync(
            0, OwnedCheckpointsMax, async (number, stop) => await handles[number].CreateEphemeralSectionAsync("owned", cancel: stop));
        await ForAsync(2, (int)handles[0].Attributes.MaxSections, async (number, stop) =>
            await handles[0].CreateEphemeralSectionAsync($"{number}", cancel: stop));
        await RefusedAsync("ephemeral sections in one more checkpoint", async () =>
            await handles[^1].CreateEphemeralSectionAsync("owned", cancel: Cancel));
        await FailOverAsync(Math.Clamp(_kills, 1, 2), Names(handles.Length));
        var reader = await ConnectAsync(Hosts[1].QuietOptions);
        var sections = (await reader.ListAsync(Cancel)).IntersectBy(Names(handles.Length), checkpoint => checkpoint.Name)
            .Sum(checkpoint => checkpoint.SectionCount);
        Report.Check(sections == handles.Length, $"{sections} sections are left in {handles.Length} checkpoints");
    }

    private async ValueTask ExpectAsync(ICheckpoint checkpoint, int number)
    {
        if (BitConverter.ToInt32((await checkpoint.ReadAsync(Section, cancel: Cancel)).Span) != number)
            throw new TrialException($"{checkpoint.Name} has the wrong content");
    }

    private async Task ByTenthsAsync(int count, Func<int, CancellationToken, ValueTask> create)
    {
        var seconds = await CreateByTenthsAsync(count, CallsAtATime, create);
        Report.Figure("last tenth / second tenth", seconds[^1] / seconds[1]);
    }

    private void CompareRest(double empty, double full)
    {
        Report.Say($"from 10 to 40 s after the last call, the hosts use {full:P1} of a core; empty ones use {empty:P1}");
        Report.Figure("CPU time of full hosts / that of empty hosts", full / empty);
    }

    private async Task RefusedAsync(string what, Func<Task> call, AisStatus status = AisStatus.NoResources)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            await call();
            Report.Fault($"{what} was not refused");
        }
        catch (CheckpointException refusal)
        {
            var took = Stopwatch.GetElapsedTime(began).TotalSeconds;
            Report.Check(refusal.Status == status, $"{what}: {refusal.Status} after {took:0.000} s, {refusal.Reason}");
        }
    }
}
