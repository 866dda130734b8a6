using Checkpoint.Trials.Faults;
using Checkpoint.Trials.Histories;
using Checkpoint.Trials.Restarts;

namespace Checkpoint.Trials.Upgrades;

/// <summary>
/// The clients of an upgrade, in C and .NET. Writers measure gaps, and check their own writes. Callers share one checkpoint, and the
/// history of their calls in each step must be linearizable.
/// </summary>
/// <param name="programs">The folder of <c>writer</c> and <c>caller</c>.</param>
internal sealed class UpgradeLoad(IReadOnlyList<TrialHost> hosts, string programs, int seed, TextWriter output) : IAsyncDisposable
{
    private const string Shared = "safCkpt=history";

    private static readonly TimeSpan CallInterval = TimeSpan.FromMilliseconds(20);

    private readonly List<IWriter> _writers = [];
    private readonly List<ICallingClient> _callers = [];
    private readonly Random _random = new(seed);
    private int _step;

    /// <summary>In planned steps, of clients of the other hosts.</summary>
    public TimeSpan LongestGap { get; private set; }

    public async Task StartAsync(CancellationToken cancel)
    {
        await Writers.StartAsync(_writers, hosts, programs, cancel);
        var remote = await RemoteClient.StartAsync("net", hosts, Shared, cancel);
        _callers.Add(remote);
        await remote.CreateAsync(new() { MaxSections = 4096, MaxSectionSize = LargeSection.Bytes, MaxSectionIdSize = 32 }, cancel);
        _callers.AddRange(hosts.Select(host => NativeClient.Start(
            $"c-{host.Name}", host, Path.Combine(programs, "caller"), Shared, FaultOptions.PatientCallTimeout, onlyReads: false)));
    }

    /// <param name="target">The host that the step stops. It is first made the primary of a checkpoint that is being written.</param>
    /// <exception cref="TrialException">A write was lost, or a client of another host saw an error in a planned step.</exception>
    public async Task StepAsync(string name, TrialHost? target, bool isPlanned, Func<Task> act, CancellationToken cancel)
    {
        await using var guest = await RemoteWriter.StartAsync($"guest-{++_step}", [target ?? hosts[0]], cancel);
        var elsewhere = _writers.FindAll(writer => writer.HostName != target?.Name);
        await Task.WhenAll(_writers.Select(writer => writer.TakeGapAsync()));

        var history = await RecordAsync(act, cancel);

        var gaps = await Task.WhenAll(elsewhere.Select(writer => writer.TakeGapAsync()));
        var gap = gaps.MaxBy(one => one.Longest)!;
        await guest.EndAsync();
        foreach (var writer in _writers.Append(guest))
            Check(name, writer, mayFail: !isPlanned || !elsewhere.Contains(writer));
        if (HistoryChecker.Check(history) is { Answer: not Answer.Linearizable } verdict)
            throw new TrialException($"{name}: {verdict.Answer}\n{string.Join('\n', HistoryText.Lines(verdict.Violation))}");
        if (isPlanned && gap.Longest > LongestGap)
            LongestGap = gap.Longest;
        output.WriteLine($"{name}: {history.Count} calls linearizable; {gaps.Sum(one => one.Writes)} writes through other hosts, "
            + $"longest gap {gap.Longest.TotalSeconds:0.00} s until {gap.Until:HH:mm:ss.fff}");
    }

    /// <summary>Each writer checks its content once more.</summary>
    public async Task EndAsync()
    {
        foreach (var writer in _writers)
        {
            await writer.EndAsync();
            Check("at the end", writer, mayFail: false);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _writers.Concat<IAsyncDisposable>(_callers))
            await client.DisposeAsync();
    }

    private static void Check(string step, IWriter writer, bool mayFail)
    {
        foreach (var line in writer.TakeFaults())
            if (!line.StartsWith("slow ", StringComparison.Ordinal) && !(mayFail && line.StartsWith("error ", StringComparison.Ordinal)))
                throw new TrialException($"{step}: {writer.Name}: {line}");
    }

    private async Task<IReadOnlyList<Operation>> RecordAsync(Func<Task> act, CancellationToken cancel)
    {
        var recorder = new Recorder();
        foreach (var create in CallPlan.CreateAll(_step))
            await recorder.CallAsync(_callers[0], create);
        var acting = Task.Run(act, cancel);
        var calling = Task.WhenAll(_callers.Select(async (caller, index) =>
        {
            var plan = new CallPlan(_step, index, onlyReads: false, new Random(_random.Next()));
            for (; !acting.IsCompleted; await Task.Delay(CallInterval, TimeProvider.System, cancel))
                await recorder.CallAsync(caller, plan.Next(TimeProvider.System.GetUtcNow()));
        }));
        await acting;
        await calling;
        foreach (var caller in _callers)
            foreach (var read in CallPlan.ReadAll(_step))
                if (await recorder.CallAsync(caller, read) is not (AisStatus.Ok or AisStatus.NotExist) and var status)
                    throw new TrialException($"{caller.Name} is not served after step {_step}: {status}");
        return recorder.Operations();
    }
}
