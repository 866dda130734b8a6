using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using Checkpoint.Trials.Partitions;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Trials.Mirrors;

/// <summary>
/// Kills the first site at random moments and promotes its mirror. Each checkpoint must be as after one of its writes, and must have all
/// that the reported lag has promised. Every writer counts, so its last number determines its content.
/// </summary>
public sealed class DisasterTrial(TrialOptions options) : TwoSiteTrial(options)
{
    private const int JobBytes = 16 * 1024;
    private const int JobsPerTransaction = 4;

    /// <summary>The queue grows for so many transactions, and then shrinks for as many.</summary>
    private const int Swing = 40;

    private static readonly CheckpointAttributes Small = new() { Retention = Timeout.InfiniteTimeSpan };

    /// <summary>Since the first site's last start.</summary>
    private readonly ConcurrentQueue<(string Writer, long Number, TimeSpan At)> _acknowledged = [];
    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private int Checkpoints => Options.Number("checkpoints");

    protected override async Task RunSitesAsync()
    {
        await CreateFirstSiteAsync("first", "checkpoint.replication.detection=10s", "checkpoint.replication.lease=3s");
        await StartAsync(Hosts);
        await ScopeAsync(FillAsync);
        (string Name, Func<Task> Reach)[] moments = [("in step", InStepAsync), ("in a catch-up", InCatchUpAsync), ("in a change of sender", InChangeAsync)];
        for (var kill = 1; kill <= Options.Number("kills"); kill++)
        {
            var (name, reach) = moments[kill % moments.Length];
            await StepAsync($"kill {kill}, {name}", () => KillAndPromoteAsync(reach));
        }
    }

    private static string JobOf(long number) => $"{number}".PadRight(JobBytes, (char)('a' + (number % 26)));

    private static string[] PushOf(long tail) => ["RPUSH", "jobs", .. Enumerable.Range(0, JobsPerTransaction).Select(job => JobOf(tail + job))];

    private static async Task<(long Head, long Tail)> EndsAsync(RespClient client)
    {
        var ends = (await client.CallAsync("MGET", "head", "tail")).Items!;
        return (ends[0].Number, ends[1].Number);
    }

    private static async Task SetSmallAsync(CheckpointClient client, int index, long number, CancellationToken cancel)
    {
        await using var checkpoint = await client.OpenOrCreateAsync($"small{index}", Small, cancel: cancel);
        await checkpoint.SetAsync("state", (byte[])[.. BitConverter.GetBytes(number), .. BitConverter.GetBytes(number + index)], cancel: cancel);
    }

    private async Task FillAsync()
    {
        var client = await ConnectAsync(Hosts[0].QuietOptions);
        await ForAsync(0, Checkpoints, atOnce: 32, async (index, cancel) => await SetSmallAsync(client, index, 0, cancel));
        using var redis = await ConnectAsync(0);
        for (var tail = 0L; tail * JobBytes < Options.Number("queue") << 20; tail += JobsPerTransaction)
            await redis.PipelineAsync(PushOf(tail), ["INCRBY", "tail", $"{JobsPerTransaction}"]);
    }

    private async Task KillAndPromoteAsync(Func<Task> reachMoment)
    {
        _acknowledged.Clear();
        await StartAsync([.. EndedHosts]);
        await StartMirrorAsync();
        await ScopeAsync(() => WriteUntilKilledAsync(reachMoment));
        var killedAt = _clock.Elapsed;
        var port = LoopbackPorts.Free(1);
        var target = await StartSecondSiteAsync(port);
        var askedAt = _clock.Elapsed;
        var promised = askedAt - AisTime.ToTimeSpan((await ReportAsync()).Lag);
        Report.Sample("promotion, s", await SecondsOfAsync(() => PromoteAsync(target, "--force", "--yes")));

        var found = await ReadSmallAsync(target);
        found["redis"] = await ReadQueueAsync(port[0]);
        found["c"] = await ContinueCounterAsync(target);
        var lost = _acknowledged.Where(write => write.Number > found[write.Writer]).ToList();
        Report.Check(
            lost.TrueForAll(write => write.At >= promised),
            $"{Report.Step}: all {found.Count} checkpoints are whole; the lag was {(killedAt - promised).TotalSeconds:0.0} s, and "
            + $"{lost.Count(write => write.At < promised)} of the {lost.Count} lost writes were older");

        // The trial takes the promotion back, which spares it a first copy for each kill.
        Mirror.Kill();
        foreach (var file in Directory.GetFiles(MirrorFolder, "promot*").Concat(Directory.GetFiles(MirrorFolder, "kept-*")))
            File.Delete(file);
    }

