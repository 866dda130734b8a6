namespace Checkpoint.Tests.Redis;

/// <summary>Answers where our numbers, times or Lua are not those of Redis. Each expected reply is that of redis-server.</summary>
public sealed class RedisAnswerTests : ConnectedRedisTests
{
    [Theory(DisplayName = "An expiration time after the year 2262 is kept")]
    [InlineData("SET k v EX 9999999999; TTL k", ":9999999999")]
    [InlineData("SET k v PXAT 253402300799999; PEXPIRETIME k", ":253402300799999")]
    [InlineData("SET k v PXAT 9183110399999; PEXPIREAT k 9183110400000 GT; PEXPIRETIME k", ":9183110400000")]
    [InlineData("SET k v EXAT 253402300799; EXPIREAT k 253402300800 GT", ":1")]
    [InlineData("SET k v EXAT 9007199254740991; EXPIRETIME k", ":9007199254740991")]
    public async Task Far_time(string commands, string reply) => Assert.EndsWith($"; {reply}", await Client.SayAsync(commands));

    [Theory(DisplayName = "Remainders and metatables are those of Lua 5.1")]
    [InlineData("return tostring(1 % 0.1)", "$0")]
    [InlineData("return tostring(2^60 % 1000)", "$0")]
    [InlineData("return {2 * 7 % -2^2 * 3, '7' % '4', 17 % (12 % 7) % 3, 5 % #'abc', -7 % 3}", "*[:-6, :3, :2, :2, :2]")]
    [InlineData("local class = {n = 1} local o = setmetatable({}, class) class.__index = class return o.n", ":1")]
    [InlineData("local m = {} local o = setmetatable({}, m) o.a = 1 m.__newindex = {} o.b = 2 return {o.a, m.__newindex.b}", "*[:1, :2]")]
    [InlineData("local m = {} local o = setmetatable({}, m) m.__tostring = function() return 'o' end return tostring(o)", "$o")]
    [InlineData("local m = {} local a, b = setmetatable({}, m), setmetatable({}, m) m.__eq = type return a == b", ":1")]
    [InlineData("local o = setmetatable({}, {__concat = function(a, b) return type(a) .. type(b) end}) return o .. 'x'", "$tablestring")]
    [InlineData("local o = setmetatable({}, {__concat = function(a, b) return type(a) .. type(b) end}) return 'x' .. o", "$stringtable")]
    [InlineData("local o = setmetatable({}, {__mod = function(a, b) return type(b) end}) return {o % 2, 2 % o}", "*[$number, $table]")]
    [InlineData("local n = 0 for _ in ipairs(setmetatable({1}, {__index = {1, 2}})) do n = n + 1 end return n", ":1")]
    [InlineData("return setmetatable({}, {__call = function(_, a, b) return a + b end})(1, 2)", ":3")]
    public async Task Lua(string script, string reply) => Assert.Equal(reply, $"{await Client.CallAsync("EVAL", script, "0")}");
}
