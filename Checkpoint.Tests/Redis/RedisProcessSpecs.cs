using Checkpoint.Tests.Cluster;
using Checkpoint.Tests.Processes;

namespace Checkpoint.Tests.Redis;

/// <summary>What needs the host's process, its links or its real primary.</summary>
[Trait("Category", "Long")]
public sealed class RedisProcessSpecs
{
    private const string Jemalloc = "libjemalloc.so.2";

    [NeedsFact(NeedsFactAttribute.Jemalloc, DisplayName = "Scripts run in a host that has another malloc preloaded")]
    public async Task Preloaded_malloc()
    {
        await using var cluster = new RedisCluster(1);
        cluster.Hosts.Variables["LD_PRELOAD"] = Jemalloc;
        var host = await cluster.StartAsync(0);
        Assert.Contains(Jemalloc, await File.ReadAllTextAsync($"/proc/{host.Pid}/maps"));
        using var client = await cluster.ConnectAsync();

        Assert.Equal(":1; :2000000", await client.SayAsync("EVAL return(1) 0; EVAL return#('x'):rep(2e6) 0"));
    }

    [Fact(DisplayName = "A key that is extended just before its end is never absent at a host whose messages are late")]
    public async Task Slow_link()
    {
        await using var cluster = new RedisCluster(2);
        cluster.Hosts.Settings.Add("checkpoint.faults.enabled=on");
        await cluster.StartAsync(0);
        await cluster.StartAsync(1);
        using var owner = await cluster.ConnectAsync(0);
        using var reader = await cluster.ConnectAsync(1);
        await owner.SayAsync("SET k v"); // The creator's host is the primary.
        await owner.SayAsync("PEXPIRE k 3000");
        await reader.SayAsync("GET k");
        await new Administrator(cluster.Hosts.SocketPath(1)).InjectAsync("stall", "4000");

        // The extension reaches the reader a second after the key's old end.
        var extension = owner.SayAsync("PEXPIRE k 600000");
        HashSet<string> seen = [];
        while (!extension.IsCompleted)
            seen.Add(await reader.SayAsync("GET k"));

        // On a busy machine the extension can come too late, and then the key must stay absent.
        if (await extension == ":1")
            Assert.DoesNotContain("$(nil)", seen);
        Assert.Equal(await extension == ":1" ? "$v" : "$(nil)", await reader.SayAsync("GET k"));
    }

    [Fact(DisplayName = "A host that resumes after a hang drops the commands of a client that has given up meanwhile")]
    public async Task Hang()
    {
        await using var cluster = new RedisCluster(1);
        var host = await cluster.StartAsync(0);
        using (var impatient = await cluster.ConnectAsync())
        {
            host.Pause();
            await Eventually.TrueAsync("the pause", () => Task.FromResult(Directory.GetDirectories($"/proc/{host.Pid}/task").All(IsStopped)));
            await impatient.SendAsync("INCR n\r\n");
            await Task.Delay(TimeSpan.FromSeconds(1.5), TimeProvider.System); // This is the client's timeout.
        }

        host.Resume();

        using var client = await cluster.ConnectAsync();
        await Eventually.TrueAsync("the other's end", async () => (await client.SayAsync("INFO clients")).Contains("connected_clients:1\r"));
        Assert.Equal(":1", await client.SayAsync("INCR n"));

        static bool IsStopped(string thread) => File.ReadAllText($"{thread}/status").Contains("State:\tT");
    }
}
