namespace Checkpoint.Tests.Redis;

/// <summary>The libraries cmsgpack and struct. <see cref="RedisScriptTests"/> has their limits of memory and instructions.</summary>
[Trait("Category", "Long")]
public sealed class RedisPackingTests : IDisposable
{
    private readonly FakeRedisCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Theory(DisplayName = "Values are packed and unpacked")]
    [InlineData(@"cmsgpack.pack({1, {a = -200}}, 1.5, nil) == '\146\1\129\161a\209\255\56\202\63\192\0\0\192'", ":1")]
    [InlineData(@"cmsgpack.unpack('\147\1\192\161a')[3]", "$a")]
    [InlineData(@"type(cmsgpack.unpack(('\129\1'):rep(1000) .. '\1'))", "$table")]
    [InlineData("select('#', cmsgpack.unpack(('a'):rep(8000)))", ":8000")]
    [InlineData("cmsgpack.unpack_one('abc', 2)", ":-1, :99")]
    [InlineData("cmsgpack.unpack_limit('abc', 2)", ":2, :97, :98")]
    [InlineData(@"struct.pack('>!2bhs', 1, -2, 10 / 2) == '\1\0\255\2545\0', struct.size('!bd')", ":1, :16")]
    [InlineData("struct.unpack('dLc0', struct.pack('dLc0', 7, 3, 'abc'))", ":7, $abc, :20")]
    [InlineData("struct.unpack('i9', struct.pack('i9', -300))", ":-300, :10")]
    public async Task Results(string expressions, string results)
    {
        using var client = await _cluster.ConnectAsync();

        Assert.Equal($"*[{results}]", $"{await client.CallAsync("EVAL", $"return {{{expressions}}}", "0")}");
    }

    [Theory(DisplayName = "Bad input raises an error that the script can catch")]
    [InlineData(@"cmsgpack.unpack, '\219\255\255\255\255'", "Missing bytes")]
    [InlineData(@"cmsgpack.unpack, '\221\255\255\255\255'", "Missing bytes")]
    [InlineData(@"cmsgpack.unpack, '\223\127\255\255\255'", "Missing bytes")]
    [InlineData(@"cmsgpack.unpack, ('\145'):rep(1e6)", "1000 levels")]
    [InlineData(@"cmsgpack.unpack, ('\129'):rep(1e6)", "1000 levels")]
    [InlineData(@"cmsgpack.unpack, '\129\192\1'", "index is nil")]
    [InlineData(@"cmsgpack.unpack, '\129\202\255\255\255\255\1'", "index is NaN")]
    [InlineData("cmsgpack.unpack, ('a'):rep(8001)", "too many results")]
    [InlineData("cmsgpack.unpack_one, 'a', 2^32", "greater than input length")]
    [InlineData("cmsgpack.unpack_limit, 'a', 1, -1/0", "Invalid request")]
    [InlineData("struct.pack, 'c2147483647', 'a'", "too short")]
    [InlineData("struct.pack, 'i2147483647', 1", "larger than limit")]
    [InlineData("struct.pack, ('b'):rep(99), 1", "number expected")]
    [InlineData("struct.size, 'c2147483648'", "overflow")]
    [InlineData("struct.unpack, 's', 'a', 1/0", "too short")]
    [InlineData(@"struct.unpack, 'bc0', '\255'", "too short")]
    [InlineData(@"struct.unpack, 'Lc0', ('\255'):rep(9)", "too short")]
    [InlineData("struct.unpack, 'c0', 'a', 1", "previous size")]
    [InlineData("struct.unpack, ('i0'):rep(1e5), ''", "too many results")]
    public async Task Errors(string call, string error)
    {
        using var client = await _cluster.ConnectAsync();

        var reply = await client.CallAsync("EVAL", $"return select(2, pcall({call}))", "0");

        Assert.Equal('$', reply.Kind);
        Assert.Contains(error, reply.Text);
    }
}
