using Checkpoint.Protocol;

namespace Checkpoint.Testing;

/// <summary>
/// Decides when a leader's lease ends. A leader renews it on a thread of its own, which cannot keep up with a test that advances its clock
/// in a loop. So leases have no end here, except that a jump of the clock ends all that were given before it, as a paused machine would.
/// </summary>
/// <param name="countsJumps">False for the real clock, which jumps whenever the machine is busy.</param>
internal sealed class FakeLeases(TimeProvider clock, bool countsJumps)
{
    /// <summary>The default of <c>checkpoint.replication.lease</c>.</summary>
    private static readonly TimeSpan StepMax = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private readonly Dictionary<long, int> _jumpsBeforeTerm = [];
    private long _seenAt = clock.GetTimestamp();
    private int _jumps;

    /// <summary>The thread that advances the clock must call this after each step, or several steps would count as one.</summary>
    public void Look()
    {
        lock (_gate)
        {
            var now = clock.GetTimestamp();
            if (countsJumps && clock.GetElapsedTime(_seenAt, now) > StepMax)
                _jumps++;
            _seenAt = now;
        }
    }

    /// <summary>Replaces the lease in an answer to a leader.</summary>
    public SessionProtocol.IMessage Apply(SessionProtocol.IMessage message)
    {
        if (message is not SessionProtocol.Answer { Body: SessionProtocol.SectionOwned { IsAsker: true } owned } answer)
            return message;
        lock (_gate)
        {
            Look();
            _jumpsBeforeTerm.TryAdd(owned.Owner.Fencing, _jumps);
            var hasEnded = _jumpsBeforeTerm[owned.Owner.Fencing] != _jumps;
            return answer with { Body = owned with { Lease = hasEnded ? 0 : long.MaxValue / 2 } };
        }
    }
}
