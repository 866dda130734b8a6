using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Views;

/// <summary>Says in the log that this host has lost the lease of a view that served, once each time; and that it is back, when it was away for long.</summary>
internal sealed class LeaseWatch(MachineContext context, ViewKeeper keeper)
{
    /// <summary>A shorter time is nobody's trouble: calls wait for it.</summary>
    private const long SayAfter = 100 * AisTime.NanosecondsPerMillisecond;

    private const long Long = AisTime.NanosecondsPerSecond;

    private long? _since;

    public void Tick(bool isStarted)
    {
        if (isStarted && keeper.WithoutLease is { } time)
        {
            if (_since is not null || time < SayAfter)
                return;
            _since = context.Now - time;
            context.Log(
                MachineOutput.LogLevel.Warning,
                $"no lease of view {keeper.Number} for {time / AisTime.NanosecondsPerMillisecond} ms: this host or the others are starved or cut off; it does not serve until it has one");
        }
        else if (_since is { } since)
        {
            _since = null;
            if (isStarted && context.Now - since >= Long)
                context.Log(MachineOutput.LogLevel.Info, $"this host has the lease of view {keeper.Number} again, after {(context.Now - since) / AisTime.NanosecondsPerMillisecond} ms");
        }
    }
}
