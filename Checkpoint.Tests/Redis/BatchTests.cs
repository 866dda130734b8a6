using Checkpoint.Redis;

namespace Checkpoint.Tests.Redis;

public sealed class BatchTests
{
    [Fact(DisplayName = "X5: a batch that leaves out a command leaves out all behind it, so that none overtakes")]
    public void No_gap()
    {
        var source = new CommandSource(TimeProvider.System, new(new(long.MaxValue)), () => false);
        var works = Enumerable.Range(0, 3).Select(_ => new Work(_ => Reply.Ok, source, beganAt: 0, finished: null)).ToList();
        var batch = new Batch([.. works]);

        batch.EndBefore(work => work == works[1]);

        Assert.Equal([works[0]], batch.Works);
    }
}
