using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;

namespace Checkpoint.Tests.Redis;

public sealed class RedisConfigurationTests
{
    [Theory(DisplayName = "A Redis endpoint needs users, and a certificate unless it is on loopback")]
    [InlineData("endpoint = 6379", "users-file must be set")]
    [InlineData("endpoint = 6379, users-file = absent", "users-file cannot be used")]
    [InlineData("endpoint = \"0.0.0.0:6379\"", "certificate must be set: 0.0.0.0:6379 is not a loopback address")]
    [InlineData("endpoint = 6379, certificate = absent", "certificate cannot be used")]
    [InlineData("endpoint = redis", "endpoint = redis, must be off")]
    [InlineData("announce = \"two words\"", "announce = two words, must be a name")]
    [InlineData("announce = \"a.example:0\"", "announce = a.example:0, must be a name")]
    [InlineData("announce = \"rediss://a.example\"", "announce = rediss://a.example, must be a name")]
    public void Faults(string settings, string fault)
    {
        List<string> faults = [];
        var own = ConfigurationFactory.ParseString($"checkpoint {{ insecure-network = on, redis {{ {settings} }} }}");

        HostOptions.Read(new OptionsReader(own.WithFallback(CheckpointReference.Defaults()), faults));

        Assert.Contains(faults, found => found.StartsWith($"checkpoint.redis.{fault}", StringComparison.Ordinal));
    }
}
