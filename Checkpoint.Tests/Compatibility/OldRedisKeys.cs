using System.Text.Json;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Compatibility;

/// <summary>
/// The Redis users and keys of the fourth release. Each line of <c>*-redis.jsonl</c> is one connection to a host of that release: its
/// login, its commands and their replies. No command changes a key.
/// </summary>
internal static class OldRedisKeys
{
    /// <summary>The file that <c>checkpoint users</c> of that release wrote.</summary>
    public static string UsersSetting => $"checkpoint.redis.users-file={Release.PathOf(Release.Fourth, "redis-users")}";

    public static string[] SettingsFor(int port) => [$"checkpoint.redis.endpoint={port}", UsersSetting];

    public static async Task AssertKeptAsync(string kind, int port)
    {
        foreach (var connection in Release.Documents(Release.Fourth, $"{kind}-redis.jsonl"))
        {
            using var client = await RespClient.ConnectAsync(port, Texts(connection.GetProperty("login")));
            var replies = await client.PipelineAsync([.. connection.GetProperty("commands").EnumerateArray().Select(Texts)]);
            Assert.Equal(Texts(connection.GetProperty("replies")), replies.Select(reply => $"{reply}"));
        }

        using var writer = await RespClient.ConnectAsync(port, "default", "the-default-password");
        Assert.Equal(":1", $"{await writer.CallAsync("HSET", "large-hash", "added", "today")}");
        Assert.Equal(":42", $"{await writer.CallAsync("INCR", "counter")}");
    }

    private static string[] Texts(JsonElement array) => [.. array.EnumerateArray().Select(text => text.GetString()!)];
}
