namespace Checkpoint.Tests.Redis;

public sealed class RedisScriptTests : IDisposable
{
    private const string Instructions = "script-instructions-max";
    private const string Memory = "script-memory-max";

    private readonly FakeRedisCluster _cluster = new(1, "checkpoint.sessions.in-flight-max=16MiB");

    public void Dispose() => _cluster.Dispose();

    [Theory(DisplayName = "A script that exceeds a limit is stopped, changes nothing, and leaves the host serving")]
    [InlineData("while true do end", Instructions)]
    [InlineData("while true do pcall(function() while true do end end) end", Instructions)]
    [InlineData("local function spin() while true do end end xpcall(spin, spin)", Instructions)]
    [InlineData("return ('a'):rep(5000):find('.-.-.-.-b')", Instructions)]
    [InlineData("return string.gsub(('a'):rep(40), ('a?'):rep(40) .. ('a'):rep(40), '')", Instructions)]
    [InlineData("return string.find(('a'):rep(1e6), ('a'):rep(1e5) .. 'b', 1, true)", Instructions)]
    [InlineData("local function f() while true do pcall(f) end end f()", Instructions)]
    [InlineData("pcall(string.rep, 'x', 1e9)", Memory)]
    [InlineData("return (':'):rep(500):match('(%p+):(%p+):([]:]+):(.+)x')", Instructions)]
    [InlineData("table.insert({}, -2^50, 1)", Instructions)]
    [InlineData("return unpack({}, 1, 2^50)", Instructions)]
    [InlineData("local s = 'x' while true do s = s .. s end", Memory)]
    [InlineData("return string.rep('x', 1e9)", Memory)]
    [InlineData("redis.call('set', 'k', ('x'):rep(1e6)) local t = {} for i = 1, 99 do t[i] = redis.call('get', 'k') end", Memory)]
    [InlineData("local t = {1} for i = 1, 50 do t = {t, t} end return t", Memory)]
    [InlineData("local t = {} t[1] = t return t", "nested")]
    [InlineData("local t = {('x'):rep(99)} for i = 1, 50 do t = {t, t} end pcall(cjson.encode, t)", Memory)]
    [InlineData("pcall(cjson.decode, '[' .. ('{},'):rep(3e5) .. '1]')", Memory)]
    [InlineData("local text = cjson.encode({('x'):rep(1e5)}) while true do cjson.decode(text) end", Instructions)]
    [InlineData("local t = {} for i = 1, 9 do t[i] = t end pcall(cmsgpack.pack, t)", Instructions)]
    [InlineData("local t = {('x'):rep(1e5)} t[2] = t t[3] = t pcall(cmsgpack.pack, t)", Memory)]
    [InlineData(@"pcall(cmsgpack.unpack, '\221\255\255\255\255' .. ('\144'):rep(3e5))", Memory)]
    [InlineData("local text = cmsgpack.pack(('x'):rep(1e5)) while true do cmsgpack.unpack(text) end", Instructions)]
    [InlineData("local s = ('x'):rep(1e6) pcall(struct.pack, 'sssss', s, s, s, s, s)", Memory)]
    [InlineData("local s, t = ('x'):rep(1e6), {} for i = 1, 9 do t[i] = struct.unpack('c999999', s) end", Memory)]
    [InlineData("pcall(struct.size, (' '):rep(11e5))", Instructions)]
    [Trait("Category", "Long")]
    public async Task Limits(string script, string limit)
    {
        using var client = await _cluster.ConnectAsync();

        var reply = await client.CallAsync("EVAL", $"redis.call('set', 'touched', 1) {script}", "0");

        Assert.Matches($"^LIMIT .*{limit}.*nothing was applied$", reply.Text);
        Assert.Equal(":0", await client.SayAsync("EVAL return(redis.call('exists','touched')) 0"));
    }

    [Theory(DisplayName = "The scripts of one EXEC share their limits")]
    [InlineData("for i = 1, 1e5 do end", Instructions)]
    [InlineData("return ('x'):rep(1e6)", Memory)]
    public async Task Transaction(string script, string limit)
    {
        using var client = await _cluster.ConnectAsync();

        var replies = await client.PipelineAsync([["MULTI"], .. Enumerable.Repeat<string[]>(["EVAL", script, "0"], 20), ["EXEC"]]);

        Assert.Contains(limit, replies[^1].Text);
    }

    [Theory(DisplayName = "A compiled script keeps nothing of its last run")]
    [InlineData("local old = rawget(_G, 'kept') rawset(_G, 'kept', 1) return old")]
    [InlineData("local old = redis.kept redis.kept = 1 return old")]
    [InlineData("local old = rawget(_ENV, 'kept') _ENV = { kept = 1, rawget = rawget } return old")]
    [InlineData("local old = rawget(__join, 'kept') rawset(__join, 'kept', 1) return old")]
    public async Task Runs_are_apart(string script)
    {
        using var client = await _cluster.ConnectAsync();

        var replies = await client.PipelineAsync(["EVAL", script, "0"], ["EVAL", script, "0"]);

        Assert.Equal("$(nil); $(nil)", string.Join("; ", replies));
    }

