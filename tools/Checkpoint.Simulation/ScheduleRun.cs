using System.Collections.Concurrent;

namespace Checkpoint.Simulation;

/// <summary>Many schedules of one kind, on several threads; each schedule has one thread and one seed, and shares nothing with the others.</summary>
/// <param name="kind">What they are about.</param>
/// <param name="first">The first seed; the others follow it.</param>
/// <param name="count">Schedules.</param>
public sealed class ScheduleRun(ScheduleKind kind, ulong first, int count)
{
    /// <summary>Then there is enough to mend.</summary>
    private const int ViolationsMax = 20;

    private readonly ConcurrentBag<Figures> _figures = [];
    private readonly ConcurrentDictionary<ulong, string> _violations = [];
    private int _begun;

    /// <summary>By seed: what was broken.</summary>
    public IEnumerable<string> Violations => _violations.OrderBy(entry => entry.Key).Select(entry => $"{kind} {entry.Key}: {entry.Value}");

    /// <summary>Schedules that have run.</summary>
    public int Done => _figures.Count;

    /// <summary>How often a checkpoint was restored from a store, in all schedules together.</summary>
    public int Restores => _figures.Sum(figures => figures.Restores);

    /// <summary>A file to which every step of every schedule is added; null: none. For one schedule, or a few on one thread.</summary>
    public string? Transcript { get; init; }

    /// <param name="threads">At a time.</param>
    public void Run(int threads, CancellationToken stop)
    {
        Thread[] workers = [.. Enumerable.Range(0, threads).Select(_ => new Thread(() => Work(stop)))];
        foreach (var worker in workers)
            worker.Start();
        foreach (var worker in workers)
            worker.Join();
    }

    /// <summary>Medians, so that a few rich schedules do not hide that most are poor.</summary>
    public string Summary(TimeSpan took, TimeSpan processor)
    {
        var done = Done;
        return $"""
            {kind}: {done} schedules from seed {first}, {_violations.Count} broken
              median of a schedule: {Median(figures => figures.Calls)} calls, {Median(figures => figures.Faults)} faults, {Median(figures => figures.Views)} changes of view
              {_figures.Sum(figures => (long)figures.Calls)} calls in {took.TotalSeconds:0} s: {done / took.TotalMinutes:0} schedules a minute, {processor.TotalMilliseconds / Math.Max(1, done):0.0} ms of processor time each
            """;
    }

    private void Work(CancellationToken stop)
    {
        while (!stop.IsCancellationRequested && _violations.Count < ViolationsMax && Interlocked.Increment(ref _begun) is var number && number <= count)
        {
            var seed = first + (ulong)number - 1;
            var profile = SimProfile.Of(kind, seed);
            ISchedule schedule = profile.Disks ? new DiskSchedule(seed, profile) : new SimSchedule(seed, profile);
            if (Transcript is not null)
                schedule.World.Trace = [];
            try
            {
                schedule.Run();
            }
            catch (Exception e)
            {
                _violations[seed] = e is SimViolation ? e.Message : e.ToString(); // Whatever a step throws would have ended its host.
            }

            if (Transcript is not null)
                File.AppendAllLines(Transcript, [$"{kind} {seed}", .. schedule.World.Trace!]);
            _figures.Add(new Figures(schedule.Calls, schedule.Faults, schedule.ViewChanges, (schedule as DiskSchedule)?.Restores ?? 0));
        }
    }

    private int Median(Func<Figures, int> figure) => _figures.Select(figure).Order().ElementAtOrDefault(_figures.Count / 2);

    private readonly record struct Figures(int Calls, int Faults, int Views, int Restores);
}
