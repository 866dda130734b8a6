using Checkpoint.Actors;
using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Sessions;
using Checkpoint.Protocol;
using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Tests.Relays;

public sealed class SessionLossTests
{
    private static readonly CheckpointName Name = new("safCkpt=kept");

    private readonly List<SessionEffect> _effects = [];
    private readonly SessionState _state = new(
        SessionId.New(isRelayed: false),
        new("a:1", 1),
        ProfileRules.For(Profile.Strict, AisVersion.B22)!,
        SessionOptions.Defaults,
        new(new(1 << 20, TimeProvider.System), new(() => (0, 1), () => { }), SessionOptions.Defaults, _ => { }))
    {
        Times = new(Detection: 10, Lease: 5, Grace: 100),
        CanMove = true,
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