    [Fact(DisplayName = "Compiled scripts are bounded, and take none of the memory of the next script")]
    [Trait("Category", "Long")]
    public async Task Compiled_scripts()
    {
        using var client = await _cluster.ConnectAsync();
        for (var number = 0; number < 40; number++)
        {
            await client.CallAsync("EVAL", $"return {number}, [[{new string('x', 200_000)}]]", "0");
            Assert.Equal(":1400000", await client.SayAsync("EVAL return#('x'):rep(14e5) 0"));
        }

        Assert.Contains(Memory, await client.SayAsync("EVAL return#('x'):rep(25e5) 0"));
    }

    [Fact(DisplayName = "Usual patterns on long texts stay within the limit")]
    public async Task Patterns()
    {
        const string Script = "return {#('a'):rep(1e5):match('[a-zA-Z0-9]+'), #(('b'):rep(300) .. ':'):rep(3):match('(%w+):(%w+):(%w+)')}";
        using var client = await _cluster.ConnectAsync();

        Assert.Equal("*[:100000, :300]", $"{await client.CallAsync("EVAL", Script, "0")}");
    }

    [Theory(DisplayName = "Ordinary patterns work on 64 KiB, within the default limits")]
    [InlineData("return #(' ' .. text .. ' '):match('^%s*(.-)%s*$')", 65_535)]
    [InlineData("return #text:gsub('^%s+', ''):gsub('%s+$', '')", 65_535)]
    [InlineData("local n = 0 for key, value in text:gmatch('(%w+)=([^,]*)') do n = n + 1 end return n", 4096)]
    [InlineData("local n = 0 for part in text:gmatch('(.-), ') do n = n + 1 end return n", 4096)]
    [InlineData("return #text:gsub('[^%w]', function(c) return string.format('%%%02X', c:byte()) end)", 98_304)]
    [InlineData("return #text:gsub('(%w+)=(%w+)', '%2=%1')", 65_536)]
    [InlineData("return #text:gsub('.', {a = 'bb'})", 73_728)]
    [InlineData("return #text:match('^(.*),(.*)$')", 65_534)]
    [InlineData("return #('{' .. text .. '}'):match('%b{}')", 65_538)]
    [InlineData("return text:find('\"id\":%s*\"(.-)\"') or 0", 0)]
    [Trait("Category", "Long")]
    public async Task Long_texts(string script, int result)
    {
        using var cluster = new FakeRedisCluster(
            1, "checkpoint.redis.script-instructions-max=10000000", "checkpoint.redis.script-memory-max=16MiB");
        using var client = await cluster.ConnectAsync();
        var text = string.Concat(Enumerable.Repeat("name=Ann Black, ", 4096));

        Assert.Equal($":{result}", $"{await client.CallAsync("EVAL", $"local text = ARGV[1] {script}", "0", text)}");
    }

