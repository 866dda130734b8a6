using Checkpoint.Trials.Peers;
using Checkpoint.Trials.Redis;

namespace Checkpoint.Tests.Redis;

/// <summary>Sends the same commands to a host and to Debian's Redis. CHECKPOINT_REDIS_SEEDS sets the number of seeds.</summary>
[Collection(SharedRedisHost.Name)]
[Trait("Category", "Long")]
public sealed class RedisComparisonSpecs(SharedRedisHost host)
{
    private static readonly string[] Scripts =
    [
        "return {1, 2.9, -2.9, 'a', true, false, {ok = 'fine'}, {err = 'BAD thing'}, {{}}, nil, 3}",
        "return {10/2 .. '', 'k' .. 10/2 .. 1/3 .. 2^53, tostring(10/2), tostring(1e15), 1 .. 2, 'a' .. 1 + 2, 'a' .. 'b' == 'ab'}",
        "return {'..', \"\\\"..\", [==[..]]..]==] --[[ ' ]] .. 4/2, -- \"\n (function(...) return select('#', ...) end)(1, 2)}",
        "return {string.format('%d %5.2f %s %x %%', 7/2, 1, 4/2, 255), string.len(10/2), ('hello'):sub(5/2), string.rep('ab', 5/2)}",
        "return {string.match('12:34', '(%d+):(%d+)')}",
        "local t = {} for k, v in ('a=1, b=2'):gmatch('(%w+)=(%w+)') do table.insert(t, 1, k .. v) end return t",
        "return {(string.gsub('a1b2', '%d', function(d) return d / 1 end)), (('ab'):gsub('a', {a = 4/2}))}",
        "return {string.find('a.b', '.', 1, true)}",
        "local t = {3, 1, 4/2} table.sort(t) return {table.concat(t, ','), table.getn(t), table.remove(t, 1), table.remove(t), unpack(t)}",
        "return {math.floor(7/2) .. '', math.pow(2, 10), math.max(ARGV[1], 3), 7 % 3, tonumber('ff', 16), tonumber('x') == nil}",
        "return tostring(tonumber(ARGV[1]) * 1000000000000 * 1000000000000)",
        "redis.call('set', KEYS[1], 10/2, 'px', ARGV[1] * 1000 / 1) return {redis.call('get', KEYS[1]), redis.call('incr', KEYS[1]) .. ''}",
        "redis.call('set', KEYS[1], 'kept')\nredis.call('incr', KEYS[1])",
        "return {redis.call('get', KEYS[1]), pcall(redis.call, 'incr', KEYS[1])}",
        "return {redis.sha1hex(''), redis.status_reply('A'), redis.error_reply('no'), redis.error_reply('-MY error'), _VERSION}",
        "local class = {} class.__index = class local o = setmetatable({}, class) class.n = 1 return {o.n, getmetatable(o) == class}",
        "return {xpcall(function() error('x', 0) end, function(e) return e .. '!' end)}",
        "error('wrong')", "return missing", "missing = 1", "redis.call()", "redis.call('get', {})",
        "return {cjson.encode({1, 2.5, 'a/\\n\"', true, {}, {a = cjson.null}}), cjson.encode('x'), cjson.encode({[1] = 1, [3] = 3})}",
        "local t = cjson.decode('{\"a\": [1, 2e1, \"\\\\u00e9\\\\ud83d\\\\ude00\", null]}') return {#t.a, t.a[2], t.a[3], t.a[4] == cjson.null}",
        "return {(pcall(cjson.decode, '{')), (pcall(cjson.decode, '[1] x')), (pcall(cjson.encode, 1/0)), (pcall(cjson.encode, type))}",
        "return {bit.band(255, 15), bit.bor(1, 2, 4), bit.bxor(5, 1), bit.bnot(0), bit.lshift(1, 31), bit.rshift(-1, 28), bit.arshift(-256, 4)}",
        "return {bit.tobit(2^32 + 5), bit.tohex(255), bit.tohex(-1, -4), bit.rol(1, 33), bit.ror(1, 1), bit.bswap(1)}",
        "return {redis.call('keys', 'ke?'), redis.call('scan', 0, 'match', 'ke?')}",
    ];

