using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;

namespace Checkpoint.Trials.Applications;

/// <summary>Runs real libraries and AIS programs by turns against hosts with stores, those of another revision, and Redis.</summary>
public sealed class ApplicationBench(TrialOptions options) : RedisTrial(options)
{
    public const string Rows = "bullmq,sidekiq,celery,django,cache,lock,limiter,standby";

    private const int Clients = 20;
    private const int ActivePrograms = 5;
    private const double RoundSeconds = 1.5;

    private readonly List<Target> _targets = [];
    private IReadOnlyList<int> _ports = [];

    protected override IReadOnlyList<int> Ports => _ports;

    protected override async Task RunScenarioAsync()
    {
        var rows = Options.Choice("rows", Rows.Split(','), row => row);
        await AddHostsAsync("this build", Site.In("new"));
        if (Options.Has("against"))
            await AddHostsAsync(Options.Text("against"), Site.In("old") with { HostCommand = [Options.Text("other-host")] });
        var redis = Own(await RedisServers.StartAsync("redis-server", Path.Combine(Site.Directory, "redis"), Cancel, syncs: "everysec"));
        _targets.Add(new("Redis", redis.Port, Password: "", () => redis.Cpu, Hosts: []));

        foreach (var row in rows)
            await StepAsync(row, () => row == "standby" ? CompareStandbysAsync() : CompareAsync(row, isFirst: row == rows[0]));
    }

    private async Task AddHostsAsync(string name, TrialSite site)
    {
        _ports = LoopbackPorts.Free(TrialSite.Hosts);
        var hosts = CreateRedisHosts(site.With("checkpoint.store.level=background"));
        await StartInTurnAsync(hosts);
        _targets.Add(new(name, Ports[0], Password, () => TrialHost.CpuOf(hosts), hosts));
    }

    /// <summary>Each round has as many operations as should take <see cref="RoundSeconds"/>, judged by the one before.</summary>
    private async Task CompareAsync(string row, bool isFirst)
    {
        var programs = _targets.ConvertAll(target => row == "cache" ? StartCache(target) : StartProgram(row, target));
        await Task.WhenAll(programs.Select(run => run(Clients)));
        var counts = _targets.ConvertAll(_ => 10 * Clients);
        var warmRounds = Options.Number("warm") * (isFirst ? 10 : 1); // New hosts are slow while the runtime compiles.
        for (var round = -warmRounds; round < Options.Number("rounds"); round++)
        {
            foreach (var (index, target) in _targets.Index())
            {
                var count = counts[index];
                var cpuBefore = target.Cpu();
                var rate = count / await SecondsOfAsync(() => programs[index](count));
                counts[index] = Clients * (int)Math.Ceiling(rate * RoundSeconds / Clients);
                if (round < 0)
                    continue;
                Report.Sample($"{row}, {target.Name}: per second", rate);
                Report.Sample($"{row}, {target.Name}: CPU µs of all servers", (target.Cpu() - cpuBefore).TotalMicroseconds / count);
            }
        }
    }

    private Func<int, Task> StartProgram(string row, Target target)
    {
        string[] command = row switch
        {
            "sidekiq" => ["sidekiq", "--concurrency", $"{Clients}", "--environment", "production", "--require", "./bench_sidekiq.rb"],
            "celery" or "django" => ["/usr/bin/python3", "-W", "ignore", $"bench_{row}.py"],
            _ => ["node", "bench.mjs", row],
        };
        var login = target.Password == "" ? "" : $":{target.Password}@";
        var program = Own(new ChildProgram(["env", "-C", Options.Program("libraries"), $"REDIS_URL=redis://{login}127.0.0.1:{target.Port}/0", .. command]));
        return async count =>
        {
            var answer = await program.AskAsync($"{count}", Patience);
            RedisHistory.Check(answer == "done", $"the program has printed: {answer}");
        };
    }

    /// <summary>One operation saves and loads a session, whose expiration slides.</summary>
    private Func<int, Task> StartCache(Target target)
    {
        var cache = Own(new RedisCache(new RedisCacheOptions { Configuration = $"127.0.0.1:{target.Port},password={target.Password}" }));
        var sliding = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(20) };
        var value = new byte[500];
        return count => ForAsync(0, count, Clients, async (number, cancel) =>
        {
            var key = $"session:{number % 1000}";
            await cache.SetAsync(key, value, sliding, cancel);
            var loaded = await cache.GetAsync(key, cancel);
            RedisHistory.Check(loaded?.Length == value.Length, "a session is lost");
        });
    }

    private async Task CompareStandbysAsync()
    {
        for (var round = 0; round < Options.Number("rounds"); round++)
        {
            foreach (var target in _targets.Where(target => target.Hosts.Count > 0))
            {
                Report.Sample($"standby, {target.Name}: seconds to fill", await RunProgramsAsync(target.Hosts[0], "fill", atOnce: ActivePrograms));
                Report.Sample($"standby, {target.Name}: seconds to read", await RunProgramsAsync(target.Hosts[1], "read", atOnce: 1));
            }
        }
    }

    private Task<double> RunProgramsAsync(TrialHost host, string role, int atOnce) =>
        SecondsOfAsync(() => ForAsync(0, ActivePrograms, atOnce, async (number, cancel) =>
            await ProgramRun.TextOfAsync(host.Socket, [Options.Program("standby"), $"safCkpt=calls{number}", Options.Text("sections"), role], cancel)));

    private sealed record Target(string Name, int Port, string Password, Func<TimeSpan> Cpu, IReadOnlyList<TrialHost> Hosts);
}
