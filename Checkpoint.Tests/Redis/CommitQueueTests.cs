using Checkpoint.Redis;
using Checkpoint.Tests.Transcripts;

namespace Checkpoint.Tests.Redis;

/// <summary>What no transcript can show, because it takes a second thread.</summary>
public sealed class CommitQueueTests
{
    [Fact(DisplayName = "A sweep drops an abandoned command, and does not read the batch that the thread pool is shortening")]
    public void Sweep_during_a_run()
    {
        var host = new QueueHost();
        var queue = new CommitQueue(host, TimeSpan.FromSeconds(30));
        List<QueueEffect> effects = [];
        queue.Add(WorkOf(host));
        queue.Add(WorkOf(host));
        queue.Step(QueueInput.Proceed.Instance, QueueTime.Of(host), effects);
        var running = Assert.IsType<QueueEffect.Run>(Assert.Single(effects)).Batch;
        var abandoned = WorkOf(host);
        queue.Add(abandoned);
        abandoned.Source.Abandon();

        // Another thread can see a list in this state while its last element is being removed.
        running.Works[1] = null!;
        queue.Step(new QueueInput.Sweep(), QueueTime.Of(host), effects);

        Assert.Equal([abandoned], effects.OfType<QueueEffect.Finish>().SelectMany(finish => finish.Works));
    }

    private static Work WorkOf(QueueHost host) =>
        new(_ => Reply.Ok, new(host, new(new(1 << 20)), () => false), host.Now, finished: null) { NeedsPool = true };
}