    [NeedsFact("redis-server", DisplayName = "Random commands and Lua 5.1 scripts get Redis's replies, in RESP2 and RESP3")]
    public async Task Same_replies()
    {
        await using var redis = await RedisServers.StartAsync("redis-server", Path.Combine(host.Cluster.Hosts.Directory, "r"), default);
        using RespClient ours = await host.Cluster.ConnectAsync(), theirs = await RespClient.ConnectAsync(redis.Port);
        List<string> differences = [];
        await CompareAsync("scripts", [.. Scripts.Select(script => new[] { "EVAL", script, "1", "key", "500" })]);
        var seeds = int.Parse(Environment.GetEnvironmentVariable("CHECKPOINT_REDIS_SEEDS") ?? "10");
        for (var seed = 1; seed <= seeds && differences.Count < 10; seed++)
        {
            foreach (var client in new[] { ours, theirs })
                await client.SayAsync($"HELLO {2 + (seed % 2)}; SELECT 1; FLUSHDB; SELECT 0; FLUSHDB");
            var random = new RandomCommands(seed);
            for (var pipeline = 0; pipeline < 300; pipeline++)
                await CompareAsync($"seed {seed}", [.. Enumerable.Range(0, 1 + (pipeline % 10)).SelectMany(_ => random.Next())]);
            var scripts = new RandomScripts(seed);
            await CompareAsync($"seed {seed}", [.. Enumerable.Range(0, 500).Select(_ => scripts.Next())]);
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences.Take(20)));

        async Task CompareAsync(string origin, string[][] commands) => differences.AddRange(
            from one in commands.Zip(await ours.PipelineAsync(commands), await theirs.PipelineAsync(commands))
            where RandomCommands.IsUnordered(one.First) ? Sorted(one.Second) != Sorted(one.Third) : !IsSame(one.Second, one.Third)
            select $"{origin}: {Short(string.Join(' ', one.First))}: ours {Short(one.Second)}, Redis's {Short(one.Third)}");
    }

    private static bool IsSame(RespValue ours, RespValue theirs) => (ours, theirs) switch
    {
        _ when $"{ours}" == $"{theirs}" => true,

        // Times, which the two servers have computed at different moments.
        ({ Kind: ':', Number: > 100_000 and < 1L << 43 }, { Kind: ':' }) => Math.Abs(ours.Number - theirs.Number) < 60_000,
        ({ Items: [{ Items: null } first, ..] }, { Items: not null }) when RandomCommands.IsField(first.Text) && PairsOf(ours) == PairsOf(theirs) => true,
        ({ Items: { } members }, { Items: not null }) when members.All(IsField) && ours.Kind == theirs.Kind && Sorted(ours) == Sorted(theirs) => true,
        ({ Items: { } left }, { Items: { } right }) =>
            (ours.Kind, left.Count) == (theirs.Kind, right.Count) && left.Zip(right, IsSame).All(same => same),
        _ => false,
    };

    /// <summary>In RESP3, HRANDFIELD has an array for each field and its value.</summary>
    private static bool IsField(RespValue value) => value.Items is [var field, _] ? IsField(field) : value.Kind == '$' && RandomCommands.IsField(value.Text);

    private static string PairsOf(RespValue hash) =>
        hash.Kind + string.Concat(hash.Items!.Chunk(2).Select(pair => $"{pair[0]}={pair[^1]}").Order());

    private static string Sorted(RespValue value) =>
        value.Items is null ? $"{value}" : $"[{string.Concat(value.Items.Select(Sorted).Order())}]";

    private static string Short(object value) => System.Text.RegularExpressions.Regex.Replace($"{value}", @"[xy]{9,}|\p{C}", "~");
}
