namespace Checkpoint.Tests.Redis;

/// <summary>Commands on a few keys, valid or nearly so. No expiration time is near, so no reply depends on a race with the clock.</summary>
internal sealed class RandomCommands(int seed)
{
    /// <summary>A lower-case letter stands for one of <see cref="Words"/>. What follows a bar is repeated zero to three times.</summary>
    private static readonly string[] Shapes =
    [
        "GET k", "GETDEL k", "GETEX k|o", "MGET k|k", "SET k v", "SET k n", "SET k v|o", "SETEX k s v", "PSETEX k m v", "SETNX k v",
        "MSET k v|k v", "INCR k", "DECR k", "INCRBY k n", "DECRBY k n", "DEL k|k", "UNLINK k", "EXISTS k|k", "TYPE k", "RENAME k k",
        "EXPIRE k s", "PEXPIRE k m", "EXPIREAT k t|c", "PEXPIREAT k u|c", "PERSIST k", "TTL k", "PTTL k", "HSET k f v|f n", "HMSET k f n",
        "HGET k f", "HMGET k f|f", "HGETALL k", "HDEL k f|f", "HINCRBY k f n", "PING|v", "ECHO v",
    ];

    private static readonly string[] OutsideTransactions =
    [
        "DBSIZE", "SCAN 0 COUNT 1000|p", "SCAN x", "FLUSHDB|y", "SELECT 0", "SELECT 1", "EXEC", "DISCARD", "NOSUCH|f",
        "EVALSHA f 0",
        "CLIENT SETNAME f", "CLIENT GETNAME", "CLIENT NOSUCH", "CONFIG", "HELLO 4", "SCRIPT EXISTS f", "SCRIPT LOAD RETURN=1",
    ];

    private static readonly Dictionary<string, string[]> Words = new()
    {
        ["k"] = ["k1", "k2", "k3", "k*", "\0\u00ff\r\n"],
        ["f"] = ["f1", "f2", "", "\u00e9"],
        ["v"] = ["n", "text", "", "\0\r\n\u0080", new('x', 300), new('y', 70_000)],
        ["n"] = ["0", "1", "-7", "42", "007", "+1", "-0", "1.5", "9223372036854775807", "-9223372036854775808", "9223372036854775808"],
        ["s"] = ["1000000", "2000000", "0", "-1", "x", "9223372036854775807"],
        ["m"] = ["1000000000", "0", "-1", "x", "9223372036854775807"],
        ["t"] = ["7000000000", "8000000000", "1", "0", "9223372036854775807"],
        ["u"] = ["7000000000000", "8000000000000", "1", "-1"],
        ["o"] = ["NX", "xx", "GET", "KEEPTTL", "PERSIST", "EX s", "PX m", "EXAT 7000000000", "PXAT 8000000000000", "EX", "x"],
        ["c"] = ["NX", "XX", "gt", "LT", "x"],
        ["p"] = ["MATCH k*", "MATCH k\\*", "MATCH ?[1-2]", "MATCH *[^1]", "MATCH k[3", "TYPE hash", "TYPE STRING", "COUNT 0", "x"],
        ["y"] = ["SYNC", "x"],
    };

    private readonly Random _random = new(seed);

    /// <summary>One command, or a whole transaction.</summary>
    public string[][] Next() => _random.Next(10) switch
    {
        // A refused SELECT is followed by a right one, since FLUSHDB differs from Redis in between.
        0 when _random.Next(OutsideTransactions.Length) == 0 => [["SELECT", "x"], OnKeys(), ["SELECT", "0"]],
        0 => [Fill(Pick(OutsideTransactions))],
        1 => [["EVAL", $"return redis.{Pick(["call", "pcall"])}(unpack(ARGV))", "0", .. OnKeys()]],
        2 => [["MULTI"], OnKeys(), Fill(Pick(["MULTI", "WATCH k", "UNWATCH", "GET k"])), OnKeys(), [Pick(["EXEC", "EXEC", "DISCARD"])]],
        3 => [Fill("WATCH k|k"), OnKeys(), ["MULTI"], OnKeys(), ["EXEC"]],
        _ => [OnKeys()],
    };

    private string[] OnKeys() => Fill(Pick(Shapes)) is var command && _random.Next(15) > 0 ? command
        : command.Length > 1 && _random.Next(2) == 0 ? command[..^1]
        : [.. command, "extra"];

    private string[] Fill(string shape) => shape.Split('|') is [var start, var repeated]
        ? [.. Fill(start), .. Enumerable.Repeat(repeated, _random.Next(4)).SelectMany(Fill)]
        : [.. shape.Split(' ').SelectMany(word => Words.TryGetValue(word, out var choices) ? Fill(Pick(choices)) : [word])];

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];
}
