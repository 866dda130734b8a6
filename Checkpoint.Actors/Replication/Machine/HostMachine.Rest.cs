using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <content>When time has nothing to do here.</content>
public sealed partial class HostMachine
{
    private bool _isAtRest;

    /// <summary>
    /// Before this moment of this host's monotonic clock a tick changes nothing: nothing is under way, and the next heartbeat, expiration or missing heartbeat of
    /// another host is due then. <see cref="long.MinValue"/> while something is under way; then ticks come each <see cref="MachineOptions.TickInterval"/>.
    /// Any input may end a rest.
    /// </summary>
    internal long NextTickAt { get; private set; } = long.MinValue;

    /// <returns>True when this step cannot change what is known of the incarnations.</returns>
    private bool EndRest(MachineInput input)
    {
        var isCalm = _isAtRest && IsTimeOrBeat(input);
        (_isAtRest, NextTickAt) = (false, long.MinValue);
        return isCalm;
    }

    /// <summary>Only a tick or a heartbeat finds that nothing is under way: calls in a row do not look for it.</summary>
    private void BeginRest(MachineInput input)
    {
        _isAtRest = IsTimeOrBeat(input) && (input is MachineInput.Tick || _context.Calm != 0) && HasNothingUnderWay();
        if (_isAtRest)
            NextTickAt = Math.Min(_heartbeats.NextAt(_keeper.Current!), _expirations.NextAt);
    }

    private static bool IsTimeOrBeat(MachineInput input) =>
        input is MachineInput.Tick or MachineInput.FromHost
        {
            Message: HostMessage.Beat or HostMessage.BeatAck or HostMessage.Health or HostMessage.Echo or HostMessage.OnProbation
                or HostMessage.Credentials,
        };

    private bool HasNothingUnderWay() =>
        _replicas.Busy.Count == 0 && _repeats.IsEmpty && _requests.IsEmpty && _barriers.IsEmpty && _executor.IsEmpty
        && !_drain.IsOn && !_upgrade.IsOn && !_fills.IsAnyWanted && _hasHeldAll && _proposer.IsContent && _recovery.IsAllStarted();
}
