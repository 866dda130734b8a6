namespace Checkpoint.Tests.Redis;

/// <summary>Commands on a few keys, valid or nearly so. No expiration time is near, so no reply depends on a race with the clock.</summary>
internal sealed class RandomCommands(int seed)
{
    /// <summary>A lower-case word stands for one of <see cref="Words"/>. What follows a bar is repeated zero to three times.</summary>
    private static readonly string[] Shapes =
    [
        "GET k", "GETDEL k", "GETEX k|o", "MGET k|k", "SET tk v", "SET tk n", "SET k v|o", "SETEX tk s v", "PSETEX tk m v", "SETNX k v",
        "MSET tk v|tk v", "INCR k", "DECR k", "INCRBY k n", "DECRBY k n", "DEL k|k", "UNLINK k", "EXISTS k|k", "TYPE k", "RENAME k k",
        "EXPIRE k s", "PEXPIRE k m", "EXPIREAT k t|c", "PEXPIREAT k u|c", "PERSIST k", "TTL k", "PTTL k", "PING|v", "ECHO v",
        "GETSET k v", "MSETNX k v|k v", "STRLEN k", "GETRANGE k i i", "SUBSTR k i i", "SETRANGE k i v", "APPEND k v", "INCRBYFLOAT float d",
        "TOUCH k|k", "RENAMENX k k", "COPY k k", "COPY k tk REPLACE", "EXPIRETIME k", "PEXPIRETIME k", "PUBLISH f v",

        "HSET hk f v|f n", "HSET hk pairs", "HMSET hk f n", "HGET hk f", "HMGET hk f|f", "HGETALL hk", "HDEL hk f|f", "HINCRBY hk f n",
        "HKEYS hk", "HLEN hk", "HEXISTS hk f", "HSTRLEN hk f", "HSETNX hk f v", "HINCRBYFLOAT floats f d", "HRANDFIELD hk 999 WITHVALUES",

        "SADD sk f|f", "SADD sk pairs", "SREM sk f|f", "SMOVE sk sk f", "SPOP sk all", "SCARD sk", "SISMEMBER sk f", "SMISMEMBER sk f|f",
        "SMEMBERS sk", "SRANDMEMBER sk all", "SUNION sk|sk", "SINTER sk|sk", "SDIFF sk|sk", "SUNIONSTORE sk sk|sk", "SINTERSTORE sk sk|sk",
        "SDIFFSTORE sk sk|sk",

        "ZADD zk d z|d z", "ZADD zk scored", "ZADD zk a d z", "ZADD zk a a d z|d z", "ZINCRBY zk d z", "ZREM zk z|z", "ZPOPMIN zk|i",
        "ZPOPMAX zk|i", "ZCARD zk", "ZSCORE zk z", "ZMSCORE zk z|z", "ZRANK zk z", "ZREVRANK zk z", "ZRANDMEMBER zk 0", "ZRANGE zk i i|r",
        "ZRANGE zk b b BYSCORE|r", "ZREVRANGE zk i i", "ZREVRANGE zk i i WITHSCORES", "ZRANGEBYSCORE zk b b|q", "ZREVRANGEBYSCORE zk b b|q",
        "ZRANGESTORE zk zk i i", "ZCOUNT zk b b", "ZREMRANGEBYRANK zk i i", "ZREMRANGEBYSCORE zk b b", "ZADD lex 0 z|0 z",
        "ZRANGEBYLEX lex l l|q", "ZREVRANGEBYLEX lex l l", "ZRANGE lex l l BYLEX|r", "ZLEXCOUNT lex l l", "ZREMRANGEBYLEX lex l l",
        "ZUNION 2 zk zk|g", "ZINTER 2 zk zk|g", "ZDIFF 2 zk zk|g", "ZUNIONSTORE zk 2 zk sk|g", "ZINTERSTORE zk 2 zk zk|g", "ZDIFFSTORE zk 2 zk zk",

        "LPUSH lk z|z", "RPUSH lk z|z", "RPUSH lk scored", "LPUSHX lk z", "RPUSHX lk z", "LPOP lk|i", "RPOP lk|i", "LMOVE lk lk e e",
        "RPOPLPUSH lk lk", "LSET lk i z", "LINSERT lk w z z", "LREM lk i z", "LTRIM lk i i", "LLEN lk", "LINDEX lk i", "LRANGE lk i i",
        "LPOS lk z|j",
    ];

