using Akka.Actor;
using Checkpoint.Actors.Dispatch;
using Checkpoint.Actors.Replication;
using Checkpoint.Actors.Replication.Links;
using static Checkpoint.Simulation.SimProfile;

namespace Checkpoint.Simulation;

/// <summary>
/// What an agent's threads make of its inputs. They wait in the real mailbox, where urgent ones overtake, and a round takes some of them. What a round sends
/// leaves at its end, after its answers. Reads at the gate, a pause and a crash may come between any two of these.
/// </summary>
/// <param name="take">Steps the machine.</param>
public sealed class SimMailbox(SimWorld world, SimHost host, Action<MachineInput> take)
{
    private const int RoundMax = 8;

    private readonly UrgentFirstMailbox.Queue _waiting = new();
    private readonly List<MachineOutput.Send> _gathered = [];
    private int _othersWaiting;
    private bool _hasTick;
    private bool _isScheduled;

    /// <summary>Inputs that were taken before an earlier one.</summary>
    public int Overtakings { get; private set; }

    public void Add(MachineInput input)
    {
        if (input is MachineInput.Tick && _hasTick)
            return; // The next one is asked for when one is done.
        _hasTick |= input is MachineInput.Tick;
        var letter = new Letter(input, FollowsOthers: _othersWaiting > 0);
        _othersWaiting += letter.IsUrgent ? 0 : 1;
        _waiting.Enqueue(ActorRefs.Nobody, new Envelope(letter, ActorRefs.Nobody));
        if (!_isScheduled)
            Later(() => Round(1 + world.Random.Below(RoundMax)));
    }

    public void Gather(MachineOutput.Send send) => _gathered.Add(send);

    private void Round(int left)
    {
        if (left == 0 || !_waiting.TryDequeue(out var envelope))
        {
            EndRound();
            return;
        }

        var letter = (Letter)envelope.Message;
        _hasTick &= letter.Input is not MachineInput.Tick;
        _othersWaiting -= letter.IsUrgent ? 0 : 1;
        Overtakings += letter.IsUrgent && letter.FollowsOthers ? 1 : 0;
        take(letter.Input);
        Later(() => Round(left - 1));
    }

    private void EndRound()
    {
        foreach (var send in _gathered)
            world.Transmit(host, send);
        _gathered.Clear();
        _isScheduled = false;
        if (_waiting.HasMessages)
            Later(() => Round(1 + world.Random.Below(RoundMax)));
    }

    /// <summary>Now and then the thread has no core for long.</summary>
    private void Later(Action next)
    {
        _isScheduled = true;
        var delay = world.IsFaulty && world.Random.Chance(0.02) ? world.Random.Between(1, 40) * Millisecond : world.Random.Between(1, Millisecond / 10);
        world.At(delay, () => world.Do(host, next));
    }

    private sealed record Letter(MachineInput Input, bool FollowsOthers) : IMaybeUrgent
    {
        public bool IsUrgent => Input is MachineInput.Tick || (Input is MachineInput.FromHost from && LinkArrival.GoesFirst(from.Message));
    }
}