    private async Task WriteUntilKilledAsync(Func<Task> reachMoment)
    {
        await CaughtUpAsync();
        var sender = await SenderAsync();
        var (index, host) = Hosts.Index().First(one => one.Item != sender);
        using var counter = StartCounter(host, line => Note("c", line));
        using var redis = await ConnectAsync(index);
        var client = await ConnectAsync(host.QuietOptions);
        await counter.ReadLineAsync(Patience);
        using var killed = new CancellationTokenSource();
        Task[] writers = [WriteQueueAsync(redis, killed.Token), WriteSmallAsync(client, new(Random.Next()), killed.Token)];
        await CaughtUpAsync();
        await reachMoment();
        await Task.WhenAll(writers.Where(writer => writer.IsCompleted));
        foreach (var one in Hosts)
            one.Stop();
        foreach (var one in Hosts)
            one.Kill();
        await killed.CancelAsync();
        await Task.WhenAll(writers).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing); // They end with their host.
    }

    private Task InStepAsync() => PauseAsync(1 + (2 * Random.NextDouble()));

    private async Task InCatchUpAsync()
    {
        await PartitionNetwork.CutAsync(Cut, Cancel);
        await PartitionNetwork.ResetAsync(FarMachine, Cancel);
        await PauseAsync(3);
        await PartitionNetwork.HealAsync(Cut, Cancel);
        await UntilAsync("the next join", report => report.State != MirrorState.Disconnected);
        await PauseAsync(Random.NextDouble());
    }

    private async Task InChangeAsync()
    {
        var sender = await SenderAsync();
        await LeaveAsync(sender);
        await UntilAsync("another sender", report => report.Sender != sender.Name);
        await PauseAsync(4 * Random.NextDouble());
    }

    private ChildProgram StartCounter(TrialHost host, Predicate<string>? intercept = null) =>
        new(["env", $"CHECKPOINT_SOCKET={host.Socket}", Options.Program("counter")], intercept);

    private bool Note(string writer, string line)
    {
        var isNumber = long.TryParse(line, CultureInfo.InvariantCulture, out var number);
        if (isNumber)
            _acknowledged.Enqueue((writer, number, _clock.Elapsed));
        return isNumber;
    }

    private async Task WriteQueueAsync(RespClient client, CancellationToken killed)
    {
        while (!killed.IsCancellationRequested)
        {
            var (head, tail) = await EndsAsync(client);
            var grows = (head + tail) / JobsPerTransaction / Swing % 2 == 0;
            var replies = await client.PipelineAsync(
                ["MULTI"], grows ? PushOf(tail) : ["LPOP", "jobs", $"{JobsPerTransaction}"], ["INCRBY", grows ? "tail" : "head", $"{JobsPerTransaction}"], ["EXEC"]);
            if (replies[^1].Items is null)
                throw new TrialException($"EXEC has answered {replies[^1]}");
            Note("redis", $"{head + tail + JobsPerTransaction}");
            await PauseAsync(0.02);
        }
    }

    private async Task WriteSmallAsync(CheckpointClient client, Random random, CancellationToken killed)
    {
        while (!killed.IsCancellationRequested)
        {
            var index = random.Next(Checkpoints);
            var number = _clock.ElapsedTicks;
            await SetSmallAsync(client, index, number, killed).WaitAsync(killed);
            Note($"small{index}", $"{number}");
            await PauseAsync(0.02);
        }
    }

    private async Task<ConcurrentDictionary<string, long>> ReadSmallAsync(TrialHost target)
    {
        ConcurrentDictionary<string, long> found = [];
        var client = await ConnectAsync(target.QuietOptions);
        await ForAsync(0, Checkpoints, atOnce: 32, async (index, cancel) =>
        {
            // A stale read needs no open, which would take as long as the promotion.
            var read = await Wait.RetryAsync(() => client.ReadStaleAsync($"small{index}", "state", cancel), _ => true, Patience, cancel);
            var number = BitConverter.ToInt64(read.Data.Span);
            found[$"small{index}"] = BitConverter.ToInt64(read.Data.Span[sizeof(long)..]) == number + index
                ? number
                : throw new TrialException($"small{index} has what was never written");
        });
        return found;
    }

    private async Task<long> ReadQueueAsync(int port)
    {
        using var client = await RespClient.ConnectAsync(port, RedisUser.DefaultName, Password);
        var (head, tail) = await EndsAsync(client);
        var next = head;
        while (await client.CallAsync("LRANGE", "jobs", $"{next - head}", $"{next - head + 99}") is { Items: [_, ..] jobs })
            foreach (var job in jobs)
                next += job.Text == JobOf(next) ? 1 : throw new TrialException($"job {next} is wrong");
        Report.Sample("queue, MiB", (next - head) * JobBytes / 1048576.0);
        return next == tail ? head + tail : throw new TrialException($"the queue has the jobs {head} to {next}, and its counter says {tail}");
    }

    private async Task<long> ContinueCounterAsync(TrialHost target)
    {
        using var counter = StartCounter(target);
        var found = await counter.ReadLineAsync(Patience);
        return found.StartsWith("from ", StringComparison.Ordinal)
            ? long.Parse(await counter.ReadLineAsync(Patience), CultureInfo.InvariantCulture) - 1
            : throw new TrialException($"the C program finds its checkpoint {found}");
    }
}
