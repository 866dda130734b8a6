namespace Checkpoint.Tests.Redis;

/// <summary>Commands on a few keys, valid or nearly so. No expiration time is near, so no reply depends on a race with the clock.</summary>
/// <remarks>They leave out the differences that REDIS-COMMANDS.md lists. A new command needs a shape here.</remarks>
internal sealed class RandomCommands
{
    /// <summary>Idle times are either 0 or hours, so that the clock decides nothing.</summary>
    private static readonly string[] GroupShapes =
    [
        "XGROUP CREATE xk team start|creating", "XGROUP CREATE xk team 0 MKSTREAM", "XGROUP SETID xk team start",
        "XGROUP SETID xk team start|creating", "XGROUP DESTROY xk team", "XGROUP CREATECONSUMER xk team worker",
        "XGROUP DELCONSUMER xk team worker", "XREADGROUP GROUP team worker STREAMS xk next", "XREADGROUP GROUP team worker some STREAMS xk >",
        "XREADGROUP GROUP team worker reading STREAMS xk xk next next", "XREADGROUP reading reading STREAMS xk next", "XACK xk team id|id",
        "XPENDING xk team", "XPENDING xk team from to i|worker", "XPENDING xk team IDLE age from to i|worker",
        "XCLAIM xk team worker age recent recent id|claiming", "XAUTOCLAIM xk team worker age from|gathering", "XSETID xk newest|counting",
        "XINFO CONSUMERS xk team", "XINFO GROUPS xk", "XINFO STREAM xk FULL|some", "XDEL xk recent recent", "XADD xk rising f v",
    ];

