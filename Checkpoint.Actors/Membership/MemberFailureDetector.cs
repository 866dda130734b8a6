using Akka.Configuration;
using Akka.Event;
using Akka.Remote;

namespace Checkpoint.Actors.Views;

/// <summary>
/// Akka's failure detector for members, named in <c>hocon/actors.conf</c>: as Akka's own, but a member that was downed because a view left it out is
/// unreachable at once, whatever its heartbeats say. Akka removes a downed member only after the failure detector also calls it unreachable, which would
/// otherwise take the whole acceptable-heartbeat-pause (seen in Akka.NET 1.5.74).
/// </summary>
/// <remarks>Akka makes one for each run of a member, by reflection with exactly these arguments, and then sets its address.</remarks>
public sealed class MemberFailureDetector(Config config, EventStream stream) : PhiAccrualFailureDetector(config, stream)
{
    private readonly GoneMembers _gone = GoneMembers.Of(stream);
    private readonly long _since = GoneMembers.Of(stream).Count;

    public override bool IsAvailable => !_gone.Contains(Address, _since) && base.IsAvailable;
}
