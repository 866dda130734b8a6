using System.Net;
using StackExchange.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Does with StackExchange.Redis what the programs <c>Libraries/failover.*</c> do with their libraries.</summary>
internal static class StackExchangeWriter
{
    public static async Task RunAsync(string configuration)
    {
        using var connection = await ConnectToFirstHostAsync(configuration);
        var database = connection.GetDatabase();

        // It sends no commands, so only its own pings can show it that the host hangs.
        using var subscriber = await ConnectToFirstHostAsync(configuration);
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

    /// <summary>
    /// The test harms the first host. On a busy machine its handshake can outlast the manual's timeout, and the library then takes another.
    /// </summary>
    private static async Task<ConnectionMultiplexer> ConnectToFirstHostAsync(string configuration)
    {
        var first = ConfigurationOptions.Parse(configuration).EndPoints[0];
        while (true)
        {
            var connection = await ConnectionMultiplexer.ConnectAsync(configuration);
            try
            {
                var used = await connection.GetDatabase().IdentifyEndpointAsync("stackexchange", CommandFlags.DemandMaster);
                if (first.Equals(used))
                    return connection;
                Console.WriteLine($"error connected to {used}");
            }
            catch (Exception error) when (error is RedisException or RedisTimeoutException)
            {
                Console.WriteLine($"error {error.Message}");
            }

            await connection.DisposeAsync();
        }
    }
}
