namespace Checkpoint.Tests.Redis;

[Trait("Category", "Long")]
public sealed class RedisLargeCommandSpecs
{
    private const int Keys = 50_000;

    [Fact(DisplayName = "No reader sees a part of a flush of very many keys, and subscribers and blocked clients outlast it")]
    [Trait("Category", "Release")]
    public async Task Large_flush()
    {
        await using var cluster = new RedisCluster(2);
        await cluster.StartAsync(0);
        await cluster.StartAsync(1);
        using var flusher = await cluster.ConnectAsync(0);
        using var reader = await cluster.ConnectAsync(1);
        using var subscriber = await cluster.ConnectAsync(1);
        using var consumer = await cluster.ConnectAsync(1);
        foreach (var numbers in Enumerable.Range(0, 300_000).Chunk(10_000))
            await flusher.CallAsync(["MSET", .. numbers.SelectMany(number => new[] { $"{number}", "1" })]);
        await subscriber.SayAsync("SUBSCRIBE news");
        await consumer.SayAsync("XGROUP CREATE jobs group 0 MKSTREAM");
        var waiting = consumer.SayAsync("XREADGROUP GROUP group me BLOCK 0 STREAMS jobs >");
        string[] sample = ["EXISTS", .. Enumerable.Range(0, 100).Select(number => $"{number}")];

        var flushing = flusher.SayAsync("FLUSHDB; DBSIZE; PUBLISH news done");
        while (!flushing.IsCompleted)
            Assert.Contains((await reader.CallAsync(sample)).Number, (long[])[0, 100]);

        Assert.Equal("+OK; :0; :1", await flushing);
        Assert.EndsWith("$done]", await subscriber.ReadAsync(1));
        Assert.StartsWith("-", await waiting);
    }

    [Fact(DisplayName = "A large tag is deleted at once, although its keys keep expiring and another host keeps adding to it")]
    [Trait("Runs", "Alone")] // The script has a limit in real time, which it can exceed if it shares its core.
    public async Task Busy_tag()
    {
        await using var cluster = new RedisCluster(2);
        await cluster.StartAsync(0);
        await cluster.StartAsync(1);
        using var writer = await cluster.ConnectAsync(0);
        using var client = await cluster.ConnectAsync(1);
        var keys = await RedisLargeCommandTests.FillAsync(writer, Keys);

        // One key expires every 20 ms for a minute, so no run of the script is without an expiry.
        await writer.PipelineAsync([.. keys.Take(3000).Select((key, number) => new[] { "PEXPIRE", key, $"{20 * (number + 1)}" })]);
        var invalidating = client.CallAsync("EVAL", RedisLargeCommandTests.Invalidate, "1", "tag", RedisLargeCommandTests.Prefix);
        var lasting = keys.TakeLast(Keys / 2).Where((_, number) => number % 1000 == 0).ToList();
        for (var number = 0; !invalidating.IsCompleted; number++)
        {
            var replies = await writer.PipelineAsync(["SADD", "tag", $"new{number}"], ["EXISTS", .. lasting]);
            Assert.Equal(1, replies[0].Number);
            Assert.Contains(replies[1].Number, (long[])[0, lasting.Count]);
        }

        Assert.Equal("$(nil)", $"{await invalidating}");
        Assert.Equal(0, (await writer.CallAsync(["EXISTS", .. keys])).Number);
    }
}
