using System.Reflection;
using Akka.Actor;
using Akka.Remote;
using Akka.Remote.Transport;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Tests.Cluster;

/// <summary>One host of a <see cref="TestCluster"/>.</summary>
public sealed class TestHost(string name, CheckpointNode node, NodeKit kit, FaultSwitch faults)
{
    private static long _lastNumber;

    public string Name => name;

    public CheckpointNode Node => node;

    public ActorSystem System => node.System;

    public NodeKit Kit => kit;

    /// <summary>Can be set in a cluster that <see cref="TestCluster.HasFaults"/>.</summary>
    public FaultSwitch Faults => faults;

    public HostId Id => node.Services.Self;

    public Address Address => Akka.Cluster.Cluster.Get(System).SelfAddress;

    public bool IsRunning => !System.WhenTerminated.IsCompleted;

    private bool IsStopping => !IsRunning || CoordinatedShutdown.Get(System).ShutdownReason is not null;

    /// <summary>A deadline this far from now, in the host's clock.</summary>
    public long Deadline(double seconds = 20) => node.Services.Clock.GetTimestamp() + (long)(seconds * AisTime.NanosecondsPerSecond);

    /// <summary>A number that no other command of this process has.</summary>
    public static ulong NextNumber() => (ulong)Interlocked.Increment(ref _lastNumber);

    /// <summary>Asks the host's agent; the answer must be of this type.</summary>
    public async Task<T> AskAsync<T>(ReplicaAgentProtocol.ICommand command, double patienceSeconds = 60)
        where T : ReplicaAgentProtocol.IReply
    {
        var reply = await node.Services.Agent.Ask<ReplicaAgentProtocol.IReply>(command, TimeSpan.FromSeconds(patienceSeconds));
        Assert.Equal(command.Number, reply.Number);
        return Assert.IsType<T>(reply);
    }

    /// <summary>Waits until the host has learned of its eviction. The journal's news races with Akka's, and a real host exits alike for both.</summary>
    public async Task EvictedAsync()
    {
        await Task.WhenAny(node.Exit, System.WhenTerminated).WaitAsync(TestCluster.Patience);
        object? why = node.Exit.IsCompleted ? await node.Exit : CoordinatedShutdown.Get(System).ShutdownReason;
        Assert.True(why is NodeExit.LeftOut or NodeExit.Removed or CoordinatedShutdown.ClusterDowningReason, $"{Name} has ended for {why}");
    }

    /// <summary>Ends as a crash: no goodbye, its port is closed.</summary>
    public async Task KillAsync()
    {
        ((ExtendedActorSystem)System).Abort();
        await System.WhenTerminated.WaitAsync(TestCluster.Patience);
    }

    /// <summary>Leaves gracefully.</summary>
    public async Task StopAsync()
    {
        await CoordinatedShutdown.Get(System).Run(CoordinatedShutdown.ClrExitReason.Instance).WaitAsync(TestCluster.Patience);
        await System.Terminate().WaitAsync(TestCluster.Patience);
    }

    /// <summary>Cuts, or heals, what this host takes from the other, and over Akka.Remote also what it sends.</summary>
    internal Task ThrottleAsync(TestHost other, bool cut)
    {
        faults.Cut(HostIds.Of(other.Address), cut);
        return ThrottleAkkaAsync(other, cut);
    }

    /// <summary>The same for Akka.Remote alone, so that replication continues.</summary>
    internal async Task ThrottleAkkaAsync(TestHost other, bool cut)
    {
        // The remoting's transport is internal; its management command is the documented way to the failure injector.
        var provider = ((ExtendedActorSystem)System).Provider;
        var transport = (RemoteTransport)provider.GetType().GetProperty("Transport", BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance)!
            .GetValue(provider)!;
        ThrottleMode mode = cut ? Blackhole.Instance : Unthrottled.Instance;
        var done = transport.ManagementCommand(new SetThrottle(other.Address, ThrottleTransportAdapter.Direction.Both, mode));
        await Task.WhenAny(done, System.WhenTerminated);
        // An evicted host may be stopping. Its remoting ends before its system does, and then refuses the command or never answers.
        Assert.True(IsStopping || await done, $"the failure injector of {Name} did not take {mode}");
    }

    public override string ToString() => $"{Name} ({HostIds.Of(Address)})";
}
