namespace Checkpoint.Trials;

/// <summary>
/// Three hosts; one is killed with SIGKILL, and meanwhile names are created, opened and unlinked through the other two. Then it is started
/// again, and every host is asked what the names are.
/// </summary>
public sealed class CallTrial(TrialOptions options) : Trial(options)
{
    /// <summary>Calls are issued at +0, +0.1 ... +3 s.</summary>
    private const int Steps = 31;

    /// <summary>Names that a .NET client of the victim has open, around each kill.</summary>
    private const int MovedNames = 8;

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    protected override string Summary =>
        $"{Report.Total("calls")} calls ({Report.Kinds("calls")}), {Report.Total("looks")} looks afterwards, {Report.Faults.Count} faults";

    protected override async Task RunScenarioAsync()
    {
        await StartAsync(CreateHosts(Site));
        for (var kill = 1; kill <= Options.Number("kills"); kill++)
            await StepAsync($"kill {kill}", () => RoundAsync(kill, Options.Number("names")));
    }

    private async Task RoundAsync(int kill, int count)
    {
        var victim = Random.Pick(Hosts);
        var survivors = Random.Shuffled(Hosts.Except([victim]));
        await using var doomed = await Caller.ConnectAsync(victim, ClientTransport.Socket, Cancel);
        await using var first = await Caller.ConnectAsync(survivors[0], ClientTransport.Socket, Cancel);
        await using var second = await Caller.ConnectAsync(survivors[1], ClientTransport.Socket, Cancel);
        await using var firstRemote = await Caller.ConnectAsync(survivors[0], ClientTransport.Auto, Cancel);
        await using var secondRemote = await Caller.ConnectAsync(survivors[1], ClientTransport.Auto, Cancel);
        await using var moving = await Caller.ConnectAsync(victim, ClientTransport.Auto, Cancel);
        (Caller, Caller)[] pairs = [(first, second), (firstRemote, secondRemote), (first, secondRemote)];
        var names = Enumerable.Range(0, count)
            .Select(i => new NameRun(
                string.Create(CultureInfo.InvariantCulture, $"safCkpt=calls-{kill}-{i}"),
                NameScript.Of(i),
                Step * (i * Steps / count),
                Callers(pairs[i / NameScript.Count % pairs.Length], i)))
            .ToList();
        var moved = Enumerable.Range(0, MovedNames)
            .Select(i => new NameRun(
                string.Create(CultureInfo.InvariantCulture, $"safCkpt=moved-{kill}-{i}"), NameScript.Moved, TimeSpan.Zero, [moving, first]))
            .ToList();

        await PrepareAsync(names, doomed);
        await PrepareAsync(moved, moving);
        victim.Kill();
        var sinceKill = Stopwatch.StartNew();
        await doomed.DisposeAsync(); // It would wait for its host, and open again what it had.
        await Task.WhenAll(names.Select(name => PlayAsync(name, sinceKill)).Append(PlayMovedAsync(moved, moving, sinceKill)));
        var answered = sinceKill.Elapsed;

        victim.Start();
        await Task.WhenAll(Hosts.Select(host => host.ReadyAsync(Cancel)));
        await CheckAsync([.. names, .. moved]);
        Report.Say($"kill {kill}, {victim.Name}: all calls ended after {answered.TotalSeconds:0.0} s, "
            + $"full again after {sinceKill.Elapsed.TotalSeconds:0.0} s");
    }

    private static IReadOnlyList<Caller> Callers((Caller A, Caller B) pair, int name) => name % 2 == 0 ? [pair.A, pair.B] : [pair.B, pair.A];

    /// <summary>A call that was on its way to the victim may end in TIMEOUT; one that is issued when another host serves must not.</summary>
    private async Task PlayMovedAsync(List<NameRun> names, Caller moving, Stopwatch sinceKill)
    {
        await moving.MovedAsync(Cancel);
        await Task.WhenAll(names.Select(name => PlayAsync(name, sinceKill)));
    }

    /// <summary>Half of what exists was created through the host that is killed.</summary>
    private async Task PrepareAsync(List<NameRun> names, Caller doomed)
    {
        var now = Stopwatch.StartNew();
        await Task.WhenAll(names.Where(name => name.Script.Exists).Select(async (name, i) =>
        {
            var creator = i % 2 == 0 && !name.Script.NeedsHandle ? doomed : name.Callers[0];
            CallRecord[] made = [await creator.CallAsync(CallKind.Create, name.Name, now, Cancel)];
            if (name.Truth.Take(made) is not null || !name.Truth.IsKnown)
                throw new TrialException($"before the kill: {made[0]}");
        }));
    }

    private async Task PlayAsync(NameRun name, Stopwatch sinceKill)
    {
        if (name.Offset > sinceKill.Elapsed)
            await Task.Delay(name.Offset - sinceKill.Elapsed, TimeProvider.System, Cancel);
        foreach (var step in name.Script.Steps)
        {
            var calls = await Task.WhenAll(
                step.Select(call => name.Callers[call.Caller].CallAsync(call.Kind, name.Name, sinceKill, Cancel)));
            foreach (var call in calls)
            {
                Report.Count("calls", $"{call.Kind} {call.Status}");
                Report.Sample($"{call.Kind}, s", call.Took.TotalSeconds);
                if (!call.IsAnswered)
                    Report.Fault($"no answer: {call}");
            }

            var wrong = name.Truth.Take(calls);
            if (wrong is not null)
                Report.Fault(wrong);
            if (!name.Truth.IsKnown)
                return;
        }
    }

    private async Task CheckAsync(List<NameRun> names)
    {
        foreach (var host in Hosts)
        {
            await using var caller = await Caller.ConnectAsync(host, ClientTransport.Socket, Cancel);
            var now = Stopwatch.StartNew();
            await Task.WhenAll(names.Where(name => name.Truth.IsKnown).Select(async name =>
            {
                var found = await caller.CallAsync(CallKind.Open, name.Name, now, Cancel);
                Report.Count("looks");
                if (!name.Truth.IsFoundBy(found))
                    Report.Fault($"afterwards {found} finds [{found.Incarnation}] instead of [{name.Truth.Linked}]");
            }));
            if (host == Hosts[^1])
                await Task.WhenAll(names.Select(name => caller.CallAsync(CallKind.Unlink, name.Name, now, Cancel)));
        }
    }

    private sealed record NameRun(string Name, NameScript Script, TimeSpan Offset, IReadOnlyList<Caller> Callers)
    {
        public NameTruth Truth { get; } = new();
    }
}
