using Checkpoint.Protocol;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation.Leaders;

/// <summary>
/// One instance of a program with replicated state. It follows, contends, and writes while it believes that it leads. It freezes until
/// its claim is gone, loses its connection, and resigns with writes in flight.
/// </summary>
internal sealed class SimInstance
{
    private readonly SimWorld _world;
    private readonly LeaderJudge _judge;
    private readonly IncarnationId _claims;
    private readonly SimConnection _connection;
    private readonly SimFollower _follower;
    private SimClaim? _claim;
    private SimTerm? _term;
    private bool _isCatchingUp;

    public SimInstance(SimWorld world, LeaderJudge judge, IncarnationId claims, IncarnationState checkpoint)
    {
        (_world, _judge, _claims) = (world, judge, claims);
        _connection = new(world, checkpoint);
        _follower = new(world, _connection, judge);
    }

    public void Start()
    {
        _connection.Connect();
        Run();
    }

    private void Run()
    {
        if (!_world.IsFaulty)
        {
            _term?.End();
            return;
        }

        if (_term is { IsOver: false })
            _term.Write();
        else
            StandBy();
        _world.At(Disturb() + (_world.Random.Between(1, 25) * Millisecond), Run);
    }

    private void StandBy()
    {
        if (!_isCatchingUp && _world.Random.Chance(0.3))
        {
            _isCatchingUp = true;
            _follower.CatchUp(() => _isCatchingUp = false);
        }

        if (_claim is { IsOver: false } || _world.Alive.ToArray() is not { Length: > 0 } hosts)
            return;
        var claim = _claim = new SimClaim(_world, _world.Random.Pick(hosts), _claims);
        claim.Begin(term =>
        {
            if (claim != _claim)
                return;
            _term = new(_world, _connection, _follower, _judge, claim, term);
            _term.Begin();
        });
    }

    /// <returns>For how long the program is frozen.</returns>
    private long Disturb()
    {
        var duration = _world.Random.Between(20, 300) * Millisecond;
        switch (_world.Random.Below(_term is { IsOver: false } ? 30 : 100))
        {
            case 0:
                _connection.Break();
                break;
            case 1:
                _connection.Stall(duration);
                if (_claim is { } silent)
                    _world.At(duration / 4, silent.End);
                return duration;
            case 2:
                _connection.Stall(duration);
                break;
            case 3 or 4 when _term is { IsOver: false } term:
                _world.At(_world.Random.Between(0, 3 * Millisecond), term.End);
                break;
        }

        return 0;
    }
}
