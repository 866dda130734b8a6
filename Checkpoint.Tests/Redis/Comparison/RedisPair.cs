using System.Text.RegularExpressions;
using Checkpoint.Tests.Cluster;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>The first reply that differs from that of Redis. The two sides may have different content from then on.</summary>
internal sealed class DifferenceException(string what) : Exception(what);

/// <summary>A connection to a host and one to Redis, which get the same commands. Its methods throw <see cref="DifferenceException"/>.</summary>
internal sealed partial class RedisPair(RespClient ours, RespClient theirs, ReplyRules rules) : IDisposable
{
    private const string LastChannel = "last";

    public long Commands { get; private set; }

    /// <returns>Redis's replies.</returns>
    public async Task<List<RespValue>> CompareAsync(params string[][] commands)
    {
        var ourReplies = await ours.PipelineAsync(commands);
        var theirReplies = await theirs.PipelineAsync(commands);
        List<string[]> queued = [];
        foreach (var (command, our, their) in commands.Zip(ourReplies, theirReplies))
        {
            var inner = command[0] == "EXEC" ? queued : CommandScript.CommandsOf(command);
            if (inner is not null && our.Items is not null && our.Items.Count == their.Items?.Count)
                CompareEach(inner, our, their, within: command[0]);
            else
                Check(rules.AreSame(command, our, their), command, our, their);
            if (their is { Kind: '+', Text: "QUEUED" })
                queued.Add(command);
            else if (command[0] is "EXEC" or "DISCARD")
                queued.Clear();
        }

        Commands += commands.Length;
        return theirReplies;
    }

    /// <summary>Every key of both databases, with its type, its expiration time and its value. It ends in database 0.</summary>
    public async Task CompareContentAsync()
    {
        foreach (var database in new[] { "1", "0" })
        {
            var keys = (await CompareAsync(["SELECT", database], ["KEYS", "*"]))[1].Items!.Select(key => key.Text).ToList();
            var types = await CompareAsync([.. keys.Select(key => new[] { "TYPE", key })]);
            await CompareAsync([.. keys.Select(key => new[] { "PEXPIRETIME", key }), .. keys.Zip(types, (key, type) => ReadOf(key, type.Text))]);
            var streams = keys.Where((_, index) => types[index].Text == "stream");
            await CompareAsync([.. streams.Select(key => new[] { "XINFO", "STREAM", key, "FULL", "COUNT", "0" })]);
        }
    }

    /// <summary>The host makes a random choice. Redis must have those members, and after SPOP it loses the same ones.</summary>
    public async Task CompareChoiceAsync(string[] command)
    {
        var our = await ours.CallAsync(command);
        var their = await theirs.CallAsync([command[0] == "SPOP" ? "SRANDMEMBER" : command[0], .. command[1..]]);
        var members = our.Items?.Select(member => member.Text).Distinct().ToList();
        Check(members?.Count == their.Items?.Count, command, our, their);
        var probe = command[0] switch { "SPOP" => "SREM", "SRANDMEMBER" => "SISMEMBER", "HRANDFIELD" => "HEXISTS", _ => "ZRANK" };
        var found = await theirs.PipelineAsync([.. (members ?? []).Select(member => new[] { probe, command[1], member })]);
        Check(found.TrueForAll(reply => probe == "ZRANK" ? !reply.IsNil : reply.Number == 1), command, our, their);
    }

    /// <summary>Follows the cursor to its end on each side.</summary>
    public async Task CompareScanAsync(string[] command)
    {
        var our = await ScanAsync(ours, command);
        var their = await ScanAsync(theirs, command);
        Func<string, string, bool> areSameValue = command[0] == "ZSCAN" ? ReplyRules.AreSameNumber : string.Equals;
        var isSame = our.Keys.SequenceEqual(their.Keys) && our.Values.Zip(their.Values, areSameValue).All(same => same);
        Check(isSame, command, string.Join(", ", our), string.Join(", ", their));
    }

    /// <summary>This pair changes its subscriptions, and the other one publishes. A last message ends what this one reads.</summary>
    public async Task CompareMessagesAsync(string[] subscription, RedisPair publisher, string[][] publications)
    {
        var confirmations = subscription[0] == "PING" ? 1 : subscription.Length - 1;
        await CompareAsync(["SUBSCRIBE", LastChannel]);
        await CompareAsync(subscription);
        for (; confirmations > 1; confirmations--)
            Check(subscription, await ours.ReadAsync(), await theirs.ReadAsync());
        await publisher.CompareAsync([.. publications, ["PUBLISH", LastChannel, ""]]);
        Check(subscription, await MessagesAsync(ours), await MessagesAsync(theirs));
    }

    /// <summary>This pair blocks until the writer has sent its commands. The observer is at the same host as this pair.</summary>
    public async Task CompareWaitAsync(string[] wait, RedisPair observer, RedisPair writer, string[][] writes)
    {
        await ours.SendAsync(RespClient.Encode(wait));
        await theirs.SendAsync(RespClient.Encode(wait));
        await Eventually.TrueAsync("both sides wait", observer.HasBlockedClientsAsync);
        await writer.CompareAsync(writes);
        var our = await ours.ReadAsync();
        var their = await theirs.ReadAsync();
        Check(rules.AreSameEndOfWait(our, their), [.. wait, "and", .. writes[^1]], our, their);
    }

