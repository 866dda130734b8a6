namespace Checkpoint.Actors.Replication;

/// <summary>
/// Keeps jobs that give way (<see cref="MachineOutput.Continue.GivesWay"/>) to a share of each tick; pure. Slices alone let small updates in between,
/// but each of their steps would wait for a slice, and for a core: large writes keep all of them busy.
/// </summary>
/// <param name="tick">Nanoseconds.</param>
internal sealed class JobPace(long tick)
{
    /// <summary>One part in so many of a tick.</summary>
    internal const int Share = 10;

    private long _taken;
    private bool _waits;

    /// <param name="time">Of a slice, in nanoseconds.</param>
    public void Took(long time) => _taken += time;

    /// <returns>False: the next slice waits for <see cref="Tick"/>.</returns>
    public bool GoesOn(bool givesWay)
    {
        var waits = givesWay && _taken >= tick / Share;
        _waits |= waits;
        return !waits;
    }

    /// <returns>True: a slice has waited for it.</returns>
    public bool Tick()
    {
        var waited = _waits;
        (_taken, _waits) = (0, false);
        return waited;
    }
}
