using Checkpoint.Caching;
using Checkpoint.Client;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cluster;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Checkpoint.Tests.Caching;

/// <summary>What a web server has of a cache, as <c>AddCheckpointCache</c> registers it. Its clock can be set ahead.</summary>
internal sealed class CacheServer : IAsyncDisposable
{
    private readonly ServiceProvider _services;

    public CacheServer(ICheckpointClient client, CheckpointName name, Action<CheckpointCacheOptions>? configure = null, Action<IServiceCollection>? more = null)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton(client).AddSingleton<TimeProvider>(Clock)
            .AddCheckpointCache(options =>
            {
                options.Name = name.ToString();
                configure?.Invoke(options);
            });
        more?.Invoke(services);
        _services = services.BuildServiceProvider();
    }

    public ClockAhead Clock { get; } = new();

    public IBufferDistributedCache Cache => (IBufferDistributedCache)_services.GetRequiredService<IDistributedCache>();

    public T Service<T>()
        where T : notnull => _services.GetRequiredService<T>();

    public ValueTask DisposeAsync() => _services.DisposeAsync();

    /// <summary>The sections that the service has, and when it will delete them.</summary>
    public static async Task<IReadOnlyDictionary<string, DateTimeOffset>> SectionsAsync(Application application, CheckpointName name)
    {
        await using var checkpoint = await application.Client.OpenAsync(name);
        Dictionary<string, DateTimeOffset> sections = [];
        await foreach (var section in checkpoint.SectionsAsync())
            sections.Add(section.Id.ToString(), section.Expiration ?? DateTimeOffset.MaxValue);
        return sections;
    }

    /// <summary>Time goes on as ever; only the date is another.</summary>
    internal sealed class ClockAhead : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Ahead.TotalSeconds * TimestampFrequency);
    }
}
