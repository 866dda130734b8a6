using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Checkpoint.Client;

/// <summary>Registers <see cref="CheckpointClient"/> with an application's host.</summary>
public static class CheckpointClientHosting
{
    /// <summary>The configuration section that options are read from.</summary>
    public const string SectionName = "Checkpoint";

    private const string ConnectionStringKey = "ConnectionStrings:checkpoint";

    /// <summary>
    /// One client for the application, as a singleton: <see cref="ICheckpointClient"/>, and <see cref="CheckpointClient"/> itself. Options come from the
    /// section <c>Checkpoint</c>, then from <c>ConnectionStrings:checkpoint</c>, and then from <paramref name="configure"/>; wrong ones stop the application's start, with all faults in one message. The
    /// client begins to join as the application starts, without holding it up, and logs how its connection changes.
    /// It outlives all hosted services and the singletons that were given it, and ends when the application is disposed of.
    /// </summary>
    [OverloadResolutionPriority(1)] // A literal null fits both overloads.
    public static IHostApplicationBuilder AddCheckpointClient(
        this IHostApplicationBuilder builder, Func<CheckpointClientOptions, CheckpointClientOptions>? configure = null) =>
        AddCheckpointClient(builder, (_, options) => configure?.Invoke(options) ?? options);

    /// <summary>As the other, for options that need something of the application's services.</summary>
    public static IHostApplicationBuilder AddCheckpointClient(
        this IHostApplicationBuilder builder, Func<IServiceProvider, CheckpointClientOptions, CheckpointClientOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        AddOptions(builder, new ClientRegistration(Options.DefaultName, builder.Configuration.GetSection(SectionName), builder.Configuration.GetSection(ConnectionStringKey), configure));
        builder.Services.AddSingleton(services => Create(services, Options.DefaultName));
        builder.Services.AddSingleton(services => services.GetRequiredService<ClientOwner>().Client);
        builder.Services.AddSingleton<ICheckpointClient>(services => services.GetRequiredService<CheckpointClient>());
        builder.Services.AddSingleton<IHostedService>(services =>
            new CheckpointClientService(services.GetRequiredService<ICheckpointClient>, LogOf(services, Options.DefaultName)));
        return builder;
    }

    /// <summary>As <c>AddCheckpointClient</c>, for one of several clusters: a keyed singleton, with its options in the section <c>Checkpoint:KEY</c> and in <c>ConnectionStrings:checkpoint-KEY</c>.</summary>
    public static IHostApplicationBuilder AddKeyedCheckpointClient(
        this IHostApplicationBuilder builder, string key, Func<CheckpointClientOptions, CheckpointClientOptions>? configure = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(key);
        AddOptions(builder, new ClientRegistration(
            key, builder.Configuration.GetSection($"{SectionName}:{key}"), builder.Configuration.GetSection($"{ConnectionStringKey}-{key}"), (_, options) => configure?.Invoke(options) ?? options));
        builder.Services.AddKeyedSingleton(key, (services, _) => Create(services, key));
        builder.Services.AddKeyedSingleton(key, (services, _) => services.GetRequiredKeyedService<ClientOwner>(key).Client);
        builder.Services.AddKeyedSingleton<ICheckpointClient>(key, (services, _) => services.GetRequiredKeyedService<CheckpointClient>(key));
        builder.Services.AddSingleton<IHostedService>(services =>
            new CheckpointClientService(() => services.GetRequiredKeyedService<ICheckpointClient>(key), LogOf(services, key)));
        return builder;
    }

    /// <summary>
    /// A checkpoint of the application's own, as a singleton: take an <see cref="ICheckpoint"/> by injection and call it. Its first call opens it, and creates it where it is
    /// new; <see cref="ICheckpoint.Incarnation"/> and <see cref="ICheckpoint.Attributes"/> are known from then on. It is closed when the
    /// application is disposed of. After an unlink it follows the name, and each of its subscriptions has a handle of its own.
    /// </summary>
    /// <param name="attributes">
    /// As of <see cref="CheckpointOwner.OpenAsOwnerAsync"/>. An existing checkpoint is opened, and raised to them, as the application starts.
    /// With null, an existing checkpoint keeps its limits, and a new one gets the defaults.
    /// </param>
    public static IServiceCollection AddCheckpoint(this IServiceCollection services, CheckpointName name, CheckpointAttributes? attributes = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        services.AddSingleton<IHostedService>(provider => StartOf(provider, name, key: null));
        return services.AddSingleton<ICheckpoint>(provider => new OwnCheckpoint(provider.GetRequiredService<ICheckpointClient>(), name, attributes));
    }

