using Checkpoint.Cli;
using Checkpoint.Tests.Cli;
using Checkpoint.Tests.Processes;
using Checkpoint.Tests.Redis;

namespace Checkpoint.Tests.Operations;

[Trait("Category", "Long")]
public sealed class DangerSpecs
{
    [Fact(DisplayName = "A lock lasts its time at a host whose clock is behind, and no rolling restart may begin")]
    public async Task Clock()
    {
        await using var cluster = new RedisCluster(2);
        await cluster.StartAsync(0);
        using var atPrimary = await cluster.ConnectAsync(0);
        await atPrimary.SayAsync("SET first 1");
        await cluster.StartAsync(1, "checkpoint.faults.enabled=on", "checkpoint.faults.clock-offset=-60s");
        using var behind = await cluster.ConnectAsync(1);

        Assert.Equal("+OK", await behind.SayAsync("SET lock one NX EX 45"));

        Assert.True((await behind.CallAsync("SET", "lock", "two", "NX", "EX", "45")).IsNil);
        Assert.InRange((await atPrimary.CallAsync("TTL", "lock")).Number, 1, 46);
        Assert.InRange((await behind.CallAsync("TTL", "lock")).Number, 1, 46);
        var status = await CliRun.OfAsync("status", "--expect", "1", "--socket", cluster.Hosts.SocketPath(0));
        Assert.Equal(ExitCode.HostsMissing, status.ExitCode);
        Assert.Contains("clocks-differ", status.Error);
        await cluster.RunAsync("status", "--expect", "1", "--ignore", "clocks-differ");
    }

    [Fact(DisplayName = "Hosts with different Redis users are a finding of doctor, and no rolling restart may begin")]
    public async Task Users()
    {
        await using var cluster = new RedisCluster(2);
        var first = await cluster.StartAsync(0);
        var otherUsers = $"{cluster.Users}-2";
        await RedisUsers.SetAsync(otherUsers, "default", "another-password", ["write:zero"]);
        await cluster.StartAsync(1, $"checkpoint.redis.users-file={otherUsers}");
        await first.LineAsync("the warning", line => line.Contains("differ from those of", StringComparison.Ordinal));

        var doctor = await CliRun.OfAsync("doctor", "--socket", cluster.Hosts.SocketPath(0));
        var status = await CliRun.OfAsync("status", "--expect", "2", "--socket", cluster.Hosts.SocketPath(0));

        Assert.Contains("differ from those of", doctor.Out);
        Assert.Equal(ExitCode.HostsMissing, status.ExitCode);
        Assert.Contains("users-differ", status.Error);
    }

    [Fact(DisplayName = "A certificate in the last third of its life is a finding of doctor, and keeps no host from being stopped")]
    public async Task Certificate()
    {
        await using var cluster = new RedisCluster(1);
        using var authority = new TestAuthority(cluster.Hosts.Directory, "old", age: TimeSpan.FromHours(9));
        var host = await cluster.StartAsync(0, $"checkpoint.redis.certificate={authority.Issue("redis")}");
        await host.LineAsync("the warning", line => line.Contains("or its authority expires at", StringComparison.Ordinal));

        var doctor = await CliRun.OfAsync("doctor", "--socket", cluster.Hosts.SocketPath(0));

        Assert.Contains("or its authority expires at", doctor.Out);
        await cluster.RunAsync("status", "--expect", "1");
    }
}