    /// <summary>
    /// This pair watches one key while the writer sends commands. A host may abort only if Redis does, and must abort if Redis shows a
    /// change. Redis also aborts after some commands that have changed nothing.
    /// </summary>
    /// <param name="meanwhile">It ends before the EXEC.</param>
    public async Task CompareWatchAsync(string key, Func<Task> meanwhile, string what)
    {
        await CompareAsync(["SELECT", "0"], ["WATCH", key]);
        var before = await TheirValueAsync(key);
        await meanwhile();
        var isUnchanged = before == await TheirValueAsync(key);
        var our = (await ours.PipelineAsync(["MULTI"], ["PING"], ["EXEC"]))[^1];
        var their = (await theirs.PipelineAsync(["MULTI"], ["PING"], ["EXEC"]))[^1];
        Check(our.IsNil == their.IsNil || (their.IsNil && isUnchanged), ["WATCH", key, "and", what], our, their);
    }

    /// <summary>What the key takes at the host.</summary>
    public async Task<long> OurUsageAsync(string key) => (await ours.CallAsync("MEMORY", "USAGE", key)).Number;

    /// <summary>Only the hosts have a password.</summary>
    public async Task CompareResetAsync()
    {
        await CompareAsync(["RESET"]);
        await ours.CallAsync("AUTH", RedisCluster.Password);
        await CompareAsync(["CLIENT", "GETNAME"], ["EXEC"], ["DBSIZE"], ["PUBSUB", "CHANNELS"], ["PUBSUB", "NUMPAT"]);
    }

    public void Dispose()
    {
        ours.Dispose();
        theirs.Dispose();
    }

    private static string[] ReadOf(string key, string type) => type switch
    {
        "string" => ["GET", key],
        "hash" => ["HGETALL", key],
        "set" => ["SMEMBERS", key],
        "zset" => ["ZRANGE", key, "0", "-1", "WITHSCORES"],
        "stream" => ["XRANGE", key, "-", "+"],
        _ => ["LRANGE", key, "0", "-1"],
    };

    /// <returns>The values by name, or the error.</returns>
    private static async Task<SortedDictionary<string, string>> ScanAsync(RespClient client, string[] command)
    {
        SortedDictionary<string, string> found = new(StringComparer.Ordinal);
        var position = command[0] == "SCAN" ? 1 : 2;
        var step = command.ToArray();
        do
        {
            var reply = await client.CallAsync(step);
            if (reply.Items is not [var cursor, var page])
                return new() { [reply.Text] = "" };
            foreach (var entry in page.Items!.Chunk(command[0] is "HSCAN" or "ZSCAN" ? 2 : 1))
                found[entry[0].Text] = entry[^1].Text;
            step[position] = cursor.Text;
        }
        while (step[position] != "0");

        return found;
    }

    /// <summary>The patterns that match one message have no order, so the messages are grouped by subscription.</summary>
    private static async Task<string> MessagesAsync(RespClient client)
    {
        List<RespValue> messages = [];
        while (messages.LastOrDefault()?.Items is not [_, { Text: LastChannel }, _])
            messages.Add(await client.ReadAsync());

        // The patterns that match the last channel come before the reply to this.
        for (messages.Add(await client.CallAsync("PING")); messages[^1].Items is [{ Text: "pmessage" }, ..];)
            messages.Add(await client.ReadAsync());
        return string.Join("; ", messages.OrderBy(message => string.Concat(message.Items?.Take(2) ?? []), StringComparer.Ordinal));
    }

    private static void Check(string[] command, object our, object their) => Check($"{our}" == $"{their}", command, our, their);

    private static void Check(bool isSame, string[] command, object our, object their)
    {
        if (!isSame)
            throw new DifferenceException($"{Short(string.Join(' ', command))}: {Parting($"{our}", $"{their}")}");
    }

    private static string Parting(string our, string their)
    {
        var start = Math.Max(0, our.AsSpan().CommonPrefixLength(their) - 60);
        return $"ours {Short(our[start..])}, Redis's {Short(their[start..])}";
    }

    private static string Short(string text)
    {
        var printable = Unreadable().Replace(text, match => match.Length > 1 ? $"<{match.Length}*{match.Value[0]}>" : $"\\x{(int)match.Value[0]:x2}");
        return printable.Length > 400 ? $"{printable[..340]} ... {printable[^50..]}" : printable;
    }

    [GeneratedRegex(@"([kpxy])\1{9,}|\p{C}")]
    private static partial Regex Unreadable();

    /// <summary>It leaves out consumer groups, and the count that PFCOUNT caches.</summary>
    private async Task<string> TheirValueAsync(string key)
    {
        var type = (await theirs.CallAsync("TYPE", key)).Text;
        var replies = await theirs.PipelineAsync(["PEXPIRETIME", key], ReadOf(key, type));
        var value = replies[1];
        var parts = type is "set" or "hash" ? value.Items!.Select(item => $"{item}").Order(StringComparer.Ordinal).ToList() : [$"{value}"];
        if (type == "string" && ReplyRules.IsCounter(value))
            parts = [ReplyRules.RegistersOf(value)];
        return $"{type} {replies[0]} {string.Join(' ', parts)}";
    }

    private async Task<bool> HasBlockedClientsAsync() =>
        (await Task.WhenAll(ours.SayAsync("INFO clients"), theirs.SayAsync("INFO clients"))).All(info => info.Contains("blocked_clients:1"));

    private void CompareEach(List<string[]> commands, RespValue our, RespValue their, string within)
    {
        foreach (var (command, ourItem, theirItem) in commands.Zip(our.Items!, their.Items!))
            Check(rules.AreSame(command, ourItem, theirItem), [$"within {within}:", .. command], ourItem, theirItem);
    }
}