    [Fact(DisplayName = "A script decodes and encodes a job of 2 MB that is full of escapes, as Laravel's queue does")]
    public async Task Large_json()
    {
        const string Script = "local job = cjson.decode(ARGV[1]) job.attempts = job.attempts + 1 return #cjson.encode(job)";
        using var cluster = new FakeRedisCluster(1, "checkpoint.redis.request-max=16MiB", "checkpoint.redis.script-memory-max=16MiB");
        using var client = await cluster.ConnectAsync();
        var job = $$"""{"attempts":0,"command":"{{string.Concat(Enumerable.Repeat("""s:1:\"a\";""", 200_000))}}"}""";

        Assert.Equal($":{job.Length}", $"{await client.CallAsync("EVAL", Script, "0", job)}");
    }

    [Theory(DisplayName = "Numbers and tables are converted as in Redis 7.2")]
    [InlineData("redis.call('set', 'k', 0.1) return redis.call('get', 'k')", "$0.1", "$0.1")]
    [InlineData("return redis.call('incrby', 'k', 1e17)", ":100000000000000000", ":200000000000000000")]
    [InlineData("return redis.call('echo', 1e21) .. redis.call('echo', 1.5e-7)", "$1e+211.5e-7", "$1e+211.5e-7")]
    [InlineData("return {double = 1.5}", "$1.5", ",1.5")]
    [InlineData("return {big_number = '12'}", "$12", "(12")]
    [InlineData("return {map = {a = 1}}", "*[$a, :1]", "%[$a, :1]")]
    [InlineData("return {set = {a = true}}", "*[$a]", "~[$a]")]
    [InlineData("return {verbatim_string = {format = 'md', string = 'a'}}", "$a", "=md :a")]
    [Trait("Category", "Long")]
    public async Task Conversions(string script, string inResp2, string inResp3)
    {
        using var client = await _cluster.ConnectAsync();

        var replies = await client.PipelineAsync(["EVAL", script, "0"], ["HELLO", "3"], ["EVAL", script, "0"]);

        Assert.Equal((inResp2, inResp3), ($"{replies[0]}", $"{replies[2]}"));
    }

    [Theory(DisplayName = "Scripts follow Lua 5.1 where 5.4 differs")]
    [InlineData("local t = {} for part in ('a,b'):gmatch('[^,]*') do t[#t + 1] = part end return t", "*[$a, $, $b, $]")]
    [InlineData("return (('abc'):gsub('%w*', '-'))", "$--")]
    [InlineData("return \"a\\-b\\x41\\\\-\"", "$a-bx41\\-")]
    [InlineData("return {('a\\0b'):find('%z')}", "*[:2, :2]")]
    [InlineData("return tostring(9223372036854775807 + 1)", "$9.2233720368548e+18")]
    [InlineData("return tostring('4294967296' * '4294967296')", "$1.844674407371e+19")]
    [InlineData("return math.max(-0, -1) .. math.ceil(-0.5)", "$-0-0")]
    [InlineData("local remainder = 1 % 0 return remainder ~= remainder", ":1")]
    [Trait("Category", "Long")]
    public async Task Version(string script, string reply)
    {
        using var client = await _cluster.ConnectAsync();

        Assert.Equal(reply, $"{await client.CallAsync("EVAL", script, "0")}");
    }

    [Theory(DisplayName = "A script that is in use stays in the cache while more one-off scripts pass than it holds")]
    [InlineData("EVAL return({0}) 0", 1100)]
    [InlineData("SCRIPT LOAD return({0})", 100)]
    public async Task Cache(string oneOff, int betweenUses)
    {
        using var client = await _cluster.ConnectAsync();
        var hash = (await client.CallAsync("SCRIPT", "LOAD", "return 'kept'")).Text;

        foreach (var numbers in Enumerable.Range(0, 1100).Chunk(betweenUses))
        {
            await client.SayAsync(string.Join("; ", numbers.Select(number => oneOff.Replace("{0}", $"{number}"))));
            Assert.Equal("$kept", await client.SayAsync($"EVALSHA {hash} 0"));
        }

        Assert.Equal("*[:0]", await client.SayAsync($"SCRIPT EXISTS {Checkpoint.Redis.Script.HashOf("return(0)"u8.ToArray())}"));
    }

    [Fact(DisplayName = "Scripts that a client sends with EVAL before it names them find room in a cache that is full of loaded ones")]
    public async Task Cache_full_of_loaded()
    {
        using var client = await _cluster.ConnectAsync();
        await client.SayAsync(string.Join("; ", Enumerable.Range(0, 1000).Select(number => $"SCRIPT LOAD return({number})")));

        await client.SayAsync("EVAL return('a') 0; EVAL return('b') 0");

        Assert.Equal("$a", await client.SayAsync($"EVALSHA {Checkpoint.Redis.Script.HashOf("return('a')"u8.ToArray())} 0"));
    }

    [Fact(DisplayName = "A script has no way to files, processes, the debugger or compiled code")]
    public async Task Sandbox()
    {
        using var client = await _cluster.ConnectAsync();

        foreach (var name in "io os package require debug load loadstring loadfile dofile print warn coroutine collectgarbage".Split())
            Assert.Contains("nonexistent global variable", await client.SayAsync($"EVAL return({name}) 0"));
        Assert.Equal("$(nil)", $"{await client.CallAsync("EVAL", "return (string.dump or ('').dump or getmetatable('')) and 1", "0")}");
        Assert.Contains("binary chunk", await client.SayAsync("EVAL \u001bLuaT 0"));
    }

    [Theory(DisplayName = "A script leaves nothing behind for the next one")]
    [InlineData("string.upper = nil redis.call = nil rawset(_G, 'type', 1)")]
    [InlineData("getmetatable('').__index.upper = nil")]
    [InlineData("setmetatable(__join, nil)")]
    [InlineData("setmetatable({}, {__gc = function() while true do end end}) return #('x'):rep(15e5)")]
    [InlineData("local function deep() return string.gsub('a', 'a', deep) end deep()")]
    [InlineData("return string.rep('', 1e18)")]
    [Trait("Category", "Long")]
    public async Task Leftovers(string script)
    {
        using var client = await _cluster.ConnectAsync();

        await client.CallAsync("EVAL", script, "0");

        Assert.Equal("$AfunctionB", await client.SayAsync("EVAL return(('a'):upper()..type(redis.call)..string.upper('b')) 0"));
    }
}
