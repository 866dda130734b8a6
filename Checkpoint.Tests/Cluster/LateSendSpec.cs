using System.Collections.Concurrent;
using Akka.Actor;
using Akka.Event;
using Checkpoint.Actors.Node;

namespace Checkpoint.Tests.Cluster;

/// <summary>Akka logs an ERROR for a message that is sent after remoting has stopped. A clean stop has none.</summary>
public sealed class LateSendSpec
{
    [Fact(DisplayName = "Akka's own actors that send until their last moment have stopped before remoting does")]
    [Trait("Category", "Long")]
    public async Task System_actors()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (stays, leaves) = (cluster.Hosts[0], cluster.Hosts[1]);
        var system = (ExtendedActorSystem)leaves.System;
        var peer = system.ActorSelection($"{stays.Address}/deadLetters");
        var stopped = new ConcurrentQueue<string>();
        string[] parents = ["remote-watcher", "sharding"];
        foreach (var name in parents)
        {
            var parent = (ActorCell)((ActorRefWithCell)system.SystemGuardian.GetChild([name])).Underlying;
            await parent.AttachChild(Props.Create(() => new SendsAtItsEnd(peer, stopped)), isSystemService: true, "late")
                .Ask<ActorIdentity>(new Identify(name), TestCluster.Patience);
        }

        var errors = new Errors(system);

        await leaves.StopAsync();

        Assert.Equal(parents, stopped.Order(StringComparer.Ordinal));
        Assert.Empty(errors.Causes);
    }

    [Fact(DisplayName = "The watch of the seeds and the live page, which outlive the actors, send no hello after the host has left")]
    public async Task Hellos()
    {
        await using var cluster = await TestCluster.StartAsync(2);
        var (stays, leaves) = (cluster.Hosts[0], cluster.Hosts[1]);
        var errors = new Errors((ExtendedActorSystem)leaves.System);
        await leaves.StopAsync();

        SeedHellos.At(leaves.System, stays.Address).Tell("hello");

        Assert.Empty(errors.Causes);
    }

    private sealed class SendsAtItsEnd(ActorSelection peer, ConcurrentQueue<string> stopped) : UntypedActor
    {
        protected override void OnReceive(object message) => Unhandled(message);

        protected override void PostStop()
        {
            peer.Tell("the last message");
            stopped.Enqueue(Context.Parent.Path.Name);
        }
    }

    /// <summary>Not an actor, so it still hears errors when all actors have stopped.</summary>
    private sealed class Errors : MinimalActorRef
    {
        public Errors(ExtendedActorSystem system)
        {
            (Provider, Path) = (system.Provider, system.Provider.TempPath());
            system.EventStream.Subscribe(this, typeof(Error));
        }

        public override IActorRefProvider Provider { get; }

        public override ActorPath Path { get; }

        /// <summary>Of the sends that have failed.</summary>
        public ConcurrentQueue<string> Causes { get; } = new();

        protected override void TellInternal(object message, IActorRef sender)
        {
            if (message is Error { Cause: Akka.Remote.RemoteTransportException cause })
                Causes.Enqueue(cause.Message);
        }
    }
}
