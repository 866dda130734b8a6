using Checkpoint.Protocol;

namespace Checkpoint.Actors.Replication;

/// <summary>What a primary remembers of the changes that a session of another host has made to one checkpoint.</summary>
internal sealed class SessionChanges
{
    private readonly Queue<(ulong Number, HostMessage.ChangeAnswer Answer)> _answers = new();

    /// <summary>No change up to this number is executed any more.</summary>
    public ulong Last { get; set; }

    /// <summary>No change of the session can be executed after this time.</summary>
    public long Deadline { get; set; }

    /// <summary>The answers that the session's host may not have got.</summary>
    public IEnumerable<HostMessage.ChangeAnswer> Answers => _answers.Select(kept => kept.Answer);

    public void Keep(ulong number, HostMessage.ChangeAnswer answer) => _answers.Enqueue((number, answer));

    public void ForgetAnswersBefore(ulong number)
    {
        while (_answers.Count > 0 && _answers.Peek().Number < number)
            _answers.Dequeue();
    }
}
