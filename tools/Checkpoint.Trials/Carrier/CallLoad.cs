namespace Checkpoint.Trials.Carrier;

/// <summary>
/// Actives and their hot standby, on any cluster. A trial starts them, lets them write through its faults, and has them checked whenever
/// the cluster is whole. Its set-up must build the two C programs of this folder.
/// </summary>
public sealed class CallLoad : IDisposable
{
    private const double Mebibyte = 1 << 20;

    /// <summary>The library's queues, threads and buffers, which it fills only under load.</summary>
    private const long FixedGrowthBytes = 3 << 20;

    /// <summary>The library may remember an id twice: for a call that has ended, and for the one that took its place.</summary>
    private const long GrowthPerSectionBytes = 256;

    private readonly TrialOptions _options;
    private readonly TrialReport _report;
    private readonly Dictionary<TrialHost, long> _kills = [];
    private long _firstMemory;
    private long _highestMemory;
    private long _changes;

    public CallLoad(TrialOptions options, TrialReport report, IEnumerable<TrialHost> activeNodes, TrialHost standbyNode)
    {
        _options = options;
        _report = report;
        Actives = [.. activeNodes.Select((node, index) => new CallActive($"safCkpt=calls-{index + 1}", node))];
        Standby = new CallStandby([.. Actives.Select(active => active.Name)], standbyNode);
    }

    /// <summary>For each active.</summary>
    public required int Sections { get; init; }

    /// <summary>Writes per second of each active.</summary>
    public required int Rate { get; init; }

