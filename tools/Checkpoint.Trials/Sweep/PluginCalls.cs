using Akka.Actor;
using Akka.Coordination;
using Akka.Hosting;
using Akka.Persistence;
using Checkpoint.Caching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using static Checkpoint.Trials.Sweep.SweepCall;

namespace Checkpoint.Trials.Sweep;

/// <summary>An application with our cache, our snapshot store and our lease. It has an entry and a snapshot for each section.</summary>
internal sealed class PluginCalls(IHost application, SweepSetting setting) : IAsyncDisposable
{
    private static readonly DistributedCacheEntryOptions Sliding = new() { SlidingExpiration = TimeSpan.FromMinutes(20) };

    private readonly IDistributedCache _cache = application.Services.GetRequiredService<IDistributedCache>();
    private readonly ActorSystem _system = application.Services.GetRequiredService<ActorSystem>();
    private long _sequence;

    public SweepCall[] Calls =>
    [
        Of("cache: set", RedisStep.Set, number => SetAsync(setting.Choose(number))),
        Of("cache: get", RedisStep.Get, GetAsync),
        Of("cache: refresh", RedisStep.Expire, number => new(_cache.RefreshAsync($"{setting.Choose(number)}"))),
        Of("cache: set, remove", RedisStep.CreateAndDelete, SetAndRemoveAsync),
        Of("snapshot: save, delete", RedisStep.CreateAndDelete, number => ReplaceAsync(setting.Choose(number))),
        Of("snapshot: load", RedisStep.Get, LoadAsync),
        Of("lease: acquire, release", RedisStep.CreateAndDelete, AcquireAndReleaseAsync),
    ];

    public static async Task<PluginCalls> StartAsync(ICheckpointClient client, SweepSetting setting, CancellationToken cancel)
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(client);
        builder.Services.AddCheckpointCache(cache => (cache.Name, cache.Retention) = ($"{setting.Prefix}-cache", TimeSpan.Zero));
        builder.Services.AddAkka(
            "sweep",
            akka => akka.WithCheckpointSnapshotStore().WithCheckpointLease().AddHocon("akka.loglevel = ERROR", HoconAddMode.Prepend));
        var application = builder.Build();
        await application.StartAsync(cancel);
        return new(application, setting);
    }

    public async ValueTask FillAsync(int number, CancellationToken cancel)
    {
        await SetAsync(number);
        await ReplaceAsync(number);
    }

    public async ValueTask DisposeAsync()
    {
        await application.StopAsync();
        application.Dispose();
    }

    private ValueTask SetAsync(int key) => new(_cache.SetAsync($"{key}", setting.Value, Sliding));

    private async ValueTask GetAsync(int number) =>
        _ = await _cache.GetAsync($"{setting.Choose(number)}") ?? throw new TrialException("an entry of the cache is lost");

    private async ValueTask SetAndRemoveAsync(int number)
    {
        await _cache.SetAsync("new", setting.Value, Sliding);
        await _cache.RemoveAsync("new");
    }

    private async ValueTask ReplaceAsync(int actor)
    {
        var sequence = Interlocked.Increment(ref _sequence);
        await AskAsync<SaveSnapshotSuccess>(new SaveSnapshot(new(IdOf(actor), sequence, default), setting.Value));
        await AskAsync<DeleteSnapshotsSuccess>(new DeleteSnapshots(IdOf(actor), new(sequence - 1)));
    }

    private async ValueTask LoadAsync(int number)
    {
        var request = new LoadSnapshot(IdOf(setting.Choose(number)), SnapshotSelectionCriteria.Latest, long.MaxValue);
        _ = (await AskAsync<LoadSnapshotResult>(request)).Snapshot ?? throw new TrialException("a snapshot is lost");
    }

    private async ValueTask AcquireAndReleaseAsync(int number)
    {
        var lease = LeaseProvider.Get(_system).GetLease("sweep", new CheckpointLeaseOption().ConfigPath, "owner");
        if (!await lease.Acquire() || !await lease.Release())
            throw new TrialException("a free lease was refused");
    }

    private string IdOf(int actor) => $"{setting.Prefix}-{actor}";

    private async Task<T> AskAsync<T>(object request)
        where T : class
    {
        var answer = await Persistence.Instance.Apply(_system).SnapshotStoreFor(null).Ask(request, TimeSpan.FromMinutes(1));
        return answer as T ?? throw new TrialException($"the snapshot store has answered {answer}");
    }
}
