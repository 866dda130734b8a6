using System.Collections.Concurrent;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>One queue, and what became of each of its jobs. Steps throw as those of <see cref="RedisHistory"/> do. Thread-safe.</summary>
/// <param name="moves">Workers take jobs with BLMOVE into lists of their own, and not with BRPOP.</param>
public sealed class JobHistory(bool moves)
{
    private readonly string _command = moves ? "BLMOVE" : "BRPOP";
    private readonly ConcurrentDictionary<string, Job> _jobs = new();
    private readonly ConcurrentBag<string> _workers = [];

    /// <summary>The pops that ended with their connection or an unknown outcome, as timestamps.</summary>
    private readonly ConcurrentBag<(long Began, long Ended)> _failedPops = [];

    private long _names;

    private string Queue => $"jobs:{_command}";

    public async Task PushAsync(RespClient client)
    {
        // Long jobs make a backlog a paged list.
        var number = Interlocked.Increment(ref _names);
        var name = $"{number}{new string('.', (int)(number % 300))}";
        var job = new Job(number, Stopwatch.GetTimestamp());
        _jobs[name] = job;
        var reply = await client.CallAsync("LPUSH", Queue, name);
        job.IsRefused = IsTryAgain(reply);
        Served(reply);
        job.AcknowledgedAt = Stopwatch.GetTimestamp();
    }

    /// <summary>The step of one worker. It waits without a timeout, so nothing hides a lost wake-up.</summary>
    public Func<RespClient, Task> NewWorker()
    {
        var worker = $"taken:{_workers.Count}";
        _workers.Add(worker);
        return async client =>
        {
            var reply = Served(await PopAsync(client, worker));
            Check(!reply.IsNil, $"{_command} without a timeout got nil");
            var name = moves ? reply.Text : reply.Items![1].Text;
            _jobs[name].Takers.Enqueue((worker, Stopwatch.GetTimestamp()));
            if (moves)
                Check(Served(await client.CallAsync("LREM", worker, "0", name)).Number == 1, $"job {_jobs[name].Number} is not once in {worker}");
        };
    }

    /// <summary>Called when nothing is pushed or popped any more.</summary>
    /// <returns>A line for the report.</returns>
    public async Task<string> CheckAsync(RespClient client)
    {
        var kept = moves ? await CountKeptAsync(client) : 0;
        foreach (var job in _jobs.Values)
            Check(job.Takers.Count <= (job.IsRefused ? 0 : 1), $"{_command} has handed job {job.Number} out {job.Takers.Count} times");
        var acknowledged = _jobs.Values.Where(job => job.AcknowledgedAt is not null).ToList();
        var lost = acknowledged.FindAll(job => job.Takers.IsEmpty);
        CheckLosses(lost, moves ? [] : [.. _failedPops.OrderBy(pop => pop.Ended)]);
        var fate = moves ? $"none lost, {kept} found in the lists of failed workers" : $"{lost.Count} lost, each with one of {_failedPops.Count} failed pops";
        return $"{_command}: {acknowledged.Count} jobs, none handed out twice, {fate}";
    }

    public async Task<bool> IsEmptyAsync(RespClient client) => Served(await client.CallAsync("LLEN", Queue)).Number == 0;

    private static bool IsTryAgain(RespValue reply) => reply.Kind == '-' && reply.Text.StartsWith("TRYAGAIN", StringComparison.Ordinal);

    private async Task<RespValue> PopAsync(RespClient client, string worker)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            var reply = await client.CallAsync(moves ? [_command, Queue, worker, "RIGHT", "LEFT", "0"] : [_command, "absent", Queue, "0"]);
            return IsTryAgain(reply) ? reply : Served(reply);
        }
        catch (IOException)
        {
            _failedPops.Add((began, Stopwatch.GetTimestamp()));
            throw;
        }
    }

    /// <summary>A job in a worker's list counts as taken by that worker, whether its reply came or not.</summary>
    /// <returns>How many got no reply.</returns>
    private async Task<int> CountKeptAsync(RespClient client)
    {
        var count = 0;
        foreach (var worker in _workers)
        {
            var jobs = Served(await client.CallAsync("LRANGE", worker, "0", "-1")).Items!.Select(name => _jobs[name.Text]).ToList();
            Check(jobs.Distinct().Count() == jobs.Count, $"{worker} has a job twice");
            var unanswered = jobs.FindAll(job => job.Takers.All(taker => taker.Worker != worker));
            unanswered.ForEach(job => job.Takers.Enqueue((worker, long.MaxValue)));
            count += unanswered.Count;
        }

        return count;
    }

    /// <summary>Each lost job needs a failed pop of its own, which ran after its push and before a later job was handed out.</summary>
    private void CheckLosses(List<Job> lost, List<(long Began, long Ended)> failedPops)
    {
        foreach (var job in lost.OrderBy(job => job.AcknowledgedAt))
        {
            var later = _jobs.Values.Where(other => other.SentAt > job.AcknowledgedAt).SelectMany(other => other.Takers);
            var goneAt = later.Select(taker => taker.At).DefaultIfEmpty(long.MaxValue).Min();
            var index = failedPops.FindIndex(pop => pop.Ended > job.SentAt && pop.Began < goneAt);
            Check(index >= 0, $"{_command} has lost job {job.Number}");
            failedPops.RemoveAt(index);
        }
    }

    private sealed record Job(long Number, long SentAt)
    {
        public long? AcknowledgedAt { get; set; }

        public bool IsRefused { get; set; }

        public ConcurrentQueue<(string Worker, long At)> Takers { get; } = new();
    }
}
