using Akka.Actor;
using Akka.Configuration;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Configuration;
using Checkpoint.Actors.Diagnostics;
using Checkpoint.Actors.Node;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Checkpoint.Actors.Checkpoints.CheckpointProtocol;

namespace Checkpoint.Tests.Actors.Checkpoints;

/// <summary>One entity, with stand-ins for its agent and for the session registries of hosts A, B and C, on a clock of the test's own.</summary>
public abstract class EntityTestKit(Config config) : TestKit(config.WithFallback(Base()), $"entity-{Guid.NewGuid():N}")
{
    /// <summary>Real time: only how long a broken test takes to fail.</summary>
    protected static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly Dictionary<HostId, StandInRegistry> _registries = [];
    private StandInAgent? _agent;
    private TestProbe? _region;
    private TestProbe? _waker;
    private IActorRef? _lostCommands;
    private int _incarnations;
    private ulong _number = 100;

    private protected FakeTimeProvider Clock { get; } = new(new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero));

    /// <summary>Of the entity's host: its wall clock may be set, which <see cref="Clock"/> cannot.</summary>
    private protected FaultSwitch Faults { get; } = new(FaultSettings.None);

    private protected StandInAgent Agent => _agent ??= new StandInAgent(CreateTestProbe("agent"));

    private protected TestProbe Region => _region ??= CreateTestProbe("shard");

    private protected TestProbe Waker => _waker ??= CreateTestProbe("waker");

    private protected CheckpointEntityOptions Options { get; set; } =
        CheckpointEntityOptions.From(Akka.Configuration.Config.Empty) with { AbsentLinger = TimeSpan.FromHours(1), PassivateAfter = TimeSpan.FromDays(1000) };

    private protected bool IsCountingLosses { get; set; }

    private protected IActorRef Entity { get; private set; } = ActorRefs.Nobody;

    /// <summary>A deadline this far from now, by the entity's monotonic clock.</summary>
    private protected long After(int seconds) => NanosecondClock.Of(Clock).GetTimestamp() + (seconds * Some.Second);

    private protected StandInRegistry Registry(HostId host)
    {
        if (!_registries.TryGetValue(host, out var registry))
            _registries[host] = registry = new StandInRegistry(CreateTestProbe($"sessions-{host.Uid}"), host);
        return registry;
    }

    /// <summary>Returns when it listens: a dead letter that comes before its start is answered by nobody.</summary>
    internal static IActorRef StartLostCommands(TestKitBase kit, ActorPath shard, IActorRef? admission = null)
    {
        var lostCommands = kit.Sys.ActorOf(LostCommands.Props(shard, admission ?? ActorRefs.Nobody, new()));
        var asker = kit.CreateTestProbe();
        asker.Send(lostCommands, new Identify(null));
        asker.ExpectMsg<ActorIdentity>(Patience);
        return lostCommands;
    }

    /// <param name="home">The host that it is on; A unless told.</param>
    private protected void StartEntity(HostId? home = null)
    {
        foreach (var host in new[] { Some.A, Some.B, Some.C })
            Registry(host);
        _lostCommands ??= StartLostCommands(this, Region.Ref.Path);
        var node = new NodeServices(home ?? Some.A, "node", new FaultyClock(Clock, Faults)) { Agent = Agent.Ref, ProvesUnwritten = failure => failure is UnwrittenException };
        Entity = Region.ChildActorOf(CheckpointActor.Props(
            CheckpointEntityId.Of(Some.Name),
            node with { IsCountingLosses = () => IsCountingLosses },
            Options,
            host => _registries[host].Ref,
            () => Some.Incarnation(Interlocked.Increment(ref _incarnations)),
            Waker.Ref,
            ActorRefs.Nobody));
    }

    /// <summary>As a host's death would: nothing is finished.</summary>
    private protected async Task KillEntityAsync()
    {
        var watcher = CreateTestProbe();
        watcher.Watch(Entity);
        Sys.Stop(Entity);
        await watcher.ExpectTerminatedAsync(Entity, Patience);
    }

    private protected async Task RestartEntityAsync()
    {
        await KillEntityAsync();
        StartEntity();
    }

    /// <summary>The clock stands still meanwhile, so a slow journal uses up no retention and no grace.</summary>
    private protected Task<IReply> AskAsync(CheckpointCommand command) => Entity.Ask<IReply>(command, Patience);

    private protected async Task<Opened> OpenedAsync(Open open) => Assert.IsType<Opened>(await AskAsync(open));

    private protected async Task RefusedAsync(AisStatus status, CheckpointCommand command) =>
        Assert.Equal(status, Assert.IsType<Refused>(await AskAsync(command)).Status);

    private protected async Task DoneAsync(CheckpointCommand command) => Assert.IsType<Done>(await AskAsync(command));

    private protected Task<IReply> DescribeAsync() => AskAsync(new Describe(Some.Name, ++_number, Some.NoDeadline));

    private protected async Task<IReadOnlyList<Opener>> OpenersAsync() => Assert.IsType<Described>(await DescribeAsync()).Openers;

    /// <summary>Time passes in small steps, and the entity has dealt with each.</summary>
    private protected async Task PassAsync(TimeSpan time)
    {
        for (var i = 0; i < 20; i++)
        {
            await SettleAsync();
            Clock.Advance(time / 20);
        }

        await SettleAsync();
    }

    /// <summary>Time passes until it is so.</summary>
    private protected Task EventuallyAsync(Func<bool> isSo, string what) => UntilAsync(isSo, what, TimeSpan.FromMilliseconds(10));

    /// <summary>It is so at last, whatever the journal takes on a busy machine: the entity's clock stands still.</summary>
    private protected Task HappensAsync(Func<bool> isSo, string what) => UntilAsync(isSo, what, TimeSpan.Zero);

    private async Task UntilAsync(Func<bool> isSo, string what, TimeSpan step)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (!isSo())
        {
            Assert.True(TimeProvider.System.GetElapsedTime(started) < Patience, "in vain: " + what);
            await SettleAsync();
            Clock.Advance(step);
        }
    }

    /// <summary>What was in the mailboxes of entity, agent and registries has been handled, and what came of it, too.</summary>
    private protected async Task SettleAsync()
    {
        for (var i = 0; i < 3; i++)
        {
            await AnswersAsync(Entity);
            await AnswersAsync(Agent.Ref);
        }
    }

    /// <summary>What comes to an actor in the moment of its end may be lost; asked again, Akka answers for it.</summary>
    private static async Task AnswersAsync(IActorRef actor)
    {
        var started = TimeProvider.System.GetTimestamp();
        while (true)
        {
            try
            {
                await actor.Ask<ActorIdentity>(new Identify(null), Patience / 10);
                return;
            }
            catch (AskTimeoutException) when (TimeProvider.System.GetElapsedTime(started) < Patience)
            {
                // The next one tells whether it has ended.
            }
        }
    }

    internal static Config Base() => ConfigurationFactory.ParseString(
        """
        akka.loglevel = WARNING
        akka.stdout-loglevel = OFF
        akka.actor.guardian-supervisor-strategy = "Akka.Actor.DefaultSupervisorStrategy"
        akka.actor.provider = "Akka.Actor.LocalActorRefProvider"
        """).WithFallback(CheckpointReference.Actors());
}
