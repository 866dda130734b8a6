
namespace Checkpoint.Tests.Redis;

[Trait("Category", "Long")]
public sealed class RedisRestoreSpecs
{
    [Fact(DisplayName = "A flush is logged, and its database is restored alone, also under another name")]
    public async Task Flush()
    {
        await using var cluster = new RedisCluster(1);
        var host = await cluster.StartAsync(0);
        var file = Path.Combine(cluster.Hosts.Directory, "backup");
        using (var client = await cluster.ConnectAsync())
        {
            await client.PipelineAsync(["SET", "key", "lost"], ["SELECT", "1"], ["SET", "key", "older"]);
            await cluster.RunAsync("export", file);
            await client.PipelineAsync(["SET", "key", "newer"], ["SELECT", "0"], ["FLUSHDB"]);
        }

        await cluster.RunAsync("import", file, "zero", "--replace");
        await cluster.RunAsync("import", file, "one", "--as", "copy");

        Assert.Matches(@"default at 127\.0\.0\.1:\d+ .* zero", await host.LineAsync("the flush", line => line.Contains("FLUSHDB", StringComparison.Ordinal)));
        Assert.Equal("zero: 1 sections, 4 B\n", await cluster.RunAsync("import", file, "z*", "--list"));
        Assert.Equal("lost", await cluster.RunAsync("get", "zero", "key"));
        Assert.Equal("newer", await cluster.RunAsync("get", "one", "key"));
        Assert.Equal("older", await cluster.RunAsync("get", "copy", "key"));
    }
}