    /// <summary>A lower-case word stands for one of <see cref="Words"/>. What follows a bar is repeated zero to three times.</summary>
    private static readonly string[] Shapes =
    [
        "GET k", "GETDEL k", "GETEX k|o", "MGET k|k", "SET tk v", "SET tk n", "SET k v|o", "SETEX tk s v", "PSETEX tk m v", "SETNX k v",
        "MSET tk v|tk v", "INCR k", "DECR k", "INCRBY k n", "DECRBY k n", "DEL k|k", "UNLINK k", "EXISTS k|k", "TYPE k", "RENAME k k",
        "EXPIRE k s", "PEXPIRE k m", "EXPIREAT k t|c", "PEXPIREAT k u|c", "PERSIST k", "TTL k", "PTTL k", "PING|v", "ECHO v",
        "GETSET k v", "MSETNX k v|k v", "STRLEN k", "GETRANGE k i i", "SUBSTR k i i", "SETRANGE k offset v", "APPEND k v",
        "INCRBYFLOAT fk exact", "TOUCH k|k", "RENAMENX k k", "COPY k k", "COPY k k REPLACE", "EXPIRETIME k", "PEXPIRETIME k", "PUBLISH f v",
        "MSET keyed", "MGET keys", "DEL keys", "TIME", "RANDOMKEY", "KEYS glob",

        "SETBIT bk place digit", "GETBIT bk anyplace", "BITCOUNT bk|i", "BITCOUNT bk edge edge unit", "BITPOS bk digit|edge",
        "BITPOS bk digit edge edge unit", "BITOP logic bk bk|bk", "BITOP NOT bk bk", "BITFIELD bk|step", "BITFIELD bk overflow step|step",
        "BITFIELD_RO bk|GET width anyplace", "BITFIELD_RO bk step", "SET bk bitmap",

        "HSET hk f v|f n", "HSET hk pairs", "HSET hk pairs", "HMSET hk f n", "HGET hk f", "HMGET hk f|f", "HMGET hk members", "HGETALL hk",
        "HDEL hk f|f", "HDEL hk members", "HINCRBY hk f n", "HKEYS hk", "HVALS hk", "HLEN hk", "HEXISTS hk f", "HSTRLEN hk f",
        "HSETNX hk f v", "HINCRBYFLOAT fh f exact", "HRANDFIELD hk|count", "HRANDFIELD hk count WITHVALUES",

        "SADD sk f|f", "SADD sk members", "SADD sk members", "SREM sk f|f", "SREM sk members", "SMOVE sk sk f", "SPOP sk all", "SCARD sk",
        "SISMEMBER sk f", "SMISMEMBER sk f|f", "SMISMEMBER sk members", "SMEMBERS sk", "SRANDMEMBER sk|count", "SUNION sk|sk",
        "SINTER sk|sk", "SDIFF sk|sk", "SUNIONSTORE sk sk|sk", "SINTERSTORE sk sk|sk", "SDIFFSTORE sk sk|sk",

        "ZADD zk d f|d f", "ZADD zk scored", "ZADD zk scored", "ZADD zk a scored", "ZADD zk a d f", "ZADD zk a a d f|d f", "ZINCRBY zk d f",
        "ZREM zk f|f", "ZREM zk members", "ZPOPMIN zk|i", "ZPOPMAX zk|i", "ZCARD zk", "ZSCORE zk f", "ZMSCORE zk f|f", "ZRANK zk f",
        "ZREVRANK zk f", "ZRANK zk f WITHSCORE", "ZREVRANK zk f WITHSCORE", "ZRANDMEMBER zk|count", "ZRANDMEMBER zk count WITHSCORES",
        "ZRANGE zk i i|r", "ZRANGE zk b b BYSCORE|r", "ZREVRANGE zk i i", "ZREVRANGE zk i i WITHSCORES", "ZRANGEBYSCORE zk b b|q",
        "ZREVRANGEBYSCORE zk b b|q", "ZRANGESTORE zk zk i i|r", "ZRANGESTORE zk zk b b BYSCORE|r", "ZCOUNT zk b b", "ZREMRANGEBYRANK zk i i",
        "ZREMRANGEBYSCORE zk b b", "ZADD lex 0 f|0 f", "ZADD lex unscored", "ZRANGEBYLEX lex l l|q", "ZREVRANGEBYLEX lex l l|q",
        "ZRANGE lex l l BYLEX|r", "ZLEXCOUNT lex l l", "ZREMRANGEBYLEX lex l l", "ZUNION sources|g", "ZINTER sources|g", "ZDIFF sources|g",
        "ZUNIONSTORE zk sources|g", "ZINTERSTORE zk sources|g", "ZDIFFSTORE zk sources",

        "LPUSH lk f|f", "RPUSH lk v|f", "RPUSH lk members", "LPUSH lk members", "LPUSHX lk f", "RPUSHX lk f|f", "LPOP lk|i", "RPOP lk|i",
        "LMOVE lk lk e e", "RPOPLPUSH lk lk", "LSET lk index v", "LINSERT lk w f f", "LREM lk i f", "LTRIM lk i i", "LLEN lk", "LINDEX lk i",
        "LRANGE lk i i", "LPOS lk f|j",

        "SINTERCARD sets|most", "ZINTERCARD sources|most", "LMPOP lists e|some", "ZMPOP sorteds end|some", "BLPOP lk lk wait", "BRPOP lk wait",
        "BLMOVE lk lk e e wait", "BRPOPLPUSH lk lk wait", "BLMPOP wait lists e|some", "BZPOPMIN zk zk wait", "BZPOPMAX zk wait",
        "BZMPOP wait sorteds end|some",

        "XADD xk newid f v|f n", "XADD xk newid pairs", "XADD xk trim newid f v", "XADD xk trim trim newid f v", "XTRIM xk trim|trim",
        "XTRIM log about", "XDEL xk id|id", "XLEN xk", "XRANGE xk from to|some", "XREVRANGE xk to from|some", "XREAD STREAMS xk after",
        "XINFO STREAM xk", "XINFO GROUPS xk",
        "XREAD reading STREAMS xk xk after after", "XREAD reading reading STREAMS xk after",

        .. GroupShapes,
        "PFADD counter|f", "PFADD counter members", "PFADD counter visitors", "PFCOUNT counter|counter", "PFMERGE counter|counter",
    ];

