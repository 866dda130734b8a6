using System.Diagnostics;
using System.Globalization;
using Checkpoint.Launcher;
using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;
using Xunit.Abstractions;

namespace Checkpoint.Tests.Leaders;

/// <summary>Three applications, each at the socket of its own host. <c>CHECKPOINT_HANDOVERS</c> sets the number of rounds.</summary>
[Trait("Runs", "Alone")]
[Trait("Category", "Release")]
public sealed class HandoverSpecs(ITestOutputHelper output) : IDisposable
{
    private static readonly string[] Faults = ["SIGSTOP", "SIGTERM", "kill -9", "host"];

    private readonly List<ChildApplication> _applications = [];

    public void Dispose() => _applications.ForEach(application => application.Dispose());

    [Fact(DisplayName = "A leader job has a successor with a higher fencing number after each fault, and none beside it after an exit")]
    public async Task Handovers()
    {
        await using var cluster = HostCluster.WithShortTimes(3, lease: TimeSpan.FromMilliseconds(500), detection: TimeSpan.FromSeconds(5));
        var hosts = (await cluster.StartAllAsync()).ToArray();
        _applications.AddRange(Enumerable.Range(0, 3).Select(Start));
        List<(string Case, double Successor, double Told)> times = [];
        for (var round = 0; round < Number(Environment.GetEnvironmentVariable("CHECKPOINT_HANDOVERS") ?? "8"); round++)
        {
            var leader = await LeaderAsync(startedAfter: 0);
            var kind = ReportingJob.Kinds[leader.Index];
            var fault = Faults.MinBy(name => (Count($"{name}, {kind}"), Count(name)))!;
            var (application, since) = (_applications[leader.Index], Stopwatch.GetTimestamp());
            Signals.Send(
                fault == "host" ? hosts[leader.Index].Pid : application.Pid,
                fault switch { "SIGSTOP" => Signal.Stop, "SIGTERM" => Signal.Term, _ => Signal.Kill });

            var successor = await LeaderAsync(since);
            var awake = fault == "SIGSTOP" ? Stopwatch.GetTimestamp() : since;
            if (fault == "SIGSTOP")
                Signals.Send(application.Pid, Signal.Cont);
            var (told, ended) = fault == "kill -9" ? (since, since) : (await TimeOfAsync("told"), await TimeOfAsync("ended"));

            Assert.True(successor.Fencing > leader.Fencing);
            times.Add(($"{fault}, {kind}", Seconds(since, successor.StartedAt), Seconds(awake, told)));
            if (fault is "SIGTERM" or "kill -9")
            {
                Assert.DoesNotContain(Terms(), term => term.Fencing > leader.Fencing && term.StartedAt < ended);
                application.Dispose();
                _applications[leader.Index] = Start(leader.Index);
                await _applications[leader.Index].LineAsync("application started");
            }
            else if (fault == "host")
            {
                hosts[leader.Index] = await cluster.RunAsync(leader.Index);
            }

            async Task<long> TimeOfAsync(string step) => Number((await application.LineAsync($"job {leader.Fencing} {step} ")).Split(' ')[3]);
        }

        foreach (var same in times.GroupBy(time => time.Case).OrderBy(same => same.Key, StringComparer.Ordinal))
            output.WriteLine($"{same.Key}: {same.Count()} times, successor within {same.Max(time => time.Successor):0.00} s, "
                + $"told within {same.Max(time => time.Told):0.000} s");

        int Count(string start) => times.Count(time => time.Case.StartsWith(start, StringComparison.Ordinal));

        ChildApplication Start(int index) => new([$"Job={ReportingJob.Kinds[index]}", $"Checkpoint:SocketPath={cluster.SocketPath(index)}"]);
    }

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    private static double Seconds(long from, long to) => Stopwatch.GetElapsedTime(from, to).TotalSeconds;

    private async Task<Term> LeaderAsync(long startedAfter)
    {
        Term? newest = null;
        await Eventually.TrueAsync(
            "a leader", () => Task.FromResult((newest = Terms().MaxBy(term => term.StartedAt)) is { IsTold: false } && newest.StartedAt > startedAfter));
        return newest!;
    }

    private IEnumerable<Term> Terms() => _applications.SelectMany((application, index) => application.Lines
        .Select(line => line.Split(' '))
        .Where(words => words is ["job", _, _, _])
        .GroupBy(words => words[1])
        .Select(steps => new Term(index, Number(steps.Key), Number(steps.First()[3]), IsTold: steps.Count() > 1)));

    private sealed record Term(int Index, long Fencing, long StartedAt, bool IsTold);
}