    /// <summary>As <see cref="AddCheckpoint"/>, for one of several: a keyed singleton (<c>[FromKeyedServices("baskets")] ICheckpoint baskets</c>).</summary>
    public static IServiceCollection AddKeyedCheckpoint(this IServiceCollection services, string key, CheckpointName name, CheckpointAttributes? attributes = null)
    {
        ArgumentNullException.ThrowIfNull(name);
        services.AddSingleton<IHostedService>(provider => StartOf(provider, name, key));
        return services.AddKeyedSingleton<ICheckpoint>(key, (provider, _) => new OwnCheckpoint(provider.GetRequiredService<ICheckpointClient>(), name, attributes));
    }

    /// <summary>
    /// The health of the registered <see cref="ICheckpointClient"/>: healthy while a host serves it, degraded when none has for
    /// 5 s, which is longer than a failover, and unhealthy when it is closed. A second check, of the same name with <c>-hosts</c> behind
    /// it,
    /// is degraded while hosts are missing from the cluster, and names them. The application works without them.
    /// </summary>
    /// <param name="key">That of a keyed client.</param>
    /// <param name="name">Of the check; by default <c>checkpoint</c>, with the key behind it.</param>
    /// <param name="tags">By which an application chooses among its checks. The second has none: a missing host is no reason to send requests elsewhere.</param>
    public static IHealthChecksBuilder AddCheckpointClient(
        this IHealthChecksBuilder builder, string? key = null, string? name = null, IEnumerable<string>? tags = null)
    {
        name ??= key is null ? "checkpoint" : $"checkpoint-{key}";

        // The check remembers when the client was last served.
        builder.Services.AddKeyedSingleton(name, (services, _) => CheckpointHealthCheck.Of(ClientOf(services)));
        return builder
            .Add(new HealthCheckRegistration(
                name, services => services.GetRequiredKeyedService<IHealthCheck>(name), failureStatus: null, tags))
            .Add(new HealthCheckRegistration($"{name}-hosts", services => new MissingHostsCheck(ClientOf(services)), failureStatus: null, tags: null));

        ICheckpointClient ClientOf(IServiceProvider services) =>
            key is null ? services.GetRequiredService<ICheckpointClient>() : services.GetRequiredKeyedService<ICheckpointClient>(key);
    }

    private static OwnerStart StartOf(IServiceProvider services, CheckpointName name, string? key) => new(
        services.GetService<ICheckpointClient>(),
        name,
        cancel => Task.WhenAll(services.GetKeyedServices<ICheckpoint>(key).OfType<OwnCheckpoint>()
            .Where(own => own.Name.Equals(name))
            .Select(own => own.Open().WaitAsync(cancel))));

    private static void AddOptions(IHostApplicationBuilder builder, ClientRegistration registration)
    {
        builder.Services.AddSingleton(registration);
        builder.Services.TryAddSingleton<IOptionsFactory<CheckpointClientOptions>, CheckpointClientOptionsFactory>();
        builder.Services.AddOptions<CheckpointClientOptions>(registration.Name).ValidateOnStart();
    }

    private static ClientOwner Create(IServiceProvider services, string name)
    {
        var log = LogOf(services, name);
        var options = services.GetRequiredService<IOptionsMonitor<CheckpointClientOptions>>().Get(name);
        options = options with { OnWarning = options.OnWarning ?? log.OnWarning };
        var client = CheckpointClient.Create(options, log.OnConnectionChanged, log.OnTurnLost);
        client.Calls.Gate = services.GetService<Connection.StartGate>();
        client.Raised = log.OnRaised;
        client.Stopping = services.GetService<IHostApplicationLifetime>()?.ApplicationStopping ?? CancellationToken.None;
        return new ClientOwner(client, services);
    }

    private static ConnectionLog LogOf(IServiceProvider services, string name) =>
        new(services.GetRequiredService<ILogger<CheckpointClient>>(), name.Length == 0 ? "checkpoint client" : $"checkpoint client {name}");
}