    private static readonly string[] OutsideTransactions =
    [
        "DBSIZE", "FLUSHDB|y", "FLUSHALL y", "SELECT 0", "SELECT 0", "SELECT 1", "EXEC", "DISCARD", "UNWATCH", "NOSUCH|f", "EVALSHA f 0",
        "EVAL_RO return i|k", "EVALSHA_RO f 0",
        "EVAL return i|k", "SCAN cursor|p", "HSCAN hk cursor|p", "SSCAN sk cursor|p", "ZSCAN zk cursor|p", "MEMORY USAGE k",
        "MEMORY USAGE k SAMPLES i", "CLIENT SETNAME name", "CLIENT GETNAME", "CLIENT SETINFO LIB-NAME name1", "CLIENT ID", "CLIENT INFO",
        "CLIENT LIST", "CLIENT KILL ID 999999999", "CLIENT NOSUCH", "CONFIG", "CONFIG GET timeout", "CONFIG SET notify-keyspace-events Ex",
        "HELLO version", "SCRIPT EXISTS f", "SCRIPT LOAD RETURN=1", "SCRIPT FLUSH|y", "PUBSUB NUMSUB|f", "PUBSUB CHANNELS|glob",
        "PUBSUB NUMPAT", "INFO", "ROLE", "COMMAND", "COMMAND COUNT", "COMMAND INFO GET", "SLOWLOG GET", "SLOWLOG LEN", "SLOWLOG RESET",
        "LATENCY LATEST", "CLUSTER NODES", "CLUSTER SLOTS", "READONLY", "READWRITE", "WAIT 0 pause", "WAIT x 0",
    ];

    /// <summary>Commands that leave a collection with many free pages, so that a host compacts it.</summary>
    private static readonly (string Fill, string Shrink)[] Shrinkings =
    [
        ("RPUSH shrunk padded", "LTRIM shrunk -400 -1"), ("ZADD shrunk 1 padded", "ZREMRANGEBYRANK shrunk 0 -401"),
        ("XADD shrunk rising 1 padded", "XTRIM shrunk MAXLEN 400"),
    ];

    /// <summary>Commands that end the wait of an XREADGROUP on the key w1 with an error.</summary>
    private static readonly string[] GroupEnds =
    [
        "PEXPIRE w1 1", "SET w1 v", "DEL w1", "FLUSHDB", "RENAME w1 w2", "XGROUP DESTROY w1 g1", "RENAME w2 w1", "COPY w2 w1 REPLACE",
        "SUNIONSTORE w1 w2",
    ];

    /// <summary>Commands that wait for the keys w1 and w2, each with a write that ends its wait.</summary>
    private static readonly (string Wait, string Write)[] Waits =
    [
        ("BLPOP w1 w2 0", "RPUSH w2 members"), ("BRPOP w2 w1 500", "LPUSH w2 v|f"), ("BLMOVE w1 lk LEFT RIGHT 0", "RPUSH w1 f|f"),
        ("BRPOPLPUSH w1 w1 0", "RPUSH w1 members"), ("BLMPOP 0 2 w1 w2 RIGHT COUNT 130", "RPUSH w2 members"),
        ("BZPOPMIN w1 w2 0", "ZADD w1 scored"), ("BZPOPMAX w1 w2 0", "ZADD w2 scored"), ("BZMPOP 0 1 w1 MAX COUNT 3", "ZADD w1 scored"),
        ("XREAD BLOCK 0 STREAMS w1 w2 $ $", "XADD w2 rising pairs"), ("XREAD COUNT 1 BLOCK 0 STREAMS w1 0", "XADD w1 rising f v"),
    ];

    private static readonly string[] Subscriptions =
        ["SUBSCRIBE channel|channel", "PSUBSCRIBE glob|glob", "UNSUBSCRIBE channel|channel", "PUNSUBSCRIBE glob|glob", "PING|name"];