    /// <summary>The replies of those that <see cref="IsUnordered"/> knows can only be compared as a whole.</summary>
    private static readonly string[] OutsideTransactions =
    [
        "DBSIZE", "SCAN 0 COUNT 1000|p", "SCAN x", "FLUSHDB|y", "FLUSHALL y", "SELECT 0", "SELECT 1", "EXEC", "DISCARD", "NOSUCH|f",
        "EVALSHA f 0", "KEYS ?[1-2]", "KEYS *", "HVALS hk", "HSCAN hk 0 COUNT 1000", "SSCAN sk 0 COUNT 1000 MATCH f1*", "ZSCAN zk 0 COUNT 1000",
        "CLIENT SETNAME f", "CLIENT GETNAME", "CLIENT NOSUCH", "CONFIG", "HELLO 4", "SCRIPT EXISTS f", "SCRIPT LOAD RETURN=1",
        "PUBSUB NUMSUB|f", "PUBSUB CHANNELS", "PUBSUB NUMPAT",
    ];

    private static readonly string Padding = new('x', 150);

    private static readonly Dictionary<string, string[]> Words = new()
    {
        ["k"] = ["tk", "tk", "tk", "tk", "hk", "sk", "zk", "lk"],
        ["tk"] = ["k1", "k2", "k3", "k*", "\0\u00ff\r\n"],
        ["hk"] = ["h1", "h1", "h2", "h2", "k"],
        ["sk"] = ["s1", "s1", "s2", "s2", "k"],
        ["zk"] = ["z1", "z1", "z2", "z2", "k"],
        ["lk"] = ["l1", "l1", "l2", "l2", "k"],

        // These make a collection large enough for pages.
        ["pairs"] = [.. Enumerable.Range(0, 3).Select(part => Many(part, number => $"f{number}{Padding} f{number}"))],
        ["scored"] = [.. Enumerable.Range(0, 3).Select(part => Many(part, number => $"{100 + (number % 7)} m{number}{Padding}"))],
        ["z"] = ["m1", "m2", "m3", $"m4{Padding}", $"m61{Padding}"],
        ["d"] = ["0", "1", "2", "-1.5", "0.25", "1e2", "inf", "-inf", "nan", "x"],
        ["i"] = ["0", "0", "1", "2", "-1", "-1", "-3", "50", "-70", "999", "x"],
        ["all"] = ["0", "999", "x"],
        ["b"] = ["-inf", "+inf", "0", "1", "(1", "102", "(104", "x"],
        ["l"] = ["-", "+", "[m2", "(m2", "[m4", "x"],
        ["a"] = ["NX", "XX", "GT", "lt", "CH", "INCR"],
        ["r"] = ["REV", "q"],
        ["q"] = ["WITHSCORES", "LIMIT i i", "x"],
        ["g"] = ["WEIGHTS 2 d", "AGGREGATE MIN", "AGGREGATE max", "WITHSCORES", "x"],
        ["e"] = ["LEFT", "right", "x"],
        ["w"] = ["BEFORE", "after", "x"],
        ["j"] = ["RANK i", "COUNT i", "MAXLEN i", "x"],
        ["f"] = ["f1", "f2", "", "\u00e9", $"f7{Padding}", $"f70{Padding}"],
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

    /// <summary>The names of all commands that it makes, in lower case.</summary>
    public static IEnumerable<string> Names => Shapes.Concat(OutsideTransactions).Select(shape => shape.Split(' ', '|')[0].ToLowerInvariant());

    public static bool IsUnordered(string[] command) => command[0] is "SCAN" or "KEYS" or "HVALS" or "HSCAN" or "SSCAN" or "ZSCAN";

    /// <summary>Whether it is a field of a hash or a member of a set. Those have no order.</summary>
    public static bool IsField(string text) => text is "" or "\u00e9" or "extra" or ['f', ..];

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

    private static string Many(int part, Func<int, string> words) => string.Join(' ', Enumerable.Range(part * 50, 60).Select(words));

    /// <summary>Now and then it has one argument too few or too many.</summary>
    private string[] OnKeys()
    {
        var command = Fill(Pick(Shapes));

        // Without their counts these answer at random, and Debian's ZRANK has no option yet.
        if (_random.Next(15) > 0 || command[0] is "SPOP" or "SRANDMEMBER" or "ZRANDMEMBER" or "HRANDFIELD" or "ZRANK" or "ZREVRANK")
            return command;
        return command.Length > 1 && _random.Next(2) == 0 ? command[..^1] : [.. command, "extra"];
    }

    private string[] Fill(string shape) => shape.Split('|') is [var start, var repeated]
        ? [.. Fill(start), .. Enumerable.Repeat(repeated, _random.Next(4)).SelectMany(Fill)]
        : [.. shape.Split(' ').SelectMany(word => Words.TryGetValue(word, out var choices) ? Fill(Pick(choices)) : [word])];

    private string Pick(string[] choices) => choices[_random.Next(choices.Length)];
}
