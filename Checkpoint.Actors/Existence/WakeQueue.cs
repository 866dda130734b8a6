using Checkpoint.Actors.Checkpoints;
using Checkpoint.Actors.Replication;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>Which entities a host has to wake, and when. Pure; times are monotonic.</summary>
internal sealed class WakeQueue(CheckpointEntityOptions options, ReattachHold hold)
{
    private readonly Alarms _plain = new();
    private readonly Alarms _lost = new();
    private readonly long _grace = AisTime.FromTimeSpan(options.ReattachGrace);

    /// <summary>Null where no host stops cleanly.</summary>
    public StoppedHosts? Stopped { get; init; }

    /// <summary>When <see cref="Take"/> will next return a name; <see cref="AisTime.End"/> if the queue is empty.</summary>
    public long NextDue => Math.Min(_plain.Next, _lost.Next);

    /// <summary>Later wake-ups are left to a later sweep.</summary>
    public long HorizonAt(long now) => now + (2 * AisTime.FromTimeSpan(options.SweepInterval));

    public void Add(ReplicaAgentProtocol.WakeUp wakeUp, long now)
    {
        if (wakeUp.KeptBy is { } host && Stopped?.Until(host) > now)
            return; // Its handles still count, and a later sweep asks again.
        if (wakeUp.HasLostOpeners)
            _lost.Add(wakeUp.Name, wakeUp.At + _grace);
        else if (wakeUp.At < HorizonAt(now))
            _plain.Add(wakeUp.Name, wakeUp.At);
    }

    /// <summary>
    /// While a program reattaches many handles, most lost openers are about to be replaced. A later sweep finds the others.
    /// </summary>
    public CheckpointName? Take(long now)
    {
        if (now < hold.Until)
            _lost.Clear();
        return _plain.Take(now) ?? _lost.Take(now);
    }

    /// <summary>The earliest wake-up time of each name.</summary>
    private sealed class Alarms
    {
        private readonly Dictionary<CheckpointName, long> _times = [];
        private readonly PriorityQueue<CheckpointName, long> _queue = new();

        public long Next => _queue.TryPeek(out _, out var at) ? at : AisTime.End;

        public void Add(CheckpointName name, long at)
        {
            if (_times.TryGetValue(name, out var known) && known <= at)
                return;
            _times[name] = at;
            _queue.Enqueue(name, at);
        }

        public void Clear()
        {
            _times.Clear();
            _queue.Clear();
        }

        public CheckpointName? Take(long now)
        {
            while (Next <= now && _queue.TryDequeue(out var name, out var at))
                if (_times.TryGetValue(name, out var known) && known == at && _times.Remove(name))
                    return name;
            return null;
        }
    }
}
