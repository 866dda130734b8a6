using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>Shrinks long queues to a tenth, and measures their memory and the waits of another client.</summary>
public sealed class ShrinkingTrial(TrialOptions options) : RedisTrial(options)
{
    private const int JobBytes = 1000;
    private const int JobsPerCommand = 200;

    protected override async Task RunScenarioAsync()
    {
        await StartHostsAsync("checkpoint.store.level=background");
        var client = Own(await ConnectAsync(0));
        var other = Own(await ConnectAsync(0));
        foreach (var type in Options.Choice("types", ["list", "zset", "stream"], type => type))
            foreach (var way in Options.Choice("ways", ["trim", "pops"], way => way))
                await ShrinkAsync(client, other, type, way);
        Check(!EndedHosts.Any(), "a host has ended");
        ExpectNoErrorInLogs();
    }

    private static async Task ApproachAsync(RespClient client, Backlog backlog, long length)
    {
        while (backlog.Length != length)
            await backlog.ApproachAsync(client, length, JobsPerCommand);
    }

    private static async Task<long> UsageOfAsync(RespClient client, Backlog backlog) =>
        Served(await client.CallAsync("MEMORY", "USAGE", backlog.Key)).Number;

    private async Task ShrinkAsync(RespClient client, RespClient other, string type, string way)
    {
        // A sorted set stores each member twice.
        var jobs = Options.Number("megabytes") * 1_000_000L / JobBytes / (type == "zset" ? 2 : 1);
        var fresh = new Backlog(type, "fresh", JobBytes);
        var backlog = new Backlog(type, "shrinking", JobBytes);
        await ApproachAsync(client, fresh, jobs / 10);
        await ApproachAsync(client, backlog, jobs);
        var freshBytes = await UsageOfAsync(client, fresh);
        var before = await UsageOfAsync(client, backlog);

        var shrinking = SecondsOfAsync(async () =>
        {
            await (way == "trim" ? backlog.TrimAsync(client, fresh.Length) : ApproachAsync(client, backlog, fresh.Length));
            await Wait.ForAsync("less memory", async () => await UsageOfAsync(client, backlog) <= 1.5 * freshBytes, 3 * Patience, Cancel);
        });
        var longest = await LongestWriteAsync(other, shrinking);

        var after = await UsageOfAsync(client, backlog);
        Report.Say($"{type} by {way}: from {before >> 20} to {after >> 20} MiB in {await shrinking:0.0} s, "
            + $"{(double)after / freshBytes:0.00} of a new key; the slowest other write took {longest:0.000} s");
        await ApproachAsync(client, backlog, 0);
        Served(await client.CallAsync("DEL", fresh.Key, backlog.Key));
    }

    private async Task<double> LongestWriteAsync(RespClient client, Task during)
    {
        var longest = 0.0;
        while (!during.IsCompleted)
        {
            longest = Math.Max(longest, await SecondsOfAsync(async () => Served(await client.CallAsync("INCR", "other"))));
            await PauseAsync(0.005);
        }

        return longest;
    }
}
