using Checkpoint.Caching;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Checkpoint.Tests.Caching;

public sealed class CacheHostingTests
{
    [Fact(DisplayName = "Wrong options of a cache are told at the application's start, all in one message")]
    public async Task Wrong_options()
    {
        var builder = Microsoft.Extensions.Hosting.Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddCheckpointCache(options =>
            (options.Name, options.MaxEntries, options.MaxBytes, options.MaxEntrySize, options.Retention) = ("", 1, 2, 3, TimeSpan.FromSeconds(-1)));
        using var application = builder.Build();

        var fault = await Assert.ThrowsAsync<OptionsValidationException>(() => application.StartAsync());
        Assert.Equal(
            [
                "checkpoint cache: Name = '', must have 1 to 2048 bytes",
                "checkpoint cache: MaxEntries = 1, must be at least 16",
                "checkpoint cache: MaxBytes = 2, must be at least 1048576",
                "checkpoint cache: MaxEntrySize = 3, must be 1024 to 67108864",
                "checkpoint cache: Retention = -00:00:01, must be 0 or above",
            ],
            fault.Failures);
    }

    [Fact(DisplayName = "A cache without a client says which line is missing")]
    public void No_client()
    {
        using var services = new ServiceCollection().AddLogging().AddCheckpointCache().BuildServiceProvider();
        var fault = Assert.Throws<InvalidOperationException>(services.GetRequiredService<IDistributedCache>);
        Assert.Equal("there is no ICheckpointClient: call builder.AddCheckpointClient() too", fault.Message);
    }
}
