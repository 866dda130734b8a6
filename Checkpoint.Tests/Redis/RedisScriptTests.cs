namespace Checkpoint.Tests.Redis;

public sealed class RedisScriptTests : IDisposable
{
    private const string Instructions = "script-instructions-max";
    private const string Memory = "script-memory-max";

    private readonly FakeRedisCluster _cluster = new();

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
    public async Task Limits(string script, string limit)
    {
        using var client = await _cluster.ConnectAsync();

        var reply = await client.CallAsync("EVAL", $"redis.call('set', 'touched', 1) {script}", "0");

        Assert.Matches($"^ERR .*{limit}.*nothing was applied$", reply.Text);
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

    [Fact(DisplayName = "Usual patterns on long texts stay within the limit")]
    public async Task Patterns()
    {
        const string Script = "return {#('a'):rep(1e5):match('[a-zA-Z0-9]+'), #(('b'):rep(300) .. ':'):rep(3):match('(%w+):(%w+):(%w+)')}";
        using var client = await _cluster.ConnectAsync();

        Assert.Equal("*[:100000, :300]", $"{await client.CallAsync("EVAL", Script, "0")}");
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
    public async Task Leftovers(string script)
    {
        using var client = await _cluster.ConnectAsync();

        await client.CallAsync("EVAL", script, "0");

        Assert.Equal("$AfunctionB", await client.SayAsync("EVAL return(('a'):upper()..type(redis.call)..string.upper('b')) 0"));
    }
}
