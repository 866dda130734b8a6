using Checkpoint.Client;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Checkpoint.Caching;

/// <summary>Registers what several servers of an application share, on the client that <c>builder.AddCheckpointClient()</c> registers.</summary>
public static class CheckpointCacheHosting
{
    /// <summary>
    /// An <see cref="IDistributedCache"/>, which sessions use, and HybridCache as its second level. What it has answered is in the memory of every host: neither the
    /// death of a server nor that of a host loses it. A call whose host dies is made again at another one; where none serves, it throws <see cref="CheckpointException"/>
    /// after 5 to 15 seconds.
    /// <para>
    /// Entries expire by the clocks of the hosts and of the servers, which should agree to a second. A sliding expiration is moved when a tenth of its window has
    /// passed, and not at each read; so an entry ends a tenth later than asked for at most, and never earlier.
    /// </para>
    /// </summary>
    /// <param name="configure">Name and limits; wrong ones stop the application's start, with all faults in one message.</param>
    public static IServiceCollection AddCheckpointCache(this IServiceCollection services, Action<CheckpointCacheOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        services.AddOptions<CheckpointCacheOptions>().Configure(configure ?? (_ => { })).ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<CheckpointCacheOptions>, CheckpointCacheValidation>());
        services.TryAddSingleton(provider => ShareCache(provider, OptionsOf(provider)));
        services.AddSingleton<IHostedService>(provider => new OwnerStart(
            provider.GetService<ICheckpointClient>(),
            OptionsOf(provider).Name,
            cancel => provider.GetRequiredService<SharedCheckpoint>().Open().WaitAsync(cancel)));
        return services.AddSingleton<IDistributedCache>(provider => Create(provider, OptionsOf(provider)));
    }

    /// <summary>
    /// Keeps the keys of data protection in a checkpoint, so that each server reads the cookies of the others. Servers in different directories need the same
    /// <c>SetApplicationName</c> as well. As in any store of one's own the keys are not encrypted, unless <c>ProtectKeysWithCertificate</c> or its like says how.
    /// </summary>
    /// <param name="name">The checkpoint. It is kept for ever. When it is lost with the last host, the servers that still run store their keys again.</param>
    public static IDataProtectionBuilder PersistKeysToCheckpoint(this IDataProtectionBuilder builder, string name = "safCkpt=data-protection-keys")
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        builder.Services.AddSingleton(services => new CheckpointXmlRepository(Share(services, name, CheckpointXmlRepository.Attributes), LogOf(services)));
        builder.Services.AddOptions<KeyManagementOptions>().Configure<CheckpointXmlRepository>((options, repository) => options.XmlRepository = repository);
        KeyRingPreload.MoveToBackground(builder.Services);
        if (builder.Services.LastOrDefault(service => service.ServiceType == typeof(IKeyRingProvider))?.ImplementationType is { } cached)
        {
            builder.Services.AddSingleton<IKeyRingProvider>(services =>
            {
                var client = services.GetRequiredService<ICheckpointClient>();
                return new SharedKeyRing(
                    (IKeyRingProvider)ActivatorUtilities.CreateInstance(services, cached),
                    services.GetRequiredService<IKeyManager>(),
                    () => client.Status == ConnectionStatus.Connected);
            });
        }

        return builder;
    }

    private static CheckpointCacheOptions OptionsOf(IServiceProvider services) =>
        services.GetRequiredService<IOptions<CheckpointCacheOptions>>().Value;

    private static SharedCheckpoint ShareCache(IServiceProvider services, CheckpointCacheOptions options)
    {
        var attributes = new CheckpointAttributes
        {
            NamedRetention = options.NamedRetention,
            MaxSections = options.MaxEntries,
            MaxSectionSize = EntryHead.Bytes + options.MaxEntrySize,
            MaxSectionIdSize = CacheKey.SectionMaxBytes,
            CheckpointSize = options.SharesMemory ? CacheCensus.Mark : 0,
        };
        return Share(services, options.Name, attributes);
    }

    private static CheckpointCache Create(IServiceProvider services, CheckpointCacheOptions options)
    {
        var log = LogOf(services);
        var shared = services.GetRequiredService<SharedCheckpoint>();
        var client = services.GetRequiredService<ICheckpointClient>();
        var census = new CacheCensus(client, log);
        var uses = new AccessRecorder(shared, options, census, log);
        var room = new CacheRoom(shared, new CacheEviction(client, options, census, uses, log), ClockOf(services));
        return new(new CacheEntries(shared, room, uses, options.MaxEntrySize, ClockOf(services), log));
    }

    private static SharedCheckpoint Share(IServiceProvider services, string name, CheckpointAttributes attributes) => new(
        services.GetService<ICheckpointClient>() ?? throw new InvalidOperationException("there is no ICheckpointClient: call builder.AddCheckpointClient() too"),
        name,
        attributes,
        ClockOf(services),
        LogOf(services));

    private static TimeProvider ClockOf(IServiceProvider services) => services.GetService<TimeProvider>() ?? TimeProvider.System;

    private static CacheLog LogOf(IServiceProvider services) => new(services.GetRequiredService<ILoggerFactory>().CreateLogger("Checkpoint.Caching"));
}
