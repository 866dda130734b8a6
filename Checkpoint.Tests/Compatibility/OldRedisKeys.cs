using System.Globalization;
using System.Text.Json;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The Redis users and keys of an earlier release. Each line of <c>*-redis.jsonl</c> is one connection to a host of that release: its
/// login, its commands and their replies. No command changes a key.
/// </summary>
internal static class OldRedisKeys
{
    private static readonly string[] Added = [.. Enumerable.Range(0, 100).Select(number => $"added-{number}".PadRight(100, '.'))];
    private static readonly string[] Pairs = [.. Added.SelectMany((element, number) => new[] { $"{number}", element })];

    /// <summary>The users file is the one that <c>checkpoint users</c> of that release wrote.</summary>
    public static string[] SettingsFor(string release, int port) =>
        [$"checkpoint.redis.endpoint={port}", $"checkpoint.redis.users-file={Release.PathOf(release, "redis-users")}"];

    public static async Task AssertKeptAsync(string release, string kind, int port)
    {
        foreach (var connection in Release.Documents(release, $"{kind}-redis.jsonl"))
        {
            using var client = await RespClient.ConnectAsync(port, Texts(connection.GetProperty("login")));
            var replies = await client.PipelineAsync([.. connection.GetProperty("commands").EnumerateArray().Select(Texts)]);
            Assert.Equal(Texts(connection.GetProperty("replies")), replies.Select(reply => $"{reply}"));
        }

        using var writer = await RespClient.ConnectAsync(port, "default", "the-default-password");
        Assert.Equal(":1", $"{await writer.CallAsync("HSET", "large-hash", "added", "today")}");
        Assert.Equal(":42", $"{await writer.CallAsync("INCR", "counter")}");
        await AssertFencingRisesAsync(writer);
        if (release != Release.Fourth)
            await AssertCollectionsGrowAsync(writer);
        if (release is not (Release.Fourth or Release.Fifth))
            await AssertStreamsGrowAsync(writer);
        if (release is Release.Eighth or Release.Ninth or Release.Tenth)
        {
            await AssertGroupsGoOnAsync(writer);
            await AssertCountsGrowAsync(writer);
            await AssertGrowsAsync(writer, ["HSET", "compacted-hash", .. Pairs], ["HVALS", "compacted-hash"]);
            await AssertGrowsAsync(writer, ["ZADD", "trimmed-zset", .. Pairs], ["ZRANGE", "trimmed-zset", "0", "-1"]);
        }
    }

    /// <summary>The recorded replies have shown that "lock" still has the number that the old host gave it.</summary>
    private static async Task AssertFencingRisesAsync(RespClient writer)
    {
        var before = await FencingAsync();

        await writer.CallAsync("DEL", "lock");
        await writer.CallAsync("SET", "lock", "owner", "NX", "EX", "3600");

        Assert.InRange(await FencingAsync(), before + 1, long.MaxValue);

        async Task<long> FencingAsync() =>
            long.Parse((await writer.CallAsync("CHECKPOINT.FENCE", "lock", "owner")).Text, CultureInfo.InvariantCulture);
    }

    /// <summary>The group has been given the first four entries, and has acknowledged one of them.</summary>
    private static async Task AssertGroupsGoOnAsync(RespClient writer)
    {
        foreach (var key in new[] { "small-groups", "large-groups" })
        {
            var next = await writer.CallAsync("XREADGROUP", "GROUP", "workers", "cid", "COUNT", "1", "STREAMS", key, ">");
            var claimed = await writer.CallAsync("XCLAIM", key, "workers", "cid", "0", "2-1", "JUSTID");
            var acknowledged = await writer.CallAsync("XACK", key, "workers", "1-1", "3-1");
            var pending = await writer.CallAsync("XPENDING", key, "workers");

            Assert.StartsWith($"*[*[${key}, *[*[$5-1, ", $"{next}", StringComparison.Ordinal);
            Assert.Equal(("*[$2-1]", ":1"), ($"{claimed}", $"{acknowledged}"));
            Assert.Equal("*[:3, $2-1, $5-1, *[*[$bob, $1], *[$cid, $2]]]", $"{pending}");
        }
    }

    /// <summary>An element that the old host has counted must hash to the same register today.</summary>
    private static async Task AssertCountsGrowAsync(RespClient writer)
    {
        string[] counted = [.. Enumerable.Range(0, 5000).Select(number => $"{number}")];

        Assert.Equal(":0", $"{await writer.CallAsync("PFADD", "sparse-count", "a", "b", "c")}");
        Assert.Equal(":0", $"{await writer.CallAsync(["PFADD", "dense-count", .. counted])}");
        Assert.Equal(":1", $"{await writer.CallAsync(["PFADD", "sparse-count", .. Added])}");
        Assert.Equal(":1", $"{await writer.CallAsync(["PFADD", "dense-count", .. Added])}");
    }

    private static async Task AssertStreamsGrowAsync(RespClient writer)
    {
        var value = new string('v', 5000);
        foreach (var key in new[] { "empty-stream", "small-stream", "large-stream" })
        {
            var before = await EntriesAsync(key);

            await writer.CallAsync("XADD", key, "99-1", "added", value);

            Assert.Equal(before.Append($"*[$99-1, *[$added, ${value}]]"), await EntriesAsync(key));
        }

        async Task<IEnumerable<string>> EntriesAsync(string key) => (await writer.CallAsync("XRANGE", key, "-", "+")).Items!.Select(entry => $"{entry}");
    }

    /// <summary>Flat values become paged, and paged ones need more pages, which must not be any that the old host has used.</summary>
    private static async Task AssertCollectionsGrowAsync(RespClient writer)
    {
        foreach (var size in new[] { "small", "large" })
        {
            await AssertGrowsAsync(writer, ["HSET", $"{size}-hash", .. Pairs], ["HVALS", $"{size}-hash"]);
            await AssertGrowsAsync(writer, ["SADD", $"{size}-set", .. Added], ["SMEMBERS", $"{size}-set"]);
            await AssertGrowsAsync(writer, ["ZADD", $"{size}-zset", .. Pairs], ["ZRANGE", $"{size}-zset", "0", "-1"]);
            await AssertGrowsAsync(writer, ["RPUSH", $"{size}-list", .. Added], ["LRANGE", $"{size}-list", "0", "-1"]);
        }
    }

    private static async Task AssertGrowsAsync(RespClient writer, string[] write, string[] read)
    {
        var before = await ElementsAsync();
        Assert.NotEmpty(before);

        await writer.CallAsync(write);

        var after = await ElementsAsync();
        Assert.Equal(before.Concat(Added).Order(StringComparer.Ordinal), after.Order(StringComparer.Ordinal));

        async Task<string[]> ElementsAsync() => [.. (await writer.CallAsync(read)).Items!.Select(element => element.Text)];
    }

    private static string[] Texts(JsonElement array) => [.. array.EnumerateArray().Select(text => text.GetString()!)];
}
