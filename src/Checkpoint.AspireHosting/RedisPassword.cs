using Aspire.Hosting.ApplicationModel;

namespace Checkpoint.AspireHosting;

/// <summary>The password of the Redis user <c>default</c>, which serve writes atomically at its first start.</summary>
internal sealed class RedisPassword(CheckpointResource cluster) : IValueProvider, IManifestExpressionProvider
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    public string ValueExpression => $"{{{cluster.Name}.redisPassword}}";

    public async ValueTask<string?> GetValueAsync(CancellationToken cancellationToken = default)
    {
        var file = Path.Combine(cluster.DataDirectory, "redis-password");

        // A project without WaitFor asks before serve has started.
        while (!File.Exists(file))
            await Task.Delay(PollInterval, TimeProvider.System, cancellationToken).ConfigureAwait(false);
        return await File.ReadAllTextAsync(file, cancellationToken).ConfigureAwait(false);
    }
}
