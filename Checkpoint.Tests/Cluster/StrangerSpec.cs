using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using Checkpoint.Protocol;
using static Checkpoint.Tests.Cluster.Samples;

namespace Checkpoint.Tests.Cluster;

/// <summary>A member of the cluster that is no host: an application's actor system with a role of its own. The smallest cluster, where a majority is everybody.</summary>
[Trait("Category", "Long")]
public sealed class StrangerSpec
{
    private const int Names = 12;

    /// <summary>What went wrong with a message that came to the stranger, as its log has it.</summary>
    private readonly ConcurrentQueue<string> _heard = new();

    /// <summary>An open asks hosts of the view and nobody else; one that waited for a member that cannot answer would take seconds.</summary>
    private static readonly TimeSpan OpenMax = TimeSpan.FromSeconds(1.8);

    [Fact(DisplayName = "A member with another role joins, dies, joins again and leaves: new names open all the while, and a host can still join")]
    public async Task Other_role()
    {
        await using var cluster = await TestCluster.StartAsync(2, "checkpoint.views.remove-stranger-after = 1s");
        await using var application = await Application.AtAsync(cluster.Hosts[1]);
        await application.OpenAsync(Name("first"), Attributes()); // The first of everything takes its time, stranger or not.

        var first = await JoinAsync(cluster);
        await OpenNewAsync(application, "with it");
        Assert.True(_heard.IsEmpty, string.Join("\n", _heard));
        ((ExtendedActorSystem)first).Abort();
        await first.WhenTerminated.WaitAsync(TestCluster.Patience);
        await OpenNewAsync(application, "after its death");

        var second = await JoinAsync(cluster);
        await OpenNewAsync(application, "with another");
        var left = Akka.Cluster.Cluster.Get(second).LeaveAsync();
        await OpenNewAsync(application, "as it leaves");
        Assert.True(_heard.IsEmpty, string.Join("\n", _heard));
        await left.WaitAsync(TestCluster.Patience);
        await second.Terminate().WaitAsync(TestCluster.Patience);

        await cluster.AddAsync();
        await cluster.ServingAsync([.. cluster.Hosts]);
        await OpenNewAsync(application, "with one more host");
    }

    /// <summary>On a busy machine a few may be slow.</summary>
    private static async Task OpenNewAsync(Application application, string when)
    {
        List<string> slow = [];
        for (var index = 0; index < Names; index++)
        {
            var began = TimeProvider.System.GetTimestamp();
            await using var opened = await application.Client.OpenOrCreateAsync(Name("stranger"));
            var took = TimeProvider.System.GetElapsedTime(began);
            if (took > OpenMax)
                slow.Add($"{opened.Name} took {took.TotalSeconds:0.0} s");
        }

        Assert.True(slow.Count <= Names / 3, $"{when}: {string.Join(", ", slow)}");
    }

    /// <returns>When it is up, as it sees it itself.</returns>
    private async Task<ActorSystem> JoinAsync(TestCluster cluster)
    {
        var system = ActorSystem.Create("checkpoint", ConfigurationFactory.ParseString($$"""
            akka {
              loglevel = WARNING
              stdout-loglevel = OFF
              loggers = []
              actor.provider = cluster
              cluster.roles = ["application"]
              coordinated-shutdown {
                run-by-actor-system-terminate = off
                run-by-clr-shutdown-hook = off
                exit-clr = off
              }
              remote {
                enabled-transports = ["akka.remote.checkpoint-tcp"]
                checkpoint-tcp {
                  transport-class = "Checkpoint.Transport.SocketTransport, Checkpoint.Transport"
                  hostname = "127.0.0.1"
                  secret-file = "{{cluster.SecretPath}}"
                  role = member
                  applied-adapters = ["trttl"]
                }
              }
            }
            """));
        system.ActorOf(Props.Create(() => new Listener(_heard)));
        var up = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var member = Akka.Cluster.Cluster.Get(system);
        member.RegisterOnMemberUp(up.SetResult);
        member.Join(cluster.Hosts[0].Address);
        await up.Task.WaitAsync(TestCluster.Patience);
        return system;
    }

    private sealed class Listener : ReceiveActor
    {
        public Listener(ConcurrentQueue<string> heard)
        {
            Receive<LogEvent>(line =>
            {
                if (line.ToString().Contains("serializ", StringComparison.OrdinalIgnoreCase))
                    heard.Enqueue(line.ToString());
            });
            Receive<DeadLetter>(letter => heard.Enqueue(letter.ToString()), letter => letter.Recipient.Path.ToString().Contains("/user/checkpoint", StringComparison.Ordinal));
        }

        protected override void PreStart()
        {
            foreach (var type in new[] { typeof(Error), typeof(Warning), typeof(DeadLetter) })
                Context.System.EventStream.Subscribe(Self, type);
        }
    }
}
