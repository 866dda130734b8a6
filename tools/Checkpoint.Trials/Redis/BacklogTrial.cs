using static Checkpoint.Trials.Redis.RedisHistory;

namespace Checkpoint.Trials.Redis;

/// <summary>Takes long queues through a kill, a restart of all hosts, an export and an import, and then empties them.</summary>
public sealed class BacklogTrial(TrialOptions options) : RedisTrial(options)
{
    private const int JobsPerCommand = 100;
    private const int ShortLength = 1000;
    private const int Rounds = 9;
    private const int CallsPerRound = 200;

    private readonly Stopwatch _clock = Stopwatch.StartNew();

    private List<Backlog> Backlogs { get; } =
        options.Choice("types", ["list", "zset", "stream"], type => type).ConvertAll(type => new Backlog(type, type, options.Number("bytes")));

    protected override async Task RunScenarioAsync()
    {
        var site = Site.With("checkpoint.store.level=background", $"checkpoint.replication.memory-max={Options.Number("mebibytes")}MiB");
        await StartAsync(CreateRedisHosts(site with { StartPatience = 5 * Patience }));
        await ScopeAsync(FillThroughKillAsync);
        ExpectAllHosts("the killed host has returned");

        await Task.WhenAll(Hosts.Select(LeaveAsync));
        await StartAsync(Hosts);
        ExpectAllHosts("all hosts have restarted");

        var file = Path.Combine(Site.Directory, "backlog.export");
        await RunToolAsync("export", file);
        await ScopeAsync(DeleteAsync);
        await RunToolAsync("unlink", "redis");
        await RunToolAsync("import", file);
        File.Delete(file);
        ExpectAllHosts("the export is imported");

        var client = Own(await ConnectAsync(0));
        foreach (var backlog in Backlogs)
        {
            await CompareWithShortAsync(client, backlog);
            await EmptyAsync(client, backlog);
        }

        ExpectAllHosts("the queues are empty");
        ExpectNoErrorInLogs();
    }

    private static async Task FillAsync(RespClient client, Backlog backlog, int length)
    {
        while (backlog.Length < length)
            await backlog.PushAsync(client, (int)Math.Min(JobsPerCommand, length - backlog.Length));
    }

    private static Task<double> TimeAsync(RespClient client, Backlog backlog) => SecondsOfAsync(async () =>
    {
        for (var call = 0; call < CallsPerRound; call++)
        {
            await backlog.PushAsync(client, 1);
            await backlog.PopAsync(client, 1);
        }
    });

    /// <summary>An evicted host ends, and nobody restarts it here.</summary>
    private void ExpectAllHosts(string step)
    {
        Check(!EndedHosts.Any(), $"{string.Join(", ", EndedHosts.Select(host => host.Name))} ended before {step}");
        Report.Say($"{_clock.Elapsed.TotalSeconds:0} s: {step}; a host takes up to {Hosts.Max(host => host.Usage.ResidentBytes) >> 20} MiB");
    }

    private async Task RunToolAsync(params string[] arguments) =>
        Report.Say(await ProgramRun.TextOfAsync(Hosts[0].Socket, [Tool, .. arguments], Cancel));

    private async Task FillThroughKillAsync()
    {
        var jobs = Options.Number("jobs");
        var client = Own(await ConnectAsync(0));
        foreach (var backlog in Backlogs)
            await FillAsync(client, backlog, jobs / 10 * 9);
        ExpectAllHosts("nine tenths are pushed");

        var victim = (await PrimaryOfAsync(new("redis")))!;
        var survivor = Own(await ConnectAsync(victim == Hosts[0] ? 1 : 0));
        var pushing = FillAsync(survivor, Backlogs[0], jobs);
        victim.Kill();
        await pushing;
        foreach (var backlog in Backlogs)
        {
            await FillAsync(survivor, backlog, jobs);
            var bytes = Served(await survivor.CallAsync("MEMORY", "USAGE", backlog.Key)).Number;
            Report.Say($"{backlog.Type}: {jobs} jobs take {bytes >> 20} MiB, {bytes / jobs} bytes each");
        }

        await StartAsync(victim);
    }

    private async Task DeleteAsync()
    {
        var deleter = Own(await ConnectAsync(0));
        var writer = Own(await ConnectAsync(1));
        Served(await deleter.CallAsync("SET", "other", "value"));
        Served(await writer.CallAsync("SET", "other", "value"));
        var deleting = deleter.CallAsync(["DEL", .. Backlogs.Select(backlog => backlog.Key)]);
        var longest = 0.0;
        for (var afterwards = 0; afterwards < CallsPerRound; afterwards += deleting.IsCompleted ? 1 : 0)
            longest = Math.Max(longest, await SecondsOfAsync(async () => Served(await writer.CallAsync("SET", "other", "value"))));
        Report.Check(Served(await deleting).Number == Backlogs.Count, $"DEL has delayed another write by {longest:0.00} s");
    }

    private async Task CompareWithShortAsync(RespClient client, Backlog backlog)
    {
        var few = new Backlog(backlog.Type, $"short-{backlog.Key}", Options.Number("bytes"));
        await FillAsync(client, few, ShortLength);
        List<double> ratios = [];
        for (var round = 0; round < Rounds; round++)
            ratios.Add(await TimeAsync(client, backlog) / await TimeAsync(client, few));
        Report.Say($"{backlog.Type}: a push and a pop take {ratios.Median():0.00} times as long as behind {ShortLength} jobs");
    }

    private async Task EmptyAsync(RespClient client, Backlog backlog)
    {
        List<(double Seconds, long Left)> pops = [];
        while (backlog.Length > 0)
        {
            var seconds = await SecondsOfAsync(() => backlog.PopAsync(client, (int)Math.Min(JobsPerCommand, backlog.Length)));
            pops.Add((seconds, backlog.Length));
        }

        var slowest = string.Join(", ", pops.OrderDescending().Take(3).Select(pop => $"{pop.Seconds:0.00} s with {pop.Left} left"));
        Report.Check(await backlog.StoredLengthAsync(client) == 0, $"{backlog.Type}: each job came once and in order; slowest pops: {slowest}");
    }
}
