using Checkpoint.Client.Compatibility;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Checkpoint.Client;

public static partial class CheckpointClientHosting
{
    /// <summary>The former name of <see cref="AddKeyedCheckpointClient"/>.</summary>
    [Obsolete("Use AddKeyedCheckpointClient.", DiagnosticId = Obsoletions.Id)]
    public static IHostApplicationBuilder AddCheckpointClient(
        this IHostApplicationBuilder builder, string key, Func<CheckpointClientOptions, CheckpointClientOptions>? configure = null) =>
        builder.AddKeyedCheckpointClient(key, configure);

#pragma warning disable CKPT0001 // An old program that asks for a CheckpointClient by injection asks for this type.
    private static void AddLegacyClient(IServiceCollection services, string? key) =>
        services.AddKeyedSingleton<LegacyCheckpointClient>(key, (provider, _) => provider.GetRequiredKeyedService<CheckpointClient>(key));
#pragma warning restore CKPT0001
}
