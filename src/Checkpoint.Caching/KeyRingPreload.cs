using Microsoft.AspNetCore.DataProtection.KeyManagement.Internal;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Caching;

/// <summary>
/// Data protection loads its key ring in a hosted service that blocks the application's start, which would then wait for a host. This runs
/// that service in the background.
/// </summary>
internal sealed class KeyRingPreload(IHostedService preload) : BackgroundService
{
    /// <summary>Each later <c>AddDataProtection</c> would register the service again, so an instance without a key ring takes its place.</summary>
    public static void MoveToBackground(IServiceCollection services)
    {
        var blocking = services.FirstOrDefault(service =>
            service.ServiceType == typeof(IHostedService) && service.ImplementationType?.Assembly == typeof(IKeyRingProvider).Assembly);
        if (blocking?.ImplementationType?.GetConstructor([typeof(IKeyRingProvider)]) is not { } constructor)
            return;
        services.Remove(blocking);
        services.AddSingleton((IHostedService)constructor.Invoke([new NoKeyRing()]));
        services.AddHostedService(provider =>
            new KeyRingPreload((IHostedService)ActivatorUtilities.CreateInstance(provider, blocking.ImplementationType)));
    }

    /// <summary>The load logs its own failure. It cannot be cancelled, so a stop does not wait for it.</summary>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        Task loading = Task.Factory.StartNew(
            () => preload.StartAsync(stoppingToken), stoppingToken, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        await loading.WaitAsync(stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private sealed class NoKeyRing : IKeyRingProvider
    {
        public IKeyRing GetCurrentKeyRing() => throw new InvalidOperationException("the key ring is loaded in the background");
    }
}
