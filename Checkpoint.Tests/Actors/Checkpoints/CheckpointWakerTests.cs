using Akka.Actor;
using Akka.TestKit;
using Akka.TestKit.Xunit2;
using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;
using Xunit;
using static Checkpoint.Tests.Actors.Checkpoints.Some;

namespace Checkpoint.Tests.Actors.Checkpoints;

public sealed class CheckpointWakerTests : TestKit
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);
    private static readonly CheckpointEntityOptions Options =
        CheckpointEntityOptions.From(Akka.Configuration.Config.Empty) with { PingsPerSecond = 20 };

    private readonly FakeTimeProvider _clock = new();
    private readonly Checkpoint.Actors.Existence.ReattachHold _hold = new(Options.ReattachGrace);
    private readonly TestProbe _agent;
    private readonly TestProbe _region;
    private readonly IActorRef _waker;
    private readonly NodeServices _node;

    public CheckpointWakerTests()
    {
        _agent = CreateTestProbe();
        _region = CreateTestProbe();
        _node = new NodeServices(A, "node-a", _clock) { Agent = _agent, ReattachHold = _hold };
        _waker = Sys.ActorOf(CheckpointWaker.Props(_node, Options, _region));
    }

    [Fact(DisplayName = "Names to wake are pinged once each, and only so many in a round")]
    public async Task Rate()
    {
        var names = Enumerable.Range(0, 5).Select(i => new CheckpointName($"c{i}")).ToList();
        _waker.Tell(new ReplicaAgentProtocol.WakeUps(1, [.. names.Concat(names).Select(name => new ReplicaAgentProtocol.WakeUp(name, Monotonic))]));
        var pinged = new List<CheckpointName>();
        for (var round = 0; round < 3; round++)
        {
            for (var i = 0; i < Math.Min(2, names.Count - (2 * round)); i++) // 20 a second in ten rounds: two in each.
                pinged.Add(await PingedAsync());
            await NothingAsync();
            _clock.Advance(TimeSpan.FromMilliseconds(101));
        }

        Assert.Equal(names.ToHashSet(), pinged.ToHashSet());
        await NothingAsync();
    }

    [Fact(DisplayName = "Only a few pings are under way at a time")]
    public async Task Window()
    {
        _waker.Tell(new ReplicaAgentProtocol.WakeUps(1, [.. Enumerable.Range(0, 9).Select(i => new ReplicaAgentProtocol.WakeUp($"c{i}", Monotonic))]));
        for (var round = 0; round < 5; round++)
        {
            await SettleAsync();
            _clock.Advance(TimeSpan.FromMilliseconds(101));
        }

        var pings = _region.ReceiveN(CheckpointWaker.UnderWayMax, Patience).ToList();
        await NothingAsync();
        _waker.Tell(new CheckpointProtocol.Done(((CheckpointProtocol.Ping)pings[0]).Number));
        await _region.ExpectMsgAsync<CheckpointProtocol.Ping>(Patience);
    }

    [Fact(DisplayName = "A view and each sweep ask the agent once, and an entity is pinged at the time that it names")]
    public async Task Sweep()
    {
        await SettleAsync();
        Sys.EventStream.Publish(new ReplicaAgentProtocol.ViewServing(1, [A]));
        await SettleAsync();
        _clock.Advance(CheckpointWaker.AfterView);
        await _agent.ExpectMsgAsync<ReplicaAgentProtocol.GetWakeUps>(Patience);
        await SettleAsync();

        _clock.Advance(Options.SweepInterval);
        var sweep = await _agent.ExpectMsgAsync<ReplicaAgentProtocol.GetWakeUps>(Patience);
        _agent.Reply(new ReplicaAgentProtocol.WakeUps(sweep.Number, [new(Name, Monotonic + (5 * Second))]));
        await NothingAsync();
        _clock.Advance(TimeSpan.FromSeconds(5.1));
        Assert.Equal(Name, await PingedAsync());
    }

    [Fact(DisplayName = "An entity with lost openers is pinged after the grace, and not while a program is still attaching its handles")]
    public async Task Lost_openers()
    {
        _waker.Tell(new ReplicaAgentProtocol.WakeUp(Name, Monotonic, HasLostOpeners: true));
        await NothingAsync();
        _clock.Advance(Options.ReattachGrace - TimeSpan.FromSeconds(1));
        for (var attach = 0; attach < Checkpoint.Actors.Existence.ReattachHold.SeriesMin; attach++)
            _hold.OnReattach(Monotonic);
        _clock.Advance(TimeSpan.FromSeconds(2));
        await NothingAsync();

        _clock.Advance(Options.ReattachGrace);
        await NothingAsync();
        _waker.Tell(new ReplicaAgentProtocol.WakeUp(Name, Monotonic - (20 * Second), HasLostOpeners: true));
        Assert.Equal(Name, await PingedAsync());
    }

    [Fact(DisplayName = "An entity is not woken for the handles of a stopped host while they count")]
    public async Task Stopped_host()
    {
        var wakeUp = new ReplicaAgentProtocol.WakeUp(Name, Monotonic - (20 * Second), HasLostOpeners: true) { KeptBy = B };
        _node.StoppedHosts.OnStopped(B, wakeUp.At);
        _waker.Tell(wakeUp);
        await NothingAsync();

        _node.StoppedHosts.OnGone(B, Monotonic);
        _waker.Tell(wakeUp);
        Assert.Equal(Name, await PingedAsync());
    }

    private long Monotonic => Checkpoint.Actors.Node.NanosecondClock.Of(_clock).GetTimestamp();

    private async Task<CheckpointName> PingedAsync()
    {
        var ping = await _region.ExpectMsgAsync<CheckpointProtocol.Ping>(Patience);
        _region.Reply(new CheckpointProtocol.Done(ping.Number));
        return ping.Name;
    }

    private async Task NothingAsync()
    {
        await SettleAsync();
        await _region.ExpectNoMsgAsync(TimeSpan.Zero);
    }

    private Task SettleAsync() => _waker.Ask<ActorIdentity>(new Identify(null), Patience);
}
