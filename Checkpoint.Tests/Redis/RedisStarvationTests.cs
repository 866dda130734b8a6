using System.Text;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Simulation;
using Checkpoint.Tests.Transcripts;

namespace Checkpoint.Tests.Redis;

/// <summary>A command ends although other clients, which are served all the time, never leave it a quiet moment.</summary>
public sealed class RedisStarvationTests : ConnectedRedisTests
{
    private const long Millisecond = AisTime.NanosecondsPerMillisecond;

    [Theory(DisplayName = "A host gets its turn at a hot key, however slow its link to the primary is")]
    [InlineData(20)]
    [InlineData(300)]
    [InlineData(3000)]
    public void Slow_link(int roundTripMilliseconds)
    {
        var host = new QueueHost();
        var queue = new VerifiedQueue(host, TimeSpan.FromSeconds(30));
        var priority = new RetryPriority();
        var session = new SessionId(Guid.NewGuid());
        var rivalWrite = new ContentOp.Transaction([], [new ContentOp.Set("n", "7"u8.ToArray(), AisTime.End)]);
        var increment = WorkOf(host, "INCR", "n");
        queue.Add(increment);
        var commits = 0;

        for (; queue.Step(QueueInput.Proceed.Instance, QueueTime.Of(host)) is [QueueEffect.Commit commit]; commits++)
        {
            for (var arrival = host.Now + (roundTripMilliseconds * Millisecond); host.Now < arrival; host.Now += 10 * Millisecond)
            {
                priority.Tick(host.Now);
                if (!priority.MustYield(host.Incarnation, session: default, rivalWrite))
                    host.Apply(rivalWrite);
            }

            var status = host.Apply(commit.Transaction);
            priority.OnChecked(host.Incarnation, session, commit.Transaction, status, host.Now, expiryTime: null);
            queue.Step(new QueueInput.Answered(commit.Batch, new(0, status)), QueueTime.Of(host));
        }

        Assert.Equal((new Reply.Number(8), 4), (increment.Reply, commits));
    }

    [Theory(DisplayName = "A script ends although the name of its key has changed after each lookup")]
    [InlineData("get", "$1")]
    [InlineData("incr", ":2")]
    public async Task Moving_name(string command, string reply)
    {
        const int MovesMax = 200;
        await Client.SayAsync("MSET latest job0 job0 1");
        var moves = 0;
        Host.IsAlwaysPending = true;
        Host.OnLookup = () =>
        {
            if (moves == MovesMax)
                return;
            moves++;
            Cluster.Content["zero"].Put(new($"job{moves}"), "1"u8.ToArray());
            Cluster.Content["zero"].Put(new("latest"), Encoding.ASCII.GetBytes($"job{moves}"));
        };

        var replies = await Client.SayAsync($"EVAL return(redis.call('{command}',redis.call('get','latest'))) 0; STRLEN latest");

        Assert.StartsWith($"{reply}; :", replies);
        Assert.InRange(moves, 1, 10);
    }

    [Theory(DisplayName = "A large reply gets room although the user's other connections never stop sending large requests")]
    [InlineData(2, 950)]
    [InlineData(12, 600)]
    public void Large_reply(int senderCount, int replyKibibytes)
    {
        const int RequestBytes = 150 << 10;
        var budget = new BufferBudget(1 << 20);
        var senders = Enumerable.Range(0, senderCount).Select(_ => new BufferShare(budget)).ToList();
        senders.ForEach(sender => sender.SetRequests(RequestBytes));
        BufferShare[] readers = [new(budget), new(budget), new(budget)];
        foreach (var reader in readers)
            _ = reader.ReserveAsync(0, replyKibibytes << 10, CancellationToken.None);

        foreach (var sender in Enumerable.Repeat(senders, 100).SelectMany(round => round))
        {
            sender.SetRequests(0);
            sender.SetRequests(budget.IsFull ? BufferBudget.FreeBytes + 1 : RequestBytes);
        }

        // The last one stays out, because only one reply at a time may exceed the budget.
        Assert.Equal((replyKibibytes * 1024L, 0L), (readers[0].Bytes, readers[^1].Bytes));
    }

    private static Work WorkOf(QueueHost host, params string[] words)
    {
        var arguments = Array.ConvertAll(words, Encoding.ASCII.GetBytes);
        var caller = new Caller("user", MayWrite: true, Scripts: null!, new(MayPublish: false, IsSelected: true, (_, _) => 0));
        var source = new CommandSource(host, new(new(1 << 20)), () => false);
        return new(keys => KeyCommand.Find(arguments[0])!.Run(new(keys, arguments, caller)), source, host.Now, finished: null);
    }
}
