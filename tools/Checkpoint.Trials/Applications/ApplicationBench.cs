using Checkpoint.Caching;
using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Caching.StackExchangeRedis;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Trials.Applications;

/// <summary>Runs libraries and AIS programs by turns against hosts with stores, those of another revision, and Redis or Valkey.</summary>
public sealed class ApplicationBench(TrialOptions options) : RedisTrial(options)
{
    public const string Rows = "bullmq,sidekiq,celery,group,django,cache,lock,limiter,save,refresh,snapshots,standby";

    private const int Clients = 20;
    private const int ActivePrograms = 5;
    private const double RoundSeconds = 1.5;

    private readonly List<Target> _targets = [];
    private IReadOnlyList<int> _ports = [];

    protected override IReadOnlyList<int> Ports => _ports;

    public static bool NeedsLibraries(TrialOptions options) =>
        RowsOf(options).Except(["cache", "save", "refresh", "snapshots", "standby"]).Any();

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
        "snapshots" => CompareSnapshotStoresAsync(),
        "save" or "refresh" => CompareCachesAsync(row, isFirst),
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
        var cache = RedisCacheOf(target);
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

    private RedisCache RedisCacheOf(Target target) =>
        Own(new RedisCache(new RedisCacheOptions { Configuration = $"127.0.0.1:{target.Port},password={target.Password}" }));

    /// <summary>The cache has the default limits, and a checkpoint of its own that ends with the row.</summary>
    private async Task<IDistributedCache> OwnCacheAsync(string name, CheckpointClientOptions contact)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton<ICheckpointClient>(await ConnectAsync(contact));
        services.AddCheckpointCache(cache =>
        {
            cache.Name = name;
            cache.Retention = TimeSpan.Zero;
        });
        return Own(services.BuildServiceProvider()).GetRequiredService<IDistributedCache>();
    }

    private async Task CompareCachesAsync(string row, bool isFirst)
    {
        List<Workload> loads = [];
        foreach (var target in _targets.Where(target => target.Hosts.Count > 0))
        {
            var byTcp = target.Hosts[0].ClientOptions with { Transport = ClientTransport.Tcp };
            await AddAsync($"{target.Name}, socket", target, await OwnCacheAsync($"{row}-socket", target.Hosts[0].LocalOptions));
            await AddAsync($"{target.Name}, TCP", target, await OwnCacheAsync($"{row}-tcp", byTcp));
        }

        var peer = _targets[^1];
        await AddAsync(peer.Name, peer, RedisCacheOf(peer));
        await CompareAsync(row, isFirst, loads);

        async Task AddAsync(string name, Target target, IDistributedCache cache)
        {
            var sessions = new SessionLoad(cache, Options.Number("entries"), Options.Number("seed"));
            await ForAsync(0, Options.Number("entries"), Clients, sessions.SaveAsync);
            Func<CancellationToken, ValueTask> operation = row == "save" ? sessions.SaveAndLoadAsync : sessions.LoadAndRefreshAsync;
            loads.Add(new(name, target, count => ForAsync(0, count, Clients, (_, cancel) => operation(cancel))));
        }
    }

    /// <summary>In each round all actors save at the same moment, as they do when their node stops.</summary>
    private async Task CompareSnapshotStoresAsync()
    {
        var actors = Options.Number("entries");
        List<(Target, SnapshotApplication)> applications = [];
        foreach (var target in _targets.Where(target => target.Hosts.Count > 0))
        {
            var client = await ConnectAsync(target.Hosts[0].LocalOptions);
            applications.Add((target, Own(await SnapshotApplication.StartAsync(client, Cancel))));
        }

        foreach (var round in Enumerable.Range(1, Options.Number("warm") + Options.Number("rounds")))
        {
            foreach (var (target, application) in applications)
            {
                var saves = Enumerable.Range(0, actors).Select(actor => application.ReplaceAsync(actor, round, Cancel).AsTask());
                var saving = await SecondsOfAsync(() => Task.WhenAll(saves));
                var loading = await SecondsOfAsync(
                    () => ForAsync(0, actors, Clients, (actor, cancel) => application.LoadAsync(actor, round, cancel)));
                if (round <= Options.Number("warm"))
                    continue;
                Report.Sample($"snapshots, {target.Name}: replaced per second", actors / saving);
                Report.Sample($"snapshots, {target.Name}: loaded per second", actors / loading);
            }
        }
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
