using Checkpoint.Cli.Serving;
using Checkpoint.Protocol;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Inputs;

namespace Checkpoint.Tests.Redis;

/// <summary>Frameworks keep their caches apart from their locks by the number of the database.</summary>
public sealed class RedisDatabaseTests : IDisposable
{
    private readonly FakeRedisCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory(DisplayName = "After a refused SELECT, FLUSHDB is refused and logged until a SELECT succeeds")]
    [InlineData("SELECT 2")]
    [InlineData("SELECT x")]
    [InlineData("MULTI; SELECT 1; DISCARD")]
    [InlineData($"SELECT 2; AUTH {RedisCluster.Password}")]
    public async Task Refused_select(string commands)
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync($"SET lock mine; {commands}");

        Assert.Equal(
            "-ERR FLUSHDB would empty database 0, because the last SELECT was refused; $mine", await client.SayAsync("FLUSHDB; GET lock"));

        Assert.Contains("followed a refused SELECT", await _cluster.Hosts[0].WarningWithAsync("FLUSHDB of the Redis user default is refused"));
        Assert.Equal("+OK; +OK; $(nil)", await client.SayAsync("SELECT 0; FLUSHDB; GET lock"));
    }

    [Fact(DisplayName = "users set --databases adds separate databases behind those that a user has")]
    public async Task Databases()
    {
        var run = await CliRun.OfAsync("users", "set", _cluster.Users, "default", "--databases", "16");

        Assert.StartsWith("default  0=write:zero  1=write:one  2=write:zero.2  3=", run.Out);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(1));
        using var client = await _cluster.ConnectAsync();
        Assert.Equal(
            "+OK; +OK; +OK; +OK; $mine; -ERR DB index is out of range",
            await client.SayAsync("SET lock mine; SELECT 15; FLUSHDB; SELECT 0; GET lock; SELECT 16"));
    }

    [Theory(DisplayName = "users set --databases drops no right, and gives no two numbers to one checkpoint")]
    [InlineData("default --databases 1", "must be 2 to 64")]
    [InlineData("default --databases 65", "must be 2 to 64")]
    [InlineData("new --databases 16", "needs the right to database 0")]
    [InlineData("new write:a read:a.2 --databases 3", "would make a.2 two databases")]
    public async Task Refused_databases(string arguments, string error)
    {
        var before = await File.ReadAllTextAsync(_cluster.Users);

        var run = await CliRun.OfAsync(["users", "set", _cluster.Users, .. arguments.Split(' ')]);

        Assert.Contains(error, run.Error);
        Assert.Equal((2, before), (run.ExitCode, await File.ReadAllTextAsync(_cluster.Users)));
    }

    [Fact(DisplayName = "serve --redis has 16 databases, also in a directory that had one, and keeps its password")]
    public async Task Served()
    {
        using var directory = new Scratch();
        var users = directory.PathOf(ServedRedis.UsersName);
        var login = ServedRedis.LoginOf(directory.Folder);
        Assert.Equal(16, UsersFile.Read(users).Users.Single().Grants.Count);
        await CliRun.OfAsync("users", "set", users, "default", "write:redis");

        Assert.Equal(login, ServedRedis.LoginOf(directory.Folder));

        var grants = UsersFile.Read(users).Users.Single().Grants;
        Assert.Equal((16, "redis", "redis.15"), (grants.Count, grants[0].Name, grants[15].Name));
    }
}
