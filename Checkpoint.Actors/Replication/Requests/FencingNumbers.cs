using Checkpoint.Actors.Views;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>
/// Assigns the fencing number of a new ephemeral section. While this host was suspended, another cluster may have issued higher numbers,
/// though none above the wall clock. So before the next claim this host updates the section <see cref="ActiveNames.Floor"/>, and numbers
/// continue from the time of that update.
/// </summary>
internal sealed class FencingNumbers(MachineContext context, ViewKeeper keeper)
{
    private const long NanosecondsPerMicrosecond = 1000;

    /// <summary>The update that must precede a claim; null if there is none. It is returned once per suspension.</summary>
    public ContentOp? TakeRaise(Replica replica)
    {
        if (!keeper.WasSuspended || Next(replica) is not { } next)
            return null;
        keeper.WasSuspended = false;
        return context.Wall / NanosecondsPerMicrosecond > next ? new ContentOp.Set(ActiveNames.Floor, default, AisTime.End) : null;
    }

    /// <summary>For a section that the next update creates.</summary>
    public SectionOwner Owner(Replica replica, SessionId session, HostId host) =>
        Next(replica) is { } next ? new(session, host, 0, next) : new(session, host, keeper.Number, replica.Log.End + 1);

    /// <returns>Null if the numbers are derived from the view number instead.</returns>
    private static long? Next(Replica replica)
    {
        if (!ActiveNames.Checkpoint.Equals(replica.Name) || FencingBase.Of(replica.Id) is not { } first)
            return null;
        var raised = replica.Pending?.Outline(ActiveNames.Floor) is { } floor ? (floor.LastUpdate / NanosecondsPerMicrosecond) - floor.Sequence : 0;
        return Math.Max(first, raised) + replica.Log.End + 1;
    }
}