    private static readonly Dictionary<string, string[]> Words = new()
    {
        ["k"] = ["tk", "tk", "tk", "tk", "hk", "sk", "zk", "lk", "xk"],
        ["tk"] = ["k1", "k2", "k3", "k*", "\0\u00ff\r\n", new('k', 1100)],
        ["hk"] = ["h1", "h1", "h1", "h2", "h2", "h2", "k"],
        ["sk"] = ["s1", "s1", "s1", "s2", "s2", "s2", "s3", "k"],
        ["zk"] = ["z1", "z1", "z1", "z2", "z2", "z2", "k"],
        ["lk"] = ["l1", "l1", "l1", "l2", "l2", "l2", "k"],
        ["fk"] = ["float", "float", "lex"],
        ["fh"] = ["floats", "floats", "lex"],
        ["source"] = ["zk", "zk", "sk"],
        ["sources"] = ["1 source", "2 source source", "2 source source", "3 source source source", "i source"],

        ["sets"] = ["1 sk", "2 sk sk", "3 sk sk sk", "i sk"],
        ["lists"] = ["1 lk", "2 lk lk", "2 absent lk", "i lk"],
        ["sorteds"] = ["1 zk", "2 zk zk", "2 absent zk", "i zk"],
        ["most"] = ["LIMIT i", "LIMIT 3", "limit 130", "x"],
        ["some"] = ["COUNT i", "COUNT 3", "count 130", "x"],
        ["end"] = ["MIN", "max", "MIN", "max", "x"],
        ["wait"] = ["0.002", "0.002", "0.002", "2e-3", "+.002", "nowait"],
        ["nowait"] = ["-1", "-inf", "1e16", "nan", "x", ""],
        ["pause"] = ["1", "1", "2", "-1", "0.5", "9223372036854775807"],

        ["xk"] = ["x1", "x1", "x1", "x2", "x2", "x2", "k"],
        ["newid"] = ["rising", "rising", "rising", "rising", "rising", "id"],
        ["id"] = ["recent", "recent", "recent", "recent", "0", "oddid"],
        ["oddid"] =
        [
            "0-0", "0-1", "0-*", "+7-+1", "\t7", "7--0", "007", "7-", "-7", "1-2-*", "1-2-3", "-", "+", "x", "", "18446744073709551616",
            "7-18446744073709551615", "18446744073709551615-18446744073709551615",
        ],
        ["from"] = ["-", "-", "id", "beyond", "(-", "(18446744073709551615-18446744073709551615"],
        ["to"] = ["+", "+", "+", "id", "beyond", "(0-0"],
        ["after"] = ["0", "id", "id", "id", "$", ">"],
        ["team"] = ["g1", "g1", "g1", "g1", "g12", "\u00ff"],
        ["worker"] = ["w1", "w1", "w12", "", "\u00ff\0"],
        ["start"] = ["0", "0", "$", "id"],
        ["next"] = [">", ">", "0", "after"],
        ["creating"] = ["MKSTREAM", "ENTRIESREAD total", "x"],
        ["total"] = ["0", "3", "500", "9000", "-1", "-2", "x"],
        ["age"] = ["0", "0", "0", "-1", "10000000", "x"],
        ["claiming"] = ["FORCE", "force", "JUSTID", "IDLE 20000000", "IDLE -5", "TIME 5", "TIME x", "RETRYCOUNT total", "LASTID id"],
        ["gathering"] = ["JUSTID", "COUNT 1", "some"],
        ["newest"] = ["rising", "rising", "id"],
        ["counting"] = ["ENTRIESADDED total", "MAXDELETEDID id", "x"],
        ["counter"] = ["hll1", "hll1", "hll2", "hll2", "hll3", "hll4", "hll5", "hll-text", "hll-list"],
        ["reading"] = ["some", "some", "some", "BLOCK pause", "BLOCK pause", "NOACK", "GROUP x x"],
        ["trim"] = ["MAXLEN i", "MAXLEN 200", "maxlen = 90", "MINID id", "MINID = id", "NOMKSTREAM", "NOMKSTREAM", "LIMIT i"],

        // With "~", Redis removes whole nodes. They have 100 entries in "log", whose entries are small and are not deleted one by one.
        ["about"] = ["MAXLEN ~ i", "MAXLEN ~ 150", "MINID ~ id", "MAXLEN ~ i LIMIT i"],

        // Sums of these are exact in every precision.
        ["exact"] = ["0", "1", "-1.5", "0.25", "1e2", "+3", ".5", "5.", "0x10", "inf", "nan", "x", "", "\t1", "1\t"],
        ["d"] = ["0", "1", "2", "-1.5", "0.25", "1e2", "0.1", "103", "extreme"],
        ["extreme"] =
        [
            "inf", "-inf", "+Infinity", "nan", "x", "", "-0", "1e15", "1e17", "1e21", "4611686018427387904", "9223372036854775807", "1e308",
            "1e309", "5e-324", "1e-400", "0.000001", "1.5e-7", "1234567.125", "123456789012345678901234", "0x1p4", "\t1", "1\t", "1\0", "1e",
        ],
        ["i"] = ["0", "0", "0", "1", "2", "-1", "-1", "-1", "-3", "50", "-70", "128", "999", "far"],
        ["far"] = ["2147483647", "2147483648", "-2147483649", "4294967296", "9223372036854775807", "-9223372036854775808", "x", "", "1.0"],

        ["bk"] = ["b1", "b1", "b2", "b2", "k"],
        ["bitmap"] = ["\u00ff\u00ff", "\0\0\0", "\u00ff\u00f0\0", "\0\u0001", new('\u00ff', 19), "v"],
        ["digit"] = ["0", "1", "0", "1", "0", "1", "n"],
        ["edge"] = ["0", "5", "7", "8", "12", "-1", "-9", "i", "i", "i"],
        ["unit"] = ["BIT", "BIT", "bit", "BYTE", "x"],
        ["logic"] = ["AND", "AND", "or", "XOR", "NOT", "x"],
        ["step"] = ["GET width anyplace", "SET width slot operand", "INCRBY width slot operand", "incrby width slot n", "overflow"],
        ["overflow"] = ["OVERFLOW SAT", "OVERFLOW sat", "OVERFLOW FAIL", "OVERFLOW FAIL", "OVERFLOW WRAP", "OVERFLOW x"],
        ["width"] = ["u1", "i1", "u4", "i5", "u8", "i8", "i16", "u32", "u63", "i63", "i64", "i64", "nowidth"],
        ["nowidth"] = ["u64", "i65", "i0", "u08", "I8", "u", ""],
        ["slot"] = ["place", "place", "#0", "#1", "#3"],

        // Only reads go beyond our largest value.
        ["place"] = ["0", "0", "1", "7", "8", "13", "63", "100", "farplace"],
        ["farplace"] = ["2047", "32768", "524288", "1100000", "4294967296", "9223372036854775807", "-1", "#-1", "#4294967296", "#", "x"],
        ["anyplace"] = ["slot", "slot", "slot", "slot", "4294967295", "#536870911"],

        // With SAT, Redis sets a signed field to its highest value for a number that is 2^63 or more below that.
        ["operand"] = ["0", "1", "-1", "15", "127", "128", "-129", "255", "4294967296", "9223372036854775807", "-4611686018427387904"],

        // Redis 7.2 cuts the index of LSET to 32 bits.
        ["index"] = ["0", "1", "-1", "50", "-70", "999", "2147483647", "x"],
        ["offset"] = ["0", "1", "255", "4096", "70000", "-1", "9223372036854775807", "x"],
        ["count"] = ["0", "1", "2", "-1", "-5", "130", "-300", "9999", "9223372036854775807", "-9223372036854775808", "x"],
        ["all"] = ["0", "99999", "9223372036854775807", "-1", "x"],
        ["b"] = ["-inf", "+inf", "-inf", "+inf", "(-inf", "(inf", "0", "1", "(1", "(0.1", "102", "(104", "(", "extreme"],
        ["l"] = ["-", "+", "bound", "bound", "bound", "x", "", "+x"],
        ["a"] = ["NX", "XX", "GT", "lt", "CH", "INCR"],
        ["r"] = ["REV", "q"],
        ["q"] = ["WITHSCORES", "WITHSCORES", "LIMIT i i", "LIMIT i i", "x"],
        ["g"] = ["WEIGHTS d d", "WEIGHTS d d d", "AGGREGATE MIN", "AGGREGATE max", "WITHSCORES", "WITHSCORES", "x"],
        ["e"] = ["LEFT", "right", "LEFT", "right", "x"],
        ["w"] = ["BEFORE", "after", "x"],
        ["j"] = ["RANK i", "COUNT i", "MAXLEN i", "x"],
        ["v"] = ["n", "n", "text", "", "\0\r\n\u0080", "f", "long"],
        ["n"] = ["0", "1", "-7", "42", "007", "+1", "-0", "1.5", "\t1", "9223372036854775807", "-9223372036854775808", "9223372036854775808"],
        ["s"] = ["1000000", "2000000", "0", "-1", "x", "9223372036854775807", "-9223372036854775808"],
        ["m"] = ["1000000000", "0", "-1", "x", "9223372036854775807", "-9223372036854775808"],
        ["t"] = ["7000000000", "8000000000", "1", "0", "9223372036854775807", "-9223372036854775808"],
        ["u"] = ["7000000000000", "8000000000000", "1", "-1", "-9223372036854775808"],
        ["o"] = ["NX", "xx", "GET", "KEEPTTL", "PERSIST", "EX s", "PX m", "EXAT t", "PXAT u", "EX", "x"],
        ["c"] = ["NX", "XX", "gt", "LT", "x"],
        ["glob"] = ["*", "k*", "k\\*", "?[1-2]", "*[^1]", "k[3", "[h-l]?", "*1*", "[z-a]1", "**2", "c?", ""],
        ["p"] = ["MATCH glob", "TYPE hash", "TYPE STRING", "COUNT i", "x"],
        ["cursor"] = ["0", "0", "0", "x", "18446744073709551616"],
        ["y"] = ["SYNC", "async", "x"],
        ["name"] = ["name1", "", "a\tb"],
        ["version"] = ["2", "3", "4", "x"],
        ["channel"] = ["c1", "c2", "k1", "h2", "k*"],
    };