    /// <summary>A copy that still differs is wrong once the standby has had no callback for this long.</summary>
    public TimeSpan Silence { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>The folder of the C library, if it is not the one that the programs were built with.</summary>
    public string? Library { get; init; }

    public IReadOnlyList<CallActive> Actives { get; }

    public CallStandby Standby { get; }

    /// <summary>The actives fill their checkpoints, and write on during the standby's first read and after it.</summary>
    public async Task StartAsync()
    {
        await FillAsync();
        await ResumeAsync();
        await Standby.StartAsync(CommandOf("call_standby"));
        await Standby.AskAsync("read");
        _firstMemory = Standby.MemoryBytes;
        _changes = -(long)Sections * Actives.Count;
    }

    /// <summary>The actives stay quiet after they have filled their checkpoints, so the standby can read much faster.</summary>
    public async Task StartQuietlyAsync()
    {
        await FillAsync();
        await Standby.StartAsync(CommandOf("call_standby"));
        await Standby.AskAsync("load");
    }

    /// <summary>Each quiet active ends so many calls. <see cref="ReserveAsync"/> must follow.</summary>
    public Task ReleaseAsync(int calls) => AskActivesAsync($"release {calls}");

    /// <summary>Creates the released sections again without data, as fast as possible.</summary>
    public Task ReserveAsync() => AskActivesAsync($"reserve {int.MaxValue}");

    public Task ResumeAsync() => AskActivesAsync($"rate {Rate}");

    /// <summary>Ends when each active has made so many more writes, without a pause.</summary>
    public Task BurstAsync(int writes) => AskActivesAsync($"burst {writes}");

    /// <summary>Until the next check, this may happen once to each host. Only the actives on its machine may lose writes.</summary>
    public void Kill(TrialHost host)
    {
        host.Kill();
        _kills.Add(host, Stopwatch.GetTimestamp());
    }

    public void SampleMemory() => _highestMemory = Math.Max(_highestMemory, Standby.MemoryBytes);

    /// <summary>Quiets the actives, and compares their checkpoints with what they had acknowledged.</summary>
    /// <exception cref="TrialException">A checkpoint cannot be read.</exception>
    public async Task CheckCheckpointsAsync()
    {
        await AskActivesAsync("rate 0");
        var writes = Actives.Select(active => active.TakeWrites()).ToList();
        var faults = await Task.WhenAll(Actives.Zip(writes, JudgeAsync));
        var count = writes.Sum(some => some.Count);
        var lost = Actives.Sum(active => active.Judge.LostAtMost);
        var loss = _kills.Count > 0 ? $", of which the kill lost at most {lost}" : "";
        _changes += count;
        _kills.Clear();
        Check([.. faults.SelectMany(some => some)], $"the checkpoints against {count} writes{loss}");
    }

    /// <summary>Waits until the standby's copy equals the checkpoints as they were just checked.</summary>
    public async Task CheckCopyAsync()
    {
        var since = Stopwatch.StartNew();
        var differences = await AwaitCopyAsync();
        Check(differences, $"the standby's copy after {since.Elapsed.TotalSeconds:0.0} s");
    }

    /// <returns>The differences that remain when the standby has had no callback for <see cref="Silence"/>.</returns>
    private async Task<IReadOnlyList<string>> AwaitCopyAsync()
    {
        IReadOnlyList<string> differences = [];
        var comparedAt = -1L;
        var reads = -1L;
        var idle = Stopwatch.StartNew();
        await Wait.ForAsync("the end of the standby's callbacks", IsOverAsync, TimeSpan.FromMinutes(10), _options.Cancel);
        SampleMemory();
        return differences;

        async Task<bool> IsOverAsync()
        {
            var before = reads;
            reads = await Standby.CountReadsAsync();
            if (reads != before)
            {
                idle.Restart();
                return false;
            }

            // A dump is expensive, so there is one for each break in the callbacks.
            if (reads != comparedAt)
                differences = await CompareCopyAsync();
            comparedAt = reads;
            return differences.Count == 0 || idle.Elapsed > Silence;
        }
    }

    /// <summary>The limit depends only on the number of sections, so the check is the sharper, the more changes there were.</summary>
    public void CheckMemory()
    {
        var limit = _firstMemory + FixedGrowthBytes + (GrowthPerSectionBytes * Sections * Actives.Count);
        _report.Check(
            _highestMemory <= limit,
            $"the standby's memory: {_firstMemory / Mebibyte:0.0} MiB after its first read, {Standby.MemoryBytes / Mebibyte:0.0} MiB "
            + $"after {_changes} changes, and at most {_highestMemory / Mebibyte:0.0} MiB; {limit / Mebibyte:0.0} MiB are allowed");
    }

    public void Dispose()
    {
        Standby.Dispose();
        foreach (var active in Actives)
            active.Dispose();
    }

    private Task FillAsync() => Task.WhenAll(
        Actives.Select((active, index) => active.StartAsync(CommandOf("call_active"), Sections, _options.Number("seed") + index)));

    private string[] CommandOf(string program) =>
        Library is null ? [_options.Program(program)] : [$"LD_LIBRARY_PATH={Library}", _options.Program(program)];

    private Task AskActivesAsync(string command) => Task.WhenAll(Actives.Select(active => active.AskAsync(command)));

    private async Task<IEnumerable<string>> JudgeAsync(CallActive active, IReadOnlyList<CallWrite> writes)
    {
        try
        {
            var found = await CallReader.ReadAsync(active.Node, active.Name, _options.Cancel);
            long? killed = _kills.TryGetValue(active.Node, out var time) ? time : null;
            return active.Judge.JudgeCheckpoint(writes, found, killed).Select(fault => $"{active.Name}: {fault}");
        }
        catch (CheckpointException failure)
        {
            var refused = writes.Where(write => write.Status != AisStatus.Ok).ToList();
            throw new TrialException(
                $"{active.Name} cannot be read: {failure.Message}; {refused.Count} writes were refused, first {refused.FirstOrDefault()}");
        }
    }

    private async Task<IReadOnlyList<string>> CompareCopyAsync()
    {
        var copies = await Standby.CopiesAsync();
        return
        [
            .. from active in Actives
               from difference in active.Judge.JudgeCopy(copies[active.Name])
               select $"{active.Name}: {difference}",
        ];
    }

    private void Check(IReadOnlyList<string> faults, string what)
    {
        var examples = string.Concat(faults.Take(3).Select(fault => $"; {fault}"));
        _report.Check(faults.Count == 0, $"{what}: {faults.Count} sections differ{examples}");
    }
}
