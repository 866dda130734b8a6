using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;

namespace Checkpoint.Trials.Applications;

/// <summary>Runs libraries and AIS programs by turns against hosts with stores, those of another revision, and Redis or Valkey.</summary>
public sealed class ApplicationBench(TrialOptions options) : RedisTrial(options)
{
    public const string Rows = "bullmq,sidekiq,celery,group,django,cache,lock,limiter,standby";

    private const int Clients = 20;
    private const int ActivePrograms = 5;
    private const double RoundSeconds = 1.5;

    private readonly List<Target> _targets = [];
    private IReadOnlyList<int> _ports = [];

    protected override IReadOnlyList<int> Ports => _ports;

    public static bool NeedsLibraries(TrialOptions options) => RowsOf(options).Except(["cache", "standby"]).Any();

    protected override async Task RunScenarioAsync()
    {
        var rows = RowsOf(Options);
        var server = Options.Program("redis-server");
        await AddHostsAsync("this build", Site.In("new"));
        if (Options.Has("against"))
            await AddHostsAsync(Options.Text("against"), Site.In("old") with { HostCommand = [Options.Text("other-host")] });
        var redis = Own(await RedisServers.StartAsync(server, $"{Site.Directory}/redis", Cancel, syncs: "everysec"));
        _targets.Add(new(await RedisServers.NameOfAsync(server, Cancel), redis.Port, Password: "", () => redis.Cpu, Hosts: []));

        foreach (var row in rows)
            await StepAsync(row, () => RunRowAsync(row, isFirst: row == rows[0]));
    }

    private static List<string> RowsOf(TrialOptions options) => options.Choice("rows", Rows.Split(','), row => row);

    private Task RunRowAsync(string row, bool isFirst) => row switch
    {
        "standby" => CompareStandbysAsync(),
        "cache" => CompareAsync(row, isFirst, [.. _targets.Select(target => new Workload(target.Name, target, StartCache(target)))]),
        _ => CompareAsync(row, isFirst, [.. _targets.Select(target => new Workload(target.Name, target, StartProgram(row, target)))]),
    };

    private async Task AddHostsAsync(string name, TrialSite site)
    {
        _ports = LoopbackPorts.Free(TrialSite.Hosts);
        var hosts = CreateRedisHosts(site.With("checkpoint.store.level=background", "checkpoint.gateway.endpoint=0"));
        await StartInTurnAsync(hosts);
        _targets.Add(new(name, Ports[0], Password, () => TrialHost.CpuOf(hosts), hosts));
    }

    /// <summary>Each round has as many operations as should take <see cref="RoundSeconds"/>, judged by the one before.</summary>
    /// <param name="loads">The last one is the peer's.</param>
    private async Task CompareAsync(string row, bool isFirst, List<Workload> loads)
    {
        await Task.WhenAll(loads.Select(load => load.Run(Clients)));
        var counts = loads.ConvertAll(_ => 10 * Clients);
        var rates = new double[loads.Count];
        var warmRounds = Options.Number("warm") * (isFirst ? 10 : 1); // New hosts are slow while the runtime compiles.
        for (var round = -warmRounds; round < Options.Number("rounds"); round++)
        {
            foreach (var (index, load) in loads.Index())
            {
                var count = counts[index];
                var cpuBefore = load.Target.Cpu();
                rates[index] = count / await SecondsOfAsync(() => load.Run(count));
                counts[index] = Clients * (int)Math.Ceiling(rates[index] * RoundSeconds / Clients);
                if (round < 0)
                    continue;
                Report.Sample($"{row}, {load.Name}: per second", rates[index]);
                Report.Sample($"{row}, {load.Name}: CPU µs of all servers", (load.Target.Cpu() - cpuBefore).TotalMicroseconds / count);
            }

            if (round < 0)
                continue;
            foreach (var (load, rate) in loads.Zip(rates).SkipLast(1))
                Report.Sample($"{row}, {load.Name}: relative to {loads[^1].Name}", rate / rates[^1]);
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

    /// <param name="Run">Performs that many operations.</param>
    private sealed record Workload(string Name, Target Target, Func<int, Task> Run);

    private sealed record Target(string Name, int Port, string Password, Func<TimeSpan> Cpu, IReadOnlyList<TrialHost> Hosts);
}
