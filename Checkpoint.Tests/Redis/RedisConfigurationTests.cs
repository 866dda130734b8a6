using Akka.Configuration;
using Checkpoint.Actors.Configuration;
using Checkpoint.Host.Configuration;
using Checkpoint.Tests.Tidy;

namespace Checkpoint.Tests.Redis;

public sealed class RedisConfigurationTests
{
    [Theory(DisplayName = "A Redis endpoint needs users, and a certificate unless it is on loopback")]
    [InlineData("endpoint = 6379", "users-file must be set")]
    [InlineData("endpoint = 6379, users-file = absent", "users-file cannot be used")]
    [InlineData("endpoint = \"0.0.0.0:6379\"", "certificate must be set: 0.0.0.0:6379 is not a loopback address")]
    [InlineData("endpoint = 6379, certificate = absent", "certificate cannot be used")]
    [InlineData("endpoint = 6379, certificate = absent, plain-tcp = on", "plain-tcp must be off with checkpoint.redis.certificate")]
    [InlineData("endpoint = \"0.0.0.0:6379\", key = absent, plain-tcp = on", "certificate must be set with checkpoint.redis.key")]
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

    [Theory(DisplayName = "With plain-tcp an endpoint needs no certificate, and the host warns unless it is on loopback")]
    [InlineData("0.0.0.0:6379", true)]
    [InlineData("127.0.0.1:6379", false)]
    public void Plain_tcp(string endpoint, bool warns)
    {
        var users = Path.GetTempFileName();
        try
        {
            string[] settings = [$"checkpoint.redis.endpoint={endpoint}", $"checkpoint.redis.users-file={users}", "checkpoint.redis.plain-tcp=on"];

            var host = HostConfiguration.Load(Repository.PathOf("hocon/node1.conf"), settings, process: null);

            Assert.Null(host.Options.Redis!.Tls);
            Assert.Equal(warns, host.Warnings.Any(warning => warning.StartsWith("checkpoint.redis.plain-tcp is on", StringComparison.Ordinal)));
        }
        finally
        {
            File.Delete(users);
        }
    }
}