    private readonly Random _random;
    private readonly RandomData _data;
    private int _lastTime;

    public RandomCommands(int seed)
    {
        _random = new(seed);
        _data = new(seed, _random);
    }

    /// <summary>The names of all commands that it makes, as the server's tables have them.</summary>
    public static IEnumerable<string> Names => Shapes.Concat(OutsideTransactions).Concat(Subscriptions).Concat(["MULTI", "WATCH", "RESET"])
        .Select(shape => shape.ToLowerInvariant().Split(' ', '|'))
        .SelectMany(words => new[] { words[0], string.Join('|', words.Take(2)) });

    /// <summary>Whether a command may be sent, which depends on the version of Redis.</summary>
    public required Predicate<string[]> Admits { get; init; }

    /// <summary>One command, or a whole transaction.</summary>
    public string[][] Next() => _random.Next(20) switch
    {
        // A refused SELECT is followed by a right one, since FLUSHDB differs from Redis in between.
        0 when _random.Next(OutsideTransactions.Length) == 0 => [["SELECT", Pick(["x", "-1", "16"])], OnKeys(), ["SELECT", "0"]],
        0 => [Draw(OutsideTransactions)],
        1 or 2 => [Script(Pick(["call", "pcall"]))],
        3 => [["MULTI"], .. Several(), Script("pcall"), ["EXEC"]],
        4 => [["MULTI"], .. Several(), ["EXEC"]],
        5 => [["MULTI"], OnKeys(), Draw(["MULTI", "WATCH k", "UNWATCH", "NOSUCH"]), OnKeys(), [Pick(["EXEC", "DISCARD"])]],
        6 => [Draw(["WATCH k|k"]), ["MULTI"], OnKeys(), ["EXEC"]],
        7 when _random.Next(4) == 0 => Additions(),
        8 => [.. Enumerable.Range(0, 12).Select(_ => Draw(GroupShapes))],
        9 when _random.Next(8) == 0 => [["DEL", Pick(["hll1", "hll2"])], ["SET", "hll-text", "HYLL"], ["LPUSH", "hll-list", "1"]],
        10 when _random.Next(4) == 0 => [ReadOnlyScript()],
        _ => [OnKeys()],
    };

