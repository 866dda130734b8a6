using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>A program that reattaches a handle is counted already. So each reattachment takes the place of one former opener.</summary>
internal sealed partial class EntityMachine
{
    private readonly SurplusHandles _surplus = new();

    /// <summary>The state without the lost opener whose place a re-attaching client takes.</summary>
    private CheckpointState Vacated(CheckpointProtocol.Open open) =>
        PlaceOf(open) is { } place ? State.Leave(OpenerKey.Of(place), _lostAt[place.Host]) : State;

    private CheckpointProtocol.Opener? PlaceOf(CheckpointProtocol.Open open) =>
        _lostAt.Count == 0 ? null : State.PlaceOf(open, CountedHosts().ToDictionary());

    private void CountReattachment(IncarnationId incarnation, CheckpointProtocol.Open open)
    {
        var isRemote = open.Opener.Flags.HasFlag(CheckpointProtocol.Opener.Remote);
        if (PlaceOf(open) is { } taken)
            TakePlace(incarnation, taken);
        else if (open.Reattach is not null && isRemote && !_awaitedSince.ContainsKey(incarnation))
            _surplus.Add(incarnation, open.Opener, _now, until: After(_options.ReattachGrace + _options.AgentPatience));
    }

    private void TakePlace(IncarnationId incarnation, CheckpointProtocol.Opener taken)
    {
        if (_undercounted.Contains(incarnation))
            Await(incarnation, _lostAt[taken.Host]); // It may be the place of another one, who is still on the way.
        _reattached.Add(incarnation);
    }

    /// <summary>A stopping host sends its programs away before it leaves the view, so they reattach before a place is free.</summary>
    private CheckpointProtocol.Opener? MovedOpener() => State.Lives.Values
        .SelectMany(life => life.Openers.Samples.Where(one => _lostAt.ContainsKey(one.Host) && _surplus.CountOf(life.Id, one, _now) > 0))
        .FirstOrDefault();

    private IEnumerable<Wait?> CloseMoved(CheckpointProtocol.Opener moved)
    {
        var incarnation = State.OpenedBy(OpenerKey.Of(moved))!.Id;
        _surplus.Take(incarnation, moved, _now);
        TakePlace(incarnation, moved);
        return Depart(OpenerKey.Of(moved), _lostAt[moved.Host]);
    }

    /// <summary>Several hosts may each close a handle for one reattachment. The programs of the others are still on their way.</summary>
    private void CountReplacement(IncarnationId incarnation, CheckpointProtocol.Opener replaced)
    {
        if (_surplus.Take(incarnation, replaced, _now))
            return;
        Await(incarnation, _now);
        _unnoted.Add(incarnation);
    }
}
