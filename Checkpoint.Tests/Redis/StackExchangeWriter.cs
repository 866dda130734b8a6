using System.Net;
using StackExchange.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Does with StackExchange.Redis what the programs <c>Libraries/failover.*</c> do with their libraries.</summary>
internal static class StackExchangeWriter
{
    public static async Task RunAsync(string configuration)
    {
        using var connection = await ConnectionMultiplexer.ConnectAsync(configuration);
        var database = connection.GetDatabase();

        // It sends no commands, so only its own pings can show it that the host hangs.
        using var subscriber = await ConnectionMultiplexer.ConnectAsync(configuration);
        var channel = RedisChannel.Literal("stackexchange");

        // On a busy machine the first reply can take longer than the manual's timeout. The library subscribes when it has connected.
        subscriber.GetSubscriber().Subscribe(channel, (_, began) => Console.WriteLine($"heard {began}"), CommandFlags.FireAndForget);
        while (true)
        {
            var began = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
            try
            {
                await database.StringIncrementAsync("stackexchange");
                Console.WriteLine($"wrote {began}");
                await database.PublishAsync(channel, began);
                if (await database.IdentifyEndpointAsync("stackexchange", CommandFlags.DemandMaster) is DnsEndPoint endpoint)
                    Console.WriteLine($"host {endpoint.Host}");
            }
            catch (Exception error) when (error is RedisException or RedisTimeoutException)
            {
                Console.WriteLine($"error {error.Message}");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }
    }
}