    /// <summary>A command that waits, and commands of which only the last ends that.</summary>
    public (string[] Wait, string[][] Writes) Wait()
    {
        var (wait, write) = Pick(Waits);
        return (Fill(wait), [Fill("SET w1 v"), ["MULTI"], ["DEL", "w1"], Fill(write), ["DEL", "w1", "w2"], ["EXEC"], Fill(write)]);
    }

    /// <summary>A command on keys, a script or a transaction, with the names that may be its keys.</summary>
    public (string[][] Commands, string[] Keys) Watched()
    {
        string[][] commands = _random.Next(10) switch
        {
            0 => [["MULTI"], Draw(GroupShapes), OnKeys(), ["EXEC"]],
            1 => [Draw(GroupShapes), Draw(GroupShapes), Draw(GroupShapes)],
            2 or 3 => [Draw(GroupShapes)],
            _ => [OnKeys()],
        };
        var words = commands.SelectMany(command => command.Skip(1).Take(8)).Distinct();
        return (commands, [.. words.Where(word => word.Length is > 0 and < 2000)]);
    }

    /// <summary>Commands that fill the key "shrunk", and then one that removes most of it.</summary>
    public string[][] Shrinking()
    {
        var (fill, shrink) = Pick(Shrinkings);
        return [["DEL", "shrunk"], .. Enumerable.Repeat(fill, 3000).Select(Fill), Fill(shrink)];
    }

    /// <summary>Each way in which the stream w1 can lose the group g1.</summary>
    public IEnumerable<string[]> EndsOfGroup() => GroupEnds.Select(Fill);

    public string[] Subscription() => Draw(Subscriptions);

    public string[] Publication() => Draw(["PUBLISH channel v", "PUBLISH channel v", "PUBSUB NUMSUB|channel", "PUBSUB CHANNELS|glob"]);

