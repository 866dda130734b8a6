using System.Text;
using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

public sealed class InterpreterPoolTests
{
    [Fact(DisplayName = "A script that is repeated keeps the interpreter, which still stops an endless loop")]
    public void Retry()
    {
        using var cluster = new FakeRedisCluster();
        using var pool = new InterpreterPool(cluster.Servers[0].Options, TimeProvider.System);
        var first = pool.Use(interpreter => interpreter);
        var input = new ScriptInput([], [], 0, new()) { OnMissing = Assert.Fail };

        Assert.Throws<MissingPageException>(() => Run("pcall(redis.call, 'get', 'k') return 1"));

        Assert.Same(first, pool.Use(interpreter => interpreter));
        Assert.Equal(new Reply.Number(2), Run("return 2"));
        Assert.Throws<LimitException>(() => Run("while true do end"));

        Reply Run(string text) =>
            new ScriptRun(Script.Of("", Encoding.ASCII.GetBytes(text)), input, _ => throw new MissingPageException()).On(pool);
    }
}
