using System.Text.Json;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The Redis users and keys of an earlier release. Each line of <c>*-redis.jsonl</c> is one connection to a host of that release: its
/// login, its commands and their replies. No command changes a key.
/// </summary>
internal static class OldRedisKeys
{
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
        if (release != Release.Fourth)
            await AssertCollectionsGrowAsync(writer);
        if (release is Release.Sixth or Release.Seventh)
            await AssertStreamsGrowAsync(writer);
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
        string[] added = [.. Enumerable.Range(0, 100).Select(number => $"added-{number}".PadRight(100, '.'))];
        string[] pairs = [.. added.SelectMany((element, number) => new[] { $"{number}", element })];
        foreach (var size in new[] { "small", "large" })
        {
            await AssertGrowsAsync(["HSET", $"{size}-hash", .. pairs], ["HVALS", $"{size}-hash"]);
            await AssertGrowsAsync(["SADD", $"{size}-set", .. added], ["SMEMBERS", $"{size}-set"]);
            await AssertGrowsAsync(["ZADD", $"{size}-zset", .. pairs], ["ZRANGE", $"{size}-zset", "0", "-1"]);
            await AssertGrowsAsync(["RPUSH", $"{size}-list", .. added], ["LRANGE", $"{size}-list", "0", "-1"]);
        }

        async Task AssertGrowsAsync(string[] write, string[] read)
        {
            var before = await ElementsAsync(read);
            Assert.NotEmpty(before);

            await writer.CallAsync(write);

            var after = await ElementsAsync(read);
            Assert.Equal(before.Concat(added).Order(StringComparer.Ordinal), after.Order(StringComparer.Ordinal));
        }

        async Task<string[]> ElementsAsync(string[] read) => [.. (await writer.CallAsync(read)).Items!.Select(element => element.Text)];
    }

    private static string[] Texts(JsonElement array) => [.. array.EnumerateArray().Select(text => text.GetString()!)];
}