    /// <summary>A command whose reply is random, in a form that is valid unless the key has another type.</summary>
    public string[] Choice() => [.. Draw(["SPOP sk", "SRANDMEMBER sk", "HRANDFIELD hk", "ZRANDMEMBER zk"]), Pick(["1", "3", "100"])];

    /// <summary>A scan that begins, and whose steps are small enough to be several.</summary>
    public string[] Scan() => [.. Draw(["SCAN", "HSCAN hk", "SSCAN sk", "ZSCAN zk"]), "0", .. Fill("COUNT 40|MATCH glob")];

    /// <summary>The ids that "*" makes do not depend on the clock if the last id lies in the future.</summary>
    private string[][] Additions()
    {
        var shape = Pick(["XADD x1 rising f n", "XADD log rising 1 1", "XADD log about rising 1 1", "XADD future MAXLEN 120 * f n"]);
        return [Fill("XADD future 9000000000000-* 1 1"), .. Enumerable.Repeat(shape, Pick([4, 5, 99, 101, 250])).Select(Fill)];
    }

    private string RisingId()
    {
        _lastTime++;
        return Pick([$"{_lastTime}", $"{_lastTime}-1", $"{_lastTime}-*", $"{_lastTime - 1}-*"]);
    }

    private string RecentId() => $"{Math.Max(0, _lastTime - _random.Next(Pick([5, 300])))}{Pick(["", "-0", "-1"])}";

    private string[] Script(string function)
    {
        var script = CommandScript.Of(function, Several());
        return Admits(script) ? script : Script(function);
    }

    /// <summary>In Redis, PFCOUNT can be a write.</summary>
    private string[] ReadOnlyScript()
    {
        var script = Script("pcall");
        return script.Contains("PFCOUNT") ? ReadOnlyScript() : ["EVAL_RO", .. script[1..]];
    }

    private string[][] Several() => [.. Enumerable.Range(0, 1 + _random.Next(_random.Next(2) == 0 ? 2 : 12)).Select(_ => OnKeys())];

    /// <summary>Now and then it has one argument too few or too many.</summary>
    private string[] OnKeys()
    {
        var command = Draw(Shapes);

        // SPOP without its count would take different members on the two sides.
        if (_random.Next(30) > 0 || command[0] == "SPOP")
            return command;
        string[] changed = command.Length > 1 && _random.Next(2) == 0 ? command[..^1] : [.. command, "extra"];
        return Admits(changed) ? changed : command;
    }

    private string[] Draw(string[] shapes)
    {
        var command = Fill(Pick(shapes));
        return Admits(command) ? command : Draw(shapes);
    }

    private string[] Fill(string shape) => shape.Split('|') is [var start, var repeated]
        ? [.. Fill(start), .. Enumerable.Repeat(repeated, _random.Next(4)).SelectMany(Fill)]
        : [.. shape.Split(' ').SelectMany(Expand)];

    private IEnumerable<string> Expand(string word) => word switch
    {
        "f" => [_data.Member()],
        "padded" => [$"{_random.NextInt64()}".PadRight(900, 'x')],
        "long" => [_data.LongValue()],
        "bound" => [Pick(["(", "["]) + _data.Member()],
        "members" => _data.Members(),
        "pairs" => _data.Members().SelectMany(member => new[] { member, $"{_random.Next(100)}" }),
        "scored" => _data.Members().SelectMany(member => new[] { $"{100 + _random.Next(7)}", member }),
        "unscored" => _data.Members().SelectMany(member => new[] { "0", member }),
        "visitors" => Enumerable.Range(_random.Next(1_000_000), Pick([3, 400, 1650, 5000])).Select(number => $"visitor {number}"),
        "rising" => [RisingId()],
        "recent" => [RecentId()],
        "beyond" => [$"({RecentId()}"],
        "keys" => ManyKeys(),
        "keyed" => ManyKeys().SelectMany(key => new[] { key, "1" }),
        _ => Words.TryGetValue(word, out var choices) ? Fill(Pick(choices)) : [word],
    };

    /// <summary>Around the sizes at which a batch ends, and at which the primary works in slices.</summary>
    private IEnumerable<string> ManyKeys() =>
        Enumerable.Range(0, Pick([99, 100, 101, 128, 129, 300])).Select(number => $"n{number}");

    private T Pick<T>(T[] choices) => choices[_random.Next(choices.Length)];
}
