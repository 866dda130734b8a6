namespace Checkpoint.Trials.Relays;

/// <summary>
/// Kills and pauses member relays and hosts. Each node has a tracker in C and one in .NET, and each relay a writer. All trackers must agree,
/// and a relay that was reported as gone must not write until it has joined again. Each kind of fault runs at least once.
/// </summary>
public sealed class MemberTrial(TrialOptions options) : Trial(options)
{
    private static readonly CheckpointName Counters = new("safCkpt=members");

    private readonly SeenMemberships _seen = new();
    private readonly Lock _gate = new();

    /// <summary>For each membership of a relay, by its first view: the last write that was acknowledged in it.</summary>
    private readonly Dictionary<(string Name, long Since), long> _acknowledged = [];

    /// <summary>The same for the counter that was read when its departure had been reported.</summary>
    private readonly Dictionary<(string Name, long Since), long> _atDeparture = [];
    private List<TrialHost> _relays = [];

    private IEnumerable<TrialHost> Nodes => Hosts.Concat(_relays);

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site));
        _relays = [.. Enumerable.Range(0, Options.Number("relays")).Select(index => Own(Hosts[0].Relay(index, "checkpoint.relay.member=on")))];
        await StartInTurnAsync(_relays);
        using var over = CancellationTokenSource.CreateLinkedTokenSource(Cancel);
        List<Task> programs = [];
        foreach (var node in Nodes)
        {
            var client = await ConnectAsync(node.QuietOptions);
            var counters = await client.OpenOrCreateAsync(Counters, new() { Retention = TimeSpan.FromHours(1) }, cancel: Cancel);
            programs.Add(TrackAsync(node, client, counters, over.Token));
            if (_relays.Contains(node))
                programs.Add(WriteAsync(node, client, counters, over.Token));
            Own(new ChildProgram([Options.Program("tracker"), node.Socket], line => _seen.AddLine($"C at {node.Name}", line)));
        }

        var since = Stopwatch.StartNew();
        await ExpectWholeAsync();
        for (var round = 0; round < 2 || since.Elapsed < TimeSpan.FromMinutes(Options.Number("minutes")); round++)
            await DisturbAsync(isKill: round % 2 == 0);
        await ExpectWholeAsync();
        await over.CancelAsync();
        await Task.WhenAll(programs);
        Judge(since.Elapsed);
    }

    private void Judge(TimeSpan time)
    {
        Report.Say($"{Report.Total("faults")} faults in {time.TotalMinutes:0.0} minutes");
        var disagreements = _seen.Disagreements();
        disagreements.ForEach(Report.Fault);
        Report.Say($"{_seen.TrackerCount} trackers saw {_seen.ChangeCount} changes, with {disagreements.Count} disagreements");
        var late = _atDeparture.Where(read => _acknowledged.GetValueOrDefault(read.Key) > read.Value).ToList();
        foreach (var (member, counter) in late)
            Report.Fault($"{member.Name} was reported as gone at its write {counter}, and then {_acknowledged[member]} was acknowledged");
        Report.Check(
            _atDeparture.Count > 0 && Report.Total("writes") > 0,
            $"{Report.Total("writes")} writes, and {_atDeparture.Count} departures of relays; {late.Count} wrote after their departure");
    }

    /// <summary>Waits until every tracker lists every node.</summary>
    private async Task ExpectWholeAsync()
    {
        var since = Stopwatch.StartNew();
        while (!_seen.AreAllAtOneChange(trackers: 2 * Nodes.Count(), members: Nodes.Count()))
        {
            if (since.Elapsed > Patience)
                throw new TrialException($"the trackers do not all list every node: {_seen}");
            await StartInTurnAsync(EndedHosts);
            await PauseAsync(0.2);
        }
    }

    /// <summary>First relays alone, then a host alone, and then both at once.</summary>
    private async Task DisturbAsync(bool isKill)
    {
        await Task.WhenAll(_relays.OrderBy(_ => Random.Next()).Take(2).ToList().Select(relay => DisturbAsync(relay, isKill)));
        await DisturbAsync(Random.Pick(Hosts), isKill);
        await ExpectWholeAsync();
        await Task.WhenAll(DisturbAsync(Random.Pick(_relays), Random.Next(2) == 0), DisturbAsync(Random.Pick(Hosts), isKill));
        await PauseAsync(2); // Whether a paused host exits shows only by waiting.
        await ExpectWholeAsync();
    }

    private async Task DisturbAsync(TrialHost process, bool isKill)
    {
        await InterruptAsync(process, isKill, Random.Seconds(0.2, 4));
        Report.Count("faults");
        if (isKill)
            await StartAsync(process);
        else
            process.Continue();
    }

    private async Task TrackAsync(TrialHost node, CheckpointClient client, ICheckpoint counters, CancellationToken over)
    {
        List<Task> reads = [];
        try
        {
            await foreach (var change in client.MembershipChangesAsync(over))
            {
                _seen.Add($".NET at {node.Name}", change.View, change.Members.Select(member => (member.Id, member.InitialView)));
                reads.AddRange(change.Left.Where(member => _relays.Exists(relay => relay.Name == member.Name)).Select(ReadCounterAsync));
            }
        }
        catch (OperationCanceledException) when (over.IsCancellationRequested)
        {
            await Task.WhenAll(reads);
        }

        // The earliest read of all trackers counts, which is the lowest. A read that fails only makes the check weaker.
        async Task ReadCounterAsync(ClusterMember gone)
        {
            try
            {
                var counter = BitConverter.ToInt64((await counters.ReadAsync(gone.Name, cancel: Cancel)).Span);
                var member = (gone.Name, gone.InitialView);
                lock (_gate)
                    _atDeparture[member] = Math.Min(counter, _atDeparture.GetValueOrDefault(member, counter));
            }
            catch (CheckpointException failure) when (Wait.IsTransient(failure.Status) || failure.Status == AisStatus.NotExist)
            {
                Report.Count("failed reads");
            }
        }
    }

    /// <summary>The question after each write tells in which membership, at the latest, it was acknowledged.</summary>
    private async Task WriteAsync(TrialHost relay, CheckpointClient client, ICheckpoint counters, CancellationToken over)
    {
        for (var counter = 1L; !over.IsCancellationRequested; counter++)
        {
            try
            {
                await counters.SetAsync(relay.Name, BitConverter.GetBytes(counter), cancel: Cancel);
                Report.Count("writes");
                var members = await client.GetMembersAsync(Cancel);
                if (members.SingleOrDefault(member => member.IsLocal) is { } own)
                    lock (_gate)
                        _acknowledged[(own.Name, own.InitialView)] = counter;
            }
            catch (CheckpointException failure) when (Wait.IsTransient(failure.Status))
            {
                Report.Count("failed writes");
            }

            await PauseAsync(0.01);
        }
    }
}
