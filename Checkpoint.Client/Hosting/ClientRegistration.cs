using Microsoft.Extensions.Configuration;

namespace Checkpoint.Client;

/// <summary>Where the options of one client come from.</summary>
/// <param name="Name">The client's key, or empty.</param>
internal sealed record ClientRegistration(
    string Name, IConfigurationSection Section, IConfigurationSection ConnectionString, Func<IServiceProvider, CheckpointClientOptions, CheckpointClientOptions> Configure);
