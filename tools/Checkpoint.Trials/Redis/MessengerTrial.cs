using System.Collections.Concurrent;
using System.Globalization;
using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>Kills hosts and workers under Symfony Messenger, which has a producer and two workers of one consumer group at each host.</summary>
public sealed class MessengerTrial(TrialOptions options) : RedisTrial(options)
{
    private const int JobsBetween = 30;

    private readonly ConcurrentQueue<Step> _steps = new();
    private readonly ConcurrentDictionary<string, int> _otherLines = new();

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync();
        var producers = Enumerable.Range(0, Hosts.Count).Select(host => Start(host, "produce")).ToList();
        var workers = Enumerable.Range(0, 2 * Hosts.Count).Select(number => Start(number / 2, "work")).ToList();
        for (var kill = 0; kill < Options.Number("kills"); kill++)
        {
            await ProgressAsync();
            var number = Random.Next(workers.Count);
            workers[number].Send(Signal.Kill);
            workers[number] = Start(number / 2, "work");
            var victim = kill % 2 == 0 ? (await PrimaryOfAsync(new("redis")))! : Random.Pick(Hosts);
            await InterruptAsync(victim, isKill: true, Random.Seconds(0.2, 0.5));
        }

        await ProgressAsync();
        await KillAsync(producers);
        var client = Own(await ConnectAsync(0));
        await Wait.ForAsync("an empty group", () => IsWorkedOffAsync(client), 3 * Patience, Cancel);
        await KillAsync(workers);
        Judge();
    }

    private static async Task KillAsync(List<ChildProgram> programs)
    {
        programs.ForEach(program => program.Send(Signal.Kill));
        await Task.WhenAll(programs.Select(program => program.EndAsync(Patience)));
    }

    private static async Task<bool> IsWorkedOffAsync(RespClient client)
    {
        var fields = Served(await client.CallAsync("XINFO", "GROUPS", "reports")).Items![0].Items!;
        return fields.Chunk(2).Where(pair => pair[0].Text is "pending" or "lag").All(pair => pair[1].Text == "0");
    }

    private ChildProgram Start(int host, string role)
    {
        var url = $"REDIS_URL=redis://{Password}@127.0.0.1:{Ports[host]}";
        return Own(new ChildProgram(["env", "-C", Options.Program("libraries"), url, "php", "messenger_jobs.php", role], line =>
        {
            if (line.Split(' ') is [var verb, var job, var text] && long.TryParse(text, CultureInfo.InvariantCulture, out var time))
                _steps.Enqueue(new(host, verb, job, time));
            else
                _otherLines.AddOrUpdate(line, 1, (_, count) => count + 1);
            return true;
        }));
    }

    /// <summary>Restarts the hosts that have ended, until the workers of each host have done some jobs.</summary>
    private Task ProgressAsync()
    {
        var before = _steps.Count;
        return Wait.ForAsync("jobs at each host", async () =>
        {
            await StartAsync(EndedHosts);
            var counts = _steps.Skip(before).Where(step => step.Verb == "acknowledged").CountBy(step => step.Host);
            return counts.Count(count => count.Value >= JobsBetween) == Hosts.Count;
        }, 3 * Patience, Cancel);
    }

    private void Judge()
    {
        foreach (var (line, count) in _otherLines)
            Report.Say($"{count} times: {line}");
        var steps = _steps.ToLookup(step => step.Verb);
        var accepted = steps["accepted"].Select(step => step.Job).ToList();
        var undone = accepted.Except(steps["done"].Select(step => step.Job)).Count();
        Report.Check(undone == 0, $"{undone} of {accepted.Count} accepted jobs were not done");
        var acknowledged = steps["acknowledged"].ToLookup(step => step.Job, step => step.Time);
        var late = steps["delivered"].Count(delivery => acknowledged[delivery.Job].Any(time => time < delivery.Time));
        var repeated = steps["delivered"].CountBy(step => step.Job).Count(count => count.Value > 1);
        Report.Check(late == 0, $"{repeated} jobs were delivered again, {late} of them after their acknowledgement");
    }

    /// <param name="Time">Nanoseconds of the machine's monotonic clock.</param>
    private sealed record Step(int Host, string Verb, string Job, long Time);
}
