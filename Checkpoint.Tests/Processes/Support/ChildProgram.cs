using System.Buffers;
using System.Xml.Linq;
using Checkpoint.Actors.Replication;
using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Hosting;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Checkpoint.Tests.Processes;

/// <summary>
/// The test assembly as a program: an application whose thread pool or clock a test may ruin (<see cref="ChildApplication"/>). Its arguments are its
/// configuration. Its main thread runs one command per line of standard input, and prints the line and its result.
/// </summary>
internal sealed class ChildProgram(IServiceProvider services, string[] firstSettings)
{
    public const string Name = "safCkpt=child";
    public const string Section = "state";

    private readonly ICheckpointClient _client = services.GetRequiredService<ICheckpointClient>();
    private ICheckpoint? _checkpoint;
    private AkkaApplications.AkkaNode? _snapshots;
    private Akka.Coordination.Lease[] _leases = [];

    private static void Main(string[] arguments)
    {
        var settings = ProcessSettings.Read();
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration.AddCommandLine(arguments);
        if (builder.Configuration["Redis"] is { } redis)
        {
            Redis.StackExchangeWriter.RunAsync(redis).GetAwaiter().GetResult();
            return;
        }

        if (builder.Configuration.GetSection("CheckpointHost").Exists())
            builder.AddCheckpointHost();
        if (builder.Configuration["OnlyHost"] is not null)
        {
            RunUntilShutdown(builder.Build());
            return;
        }

        builder.AddCheckpointClient();
        builder.Services.AddCheckpointCache(options => (options.Name, options.MaxEntries) = ($"safCkpt=cache-{Environment.ProcessId}", 16));
        if (builder.Configuration["Job"] is not null)
            builder.Services.AddLeaderJob<Leaders.ReportingJob>("job");
        var application = builder.Build();
        if (builder.Configuration["Job"] is not null)
        {
            RunUntilShutdown(application);
            return;
        }

        application.Start();

        // Apart from the application, whose start would load the key ring: the first call of the repository has to open its checkpoint.
        var keys = new ServiceCollection().AddLogging().AddSingleton(application.Services.GetRequiredService<ICheckpointClient>())
            .AddSingleton(application.Services.GetRequiredService<IDistributedCache>());
        keys.AddDataProtection().PersistKeysToCheckpoint();
        var program = new ChildProgram(keys.BuildServiceProvider(), settings);
        program._client.ConnectionChanged += (_, changed) => Console.WriteLine($"connection {changed.Status}: {changed.Reason}");
        while (Console.ReadLine() is { } line)
            Console.WriteLine($"{line} = {program.Run(line.Split(' ')[1])}");
    }

    private static void RunUntilShutdown(IHost application)
    {
        application.Start();
        Console.WriteLine("application started");
        application.WaitForShutdown();
    }

    /// <summary>Blocks every thread that the pool may have, for good.</summary>
    private static string Starve()
    {
        ThreadPool.GetMinThreads(out var count, out var ports);
        count = Math.Max(count, Environment.ProcessorCount);
        Assert.True(ThreadPool.SetMaxThreads(count, Math.Max(count, ports)));
        var (blocked, never) = (new CountdownEvent(count), new ManualResetEventSlim());
        for (var thread = 0; thread < count; thread++)
        {
            _ = Task.Run(() =>
            {
                blocked.Signal();
                never.Wait();
            });
        }

        blocked.Wait();
        return "starved";
    }

    /// <summary>An address without a port is answered at once, so that the answer races with the question.</summary>
    private static string Probe()
    {
        const int Count = 50_000;
        using var left = new CountdownEvent(Count);
        for (var number = 0; number < Count; number++)
            KernelProbe.Ask(new("nowhere", 1), Timeout.InfiniteTimeSpan, TimeProvider.System, _ => left.Signal());
        left.Wait(TimeSpan.FromSeconds(10));
        return $"{left.CurrentCount} unanswered";
    }

    private string Run(string command) => command switch
    {
        "lead" => Lead(),
        "host" => _client.HostName,
        "snapshots" => (_snapshots = AkkaApplications.SnapshotLoad.StartAsync(_client).GetAwaiter().GetResult()).System.Name,
        "recover" => AkkaApplications.SnapshotLoad.RecoverAsync(_snapshots!.System).GetAwaiter().GetResult(),
        "acquire" => AcquireAsync().GetAwaiter().GetResult(),
        "release" => ReleaseAsync().GetAwaiter().GetResult(),
        "changed-settings" => string.Join("; ", ProcessSettings.Read().Except(firstSettings)),
        "starve" => Starve(),
        "probe" => Probe(),
        "cache" => UseCache(),
        "read" => Read(),
        "text" => System.Text.Encoding.UTF8.GetString(Opened().ReadAsync(Section).AsTask().GetAwaiter().GetResult().Span),
        _ => throw new ArgumentException($"unknown command {command}", nameof(command)),
    };

    private async Task<string> AcquireAsync()
    {
        var node = await AkkaApplications.AkkaNode.StartAsync(_client, "akka.coordination.lease.checkpoint.heartbeat-timeout = 10s");
        var provider = Akka.Coordination.LeaseProvider.Get(node.System);
        string[] names = ["own", "shop-singleton-one", "shop-akka-sbr", "shop-shard-carts-1"];
        _leases = [.. names.Select(name => provider.GetLease(name, new CheckpointLeaseOption().ConfigPath, "child"))];
        return string.Join(' ', await Task.WhenAll(_leases.Select(lease => lease.Acquire())));
    }

    /// <summary>Akka's shard too blocks on a method that awaits the release.</summary>
    private async Task<string> ReleaseAsync() => string.Join(' ', await Task.WhenAll(_leases.Select(lease => lease.Release())));

    private string Lead()
    {
        var leads = new TaskCompletionSource();
        _ = _client.RunAsActiveAsync($"job-{Environment.ProcessId}", async (_, lost) =>
        {
            using var told = lost.Register(() => Console.WriteLine("leadership lost"));
            leads.TrySetResult();
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, CancellationToken.None);
        });
        leads.Task.Wait();
        return "leader";
    }

    /// <summary>Every synchronous call, and enough entries for an eviction.</summary>
    /// <returns>The host that has served them.</returns>
    private string UseCache()
    {
        var cache = (IBufferDistributedCache)services.GetRequiredService<IDistributedCache>();
        var sliding = new DistributedCacheEntryOptions { SlidingExpiration = TimeSpan.FromMinutes(20) };
        for (byte number = 0; number < 20; number++)
        {
            cache.Set($"{number}", [number], sliding);
            Assert.Equal([number], cache.Get($"{number}")!);
        }

        cache.Set("large", new ReadOnlySequence<byte>(new byte[1_000_000]), sliding);
        var large = new ArrayBufferWriter<byte>();
        Assert.True(cache.TryGet("large", large));
        Assert.Equal(1_000_000, large.WrittenCount);
        cache.Refresh("large");
        cache.Remove("large");
        Assert.Null(cache.Get("large"));

        var repository = services.GetRequiredService<IOptions<KeyManagementOptions>>().Value.XmlRepository!;
        var key = $"key-{Guid.NewGuid():N}";
        repository.StoreElement(new XElement(key), key);
        Assert.Contains(repository.GetAllElements(), element => element.Name == key);
        return _client.HostName;
    }

    private string Read() => Opened().ReadAsync(Section).AsTask().IsCompletedSuccessfully ? "from shared memory" : "asks the host";

    private ICheckpoint Opened() => _checkpoint ??= _client.OpenAsync(Name).AsTask().GetAwaiter().GetResult();
}
