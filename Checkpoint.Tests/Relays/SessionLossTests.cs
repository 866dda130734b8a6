using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Existence;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Relays;

public sealed class SessionLossTests
{
    private static readonly CheckpointName Name = new("safCkpt=kept");
    private static readonly HostId Relay = new("relay", 1);

    private readonly List<SessionEffect> _effects = [];
    private readonly StoppedHosts _stopped = new();
    private readonly SessionState _state;

    public SessionLossTests() => _state = new(
        SessionId.New(isRelayed: false),
        new("a:1", 1),
        ProfileRules.For(Profile.Strict, AisVersion.B22)!,
        SessionOptions.Defaults,
        new(new(1 << 20, TimeProvider.System), new(() => (0, 1), () => { }), SessionOptions.Defaults, _ => { }))
    {
        Times = new(Detection: 10, Lease: 5, Grace: 100),
        CanMove = true,
        RelayAwaitedUntil = () => _stopped.Until(Relay),
    };

    private IEnumerable<CheckpointCommand> Asked => _effects.OfType<SessionEffect.ToEntity>().Select(effect => effect.Command);

    [Theory(DisplayName = "R1: a host without a lease sends its clients away, except those that came during the outage")]
    [InlineData(true)]
    [InlineData(false)]
    public void Outage(bool hadLease)
    {
        Tick(0, hadLease);
        Tick(21, hasLease: false);

        Assert.Equal(hadLease, _state.IsEnded);
    }

    [Fact(DisplayName = "R2: the grace period for a lost session's handles counts from the end of an outage")]
    public void Grace()
    {
        _state.Receive(new Request(1, 0, new Open(Name, OpenFlags.Read, null)), default, _effects);
        _state.Lose("it broke", default, _effects);
        Tick(500, hasLease: false);
        Tick(599, hasLease: true);
        Assert.Empty(Asked.OfType<CheckpointProtocol.Close>());

        Tick(600, hasLease: true);

        Assert.Single(Asked.OfType<CheckpointProtocol.Close>());
    }

    [Theory(DisplayName = "R2: after a clean stop of its relay, the grace period begins when that relay returns, or after an hour")]
    [InlineData("relay", 1000)]
    [InlineData("another", 3600 * AisTime.NanosecondsPerSecond)]
    public void Stopped_relay(string connecting, long graceBegins)
    {
        _state.Receive(new Request(1, 0, new Open(Name, OpenFlags.Read, null)), default, _effects);
        _stopped.OnStopped(Relay, 0);
        _state.Lose("it stopped", default, _effects);
        Tick(999, hasLease: true);
        _stopped.OnConnected(new(connecting, 2), 1000);
        Tick(graceBegins + 99, hasLease: true);
        Assert.Empty(Asked.OfType<CheckpointProtocol.Close>());

        Tick(graceBegins + 100, hasLease: true);

        Assert.Single(Asked.OfType<CheckpointProtocol.Close>());
    }

    [Fact(DisplayName = "R2: the handles of a program that ends while its relay stops are closed at once")]
    public void Farewell_at_the_stop()
    {
        _state.Receive(new Request(1, 0, new Open(Name, OpenFlags.Read, null)), default, _effects);
        _stopped.OnStopped(Relay, 0);

        _state.Receive(new Farewell(AisStatus.Ok, "it has ended"), default, _effects);

        Assert.Single(Asked.OfType<CheckpointProtocol.Close>());
    }

    [Fact(DisplayName = "R2: the close of a replaced handle says so")]
    public void Replaced()
    {
        _state.Receive(new Request(1, 0, new Open(Name, OpenFlags.Read, null)), default, _effects);
        _state.Lose("it broke", default, _effects);

        _state.Replace(handle: 1, default, _effects);

        Assert.Equal(OpenFlags.Read | CheckpointProtocol.Opener.Replaced, Asked.OfType<CheckpointProtocol.Close>().Single().Opener.Flags);
    }

    [Fact(DisplayName = "R3: on a host that leaves, a session lasts until its updates are answered")]
    public void Leave()
    {
        _state.Receive(new Request(1, 0, new Unlink(Name)), default, _effects);
        _state.Leave(canGoElsewhere: true, isForGood: false, default, _effects);
        _state.Receive(new Farewell(AisStatus.Ok, "it has waited long enough"), default, _effects);
        Assert.Empty(_effects.OfType<SessionEffect.Finished>());

        _state.Receive(new CheckpointProtocol.Done(Asked.Single().Number), default, _effects);

        Assert.Equal(new SessionEffect.Finished(KeepsOpens: true), _effects[^1]);
    }

    private void Tick(long now, bool hasLease)
    {
        _state.Watch(isHeard: true, hasLease, long.MinValue, new(now), _effects);
        _state.Tick(new(now), _effects);
    }
}
