using Checkpoint.Actors.Checkpoints;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Existence;

/// <summary>
/// Who waits for an entity: the command under way, those behind it, and the answers that were given lately. A command that comes several times is
/// done once, and each copy is answered: the asker counts answers, and one who has had as many as it sent copies knows that none is still on its way.
/// </summary>
/// <param name="countMax">Commands that may wait.</param>
/// <param name="answer">Tells a caller.</param>
internal sealed class CommandQueue(int countMax, RefusedUnlinks refused, Action<object, CheckpointProtocol.IReply> answer)
{
    private readonly LinkedList<Pending> _waiting = [];
    private readonly RecentAnswers _answers = new(refused);
    private Pending? _current;

    /// <summary>Under way, and somebody waits for its answer.</summary>
    public CheckpointCommand? Current => _current?.Command;

    public bool AnyWaits => _waiting.Count > 0;

    public bool AnyClientWaits => _waiting.Any(pending => pending.Command is not CheckpointProtocol.Ping);

    /// <summary>A copy of a command that is known gets that one's answer, now or with it.</summary>
    public bool IsCopy(CheckpointCommand command, object caller)
    {
        if (_answers.Of(command) is { } first)
        {
            answer(caller, first);
            return true;
        }

        if (!command.IsRepeated || _waiting.Prepend(_current).FirstOrDefault(pending => pending?.IsSame(command) == true) is not { } known)
            return false;
        known.Copies++;
        return true;
    }

    public void Add(CheckpointCommand command, object caller)
    {
        if (_waiting.Count >= countMax)
            answer(caller, new CheckpointProtocol.Refused(
                command.Number, AisStatus.TryAgain, $"{_waiting.Count} commands are waiting already; the limit is {countMax}"));
        else
            _waiting.AddLast(new Pending(command, caller));
    }

    /// <summary>The next one is under way from now on; null when none waits.</summary>
    public CheckpointCommand? Begin()
    {
        if (_waiting.First is not { } first)
            return null;
        _current = first.Value;
        _waiting.RemoveFirst();
        return Current;
    }

    /// <summary>The one under way has its turn later, before all others.</summary>
    public void PutBack()
    {
        if (_current is not null)
            _waiting.AddFirst(_current);
        _current = null;
    }

    /// <summary>Once: whoever was answered is no longer waiting.</summary>
    public void Answer(CheckpointProtocol.IReply reply)
    {
        if (_current is not { } pending)
            return;
        _current = null;
        _answers.Add(pending.Command, reply);
        Answer(pending, reply);
    }

    /// <summary>Nobody waits for it, or another run of the entity answers.</summary>
    public void Drop() => _current = null;

    public void RefuseWaiting(string reason) => RefuseWaiting(_ => true, reason);

    /// <summary>Their callers gave them up; they must not keep others out.</summary>
    public void RefuseExpired(long now, string reason) => RefuseWaiting(command => command.Deadline <= now, reason);

    private void RefuseWaiting(Func<CheckpointCommand, bool> isRefused, string reason)
    {
        foreach (var pending in _waiting.Where(pending => isRefused(pending.Command)).ToList())
        {
            _waiting.Remove(pending);
            Answer(pending, new CheckpointProtocol.Refused(pending.Command.Number, AisStatus.TryAgain, reason));
        }
    }

    private void Answer(Pending pending, CheckpointProtocol.IReply reply)
    {
        for (var i = 0; i < pending.Copies; i++)
            answer(pending.Caller, reply);
    }

    private sealed class Pending(CheckpointCommand command, object caller)
    {
        public CheckpointCommand Command => command;

        public object Caller => caller;

        public int Copies { get; set; } = 1;

        public bool IsSame(CheckpointCommand other) => command.Asker == other.Asker && command.Number == other.Number;
    }
}
