using Checkpoint.Actors.Existence;
using Checkpoint.Protocol;

namespace Checkpoint.Actors.Checkpoints;

/// <summary>
/// What this host's askers want to know of entities. A question is sent again, on the same number, until it is answered or its deadline has
/// passed: what was sent to a host that died is lost, and nobody else would ask. Pure; times are given, and monotonic.
/// <code>
///   asked --Interval, or a new view--> sent again ... --answer--> given to the asker
///     `--TRY_AGAIN--> sent again after the backoff        `--deadline--> given up; the asker knows the time itself
/// </code>
/// </summary>
/// <typeparam name="TAsker">Where answers go.</typeparam>
internal sealed class EntityQuestions<TAsker>(SessionId ownId)
{
    /// <summary>All clients of a host together; each has a limit of its own besides.</summary>
    public const int OutstandingMax = 65_536;

    /// <summary>Nanoseconds between two copies of a question.</summary>
    public const long Interval = 200 * AisTime.NanosecondsPerMillisecond;

    /// <summary>Nanoseconds that an answer may be on its way after the deadline; sessions wait as long.</summary>
    public const long AnswerGrace = 200 * AisTime.NanosecondsPerMillisecond;

    /// <summary>
    /// A question without an end would have to be remembered without an end by its entity. AIS lets a call time out on its own
    /// account (TIMEOUT); whoever waits on may ask anew. An open with SA_TIME_MAX never ends in TIMEOUT (ais-ckpt 1.1): it is asked anew here.
    /// </summary>
    public const long DeadlineMax = RequestOrigin.TimeMax;

    /// <summary>No client waits for a ping, so its copies come ever more rarely.</summary>
    private const int PingDoublingsMax = 4;

    private readonly Dictionary<ulong, Question> _open = [];
    private readonly Dictionary<SessionId, SortedSet<ulong>> _numbers = [];
    private readonly Dictionary<OpenerKey, ulong> _opens = [];
    private readonly PriorityQueue<ulong, long> _due = new();
    private ulong _lastNumber;

    public int Count => _open.Count;

    /// <summary>When <see cref="Take"/> has something to do; null when nothing waits.</summary>
    public long? NextDue => _due.TryPeek(out _, out var at) ? at : null;

    /// <summary>To be sent now. Null: too many wait, and it was not taken.</summary>
    public CheckpointCommand? Ask(CheckpointCommand command, TAsker asker, long now)
    {
        if (_open.Count >= OutstandingMax)
            return null;
        // The client of an open that is taken back is gone or had no more time: the close ends whatever came of it.
        if (command is CheckpointProtocol.Close close && _opens.TryGetValue(OpenerKey.Of(close.Opener), out var open))
            Forget(_open[open]);

        var question = new Question(
            command with
            {
                Number = ++_lastNumber,
                Asker = command.IsRepeated ? command.Asker : ownId,
                Deadline = Math.Min(command.Deadline, now + DeadlineMax),
            },
            command,
            asker,
            now);
        _open.Add(_lastNumber, question);
        if (command is CheckpointProtocol.Open opening)
            _opens[OpenerKey.Of(opening.Opener)] = _lastNumber;
        if (!_numbers.TryGetValue(question.Command.Asker, out var numbers))
            _numbers.Add(question.Command.Asker, numbers = []);
        numbers.Add(_lastNumber);
        return Send(question, now);
    }

    /// <summary>A new view: what was sent to a host that is not in it is lost.</summary>
    public void AskAllAgain(long now)
    {
        foreach (var question in _open.Values)
            Plan(question, now);
    }

    /// <summary>The next copy that is due, or null. Questions whose time is up are dropped on the way.</summary>
    /// <param name="refused">Is told of those whose askers still wait: nothing was done, or they gave more time than a question has.</param>
    public CheckpointCommand? Take(long now, Action<TAsker, CheckpointReply> refused)
    {
        while (_due.TryPeek(out var number, out var at) && at <= now)
        {
            _due.Dequeue();
            if (!_open.TryGetValue(number, out var question) || question.SendAt != at)
                continue; // Answered, or planned anew.
            if (question.Command.Deadline > now)
                return Send(question, now);
            if (question is { CopiesOut: 0, Refused: { } refusal })
            {
                // It was to be asked once more, and the time for that has passed.
                Forget(question);
                refused(question.Asker, refusal with { Number = question.Asked.Number });
                continue;
            }

            if (question.Command.Deadline > now - AnswerGrace)
            {
                Plan(question, now + AnswerGrace);
                continue;
            }

            Forget(question);
            if (question.Asked is CheckpointProtocol.Open && question.Asked.Deadline > question.Command.Deadline)
                return Ask(question.Asked, question.Asker, now); // Its opener names it as well, so a new number opens nothing twice.
            if (question.Asked.Deadline > question.Command.Deadline)
                refused(question.Asker, new CheckpointProtocol.Refused(
                    question.Asked.Number, AisStatus.Timeout, $"no answer within {AisTime.ToTimeSpan(DeadlineMax).TotalMinutes:0} minutes"));
        }

        return null;
    }

    /// <summary>The caller has sent a copy to that host.</summary>
    public void SentTo(CheckpointCommand copy, HostId host)
    {
        if (copy is CheckpointProtocol.Unlink)
            (_open[copy.Number].Unanswered ??= []).Add(host);
    }

    /// <summary>Notes that a host has answered a copy.</summary>
    /// <param name="hosts">Of the view by which copies are sent.</param>
    /// <returns>Whether the answer may be given to <see cref="Answered"/>. Otherwise it counts as lost.</returns>
    public bool Accept(CheckpointReply reply, HostId from, IReadOnlyList<HostId> hosts)
    {
        var unanswered = _open.GetValueOrDefault(reply.Number)?.Unanswered;
        unanswered?.Remove(from);

        // Only this host remembers that it has refused the unlink. Another one could become the home again, and execute its copy.
        var isUnderWay = unanswered?.Exists(host => host != from && hosts.Contains(host)) == true;
        return !IsStale(reply, from.Address, hosts) && !(reply.Status == AisStatus.NotExist && isUnderWay);
    }

    /// <summary>
    /// Is it the word of a former home, which the present one may decide otherwise? That has got a copy of the question, and the journal tells it neither of a
    /// refusal nor of an open. Such an answer counts as lost.
    /// </summary>
    /// <param name="from">The address of the host that answers.</param>
    /// <param name="hosts">Of the view by which copies are sent.</param>
    private bool IsStale(CheckpointReply reply, string from, IEnumerable<HostId> hosts) =>
        reply is CheckpointProtocol.Opened or CheckpointProtocol.Refused { Status: not AisStatus.TryAgain }
        && _open.TryGetValue(reply.Number, out var question) && question.CopiesOut + question.Refusals > 1
        && CheckpointHome.Of(question.Command.Name, hosts) is { } home && home.Address != from;

    /// <returns>The answer as its asker knows it, or null: nobody waits for it, or it will be asked again.</returns>
    public (TAsker Asker, CheckpointReply Reply)? Answered(CheckpointReply reply, long now)
    {
        if (!_open.TryGetValue(reply.Number, out var question))
            return null;
        question.CopiesOut--;
        if (reply.Status == AisStatus.TryAgain)
        {
            question.Refused = reply;
            // A copy that is still on its way may yet be done: only its answer, or silence, tells.
            var pause = Math.Min(Sessions.Backoff.After(question.Refusals++), Interval);
            if (question.CopiesOut > 0 || now + pause < Sessions.Backoff.LastRetry(question.AskedAt, question.Command.Deadline))
            {
                // Also while an earlier copy is out: it may have been lost with its host, and the next home is ready in some milliseconds.
                Plan(question, Math.Min(question.SendAt, now + pause));
                return null;
            }
        }

        Forget(question);
        return (question.Asker, reply with { Number = question.Asked.Number });
    }

    private CheckpointCommand Send(Question question, long now)
    {
        question.CopiesOut++;
        Plan(question, now + (question.Command is CheckpointProtocol.Ping ? Interval << Math.Min(question.CopiesOut - 1, PingDoublingsMax) : Interval));
        return question.Command with { AnsweredTo = _numbers[question.Command.Asker].Min - 1 };
    }

    private void Plan(Question question, long at)
    {
        question.SendAt = at;
        _due.Enqueue(question.Command.Number, at);
    }

    private void Forget(Question question)
    {
        _open.Remove(question.Command.Number);
        if (question.Command is CheckpointProtocol.Open open && _opens.GetValueOrDefault(OpenerKey.Of(open.Opener)) == question.Command.Number)
            _opens.Remove(OpenerKey.Of(open.Opener));
        var numbers = _numbers[question.Command.Asker];
        numbers.Remove(question.Command.Number);
        if (numbers.Count == 0)
            _numbers.Remove(question.Command.Asker);
    }

    private sealed class Question(CheckpointCommand command, CheckpointCommand asked, TAsker asker, long askedAt)
    {
        public CheckpointCommand Command => command;

        /// <summary>As the asker gave it.</summary>
        public CheckpointCommand Asked => asked;

        public TAsker Asker => asker;

        public long AskedAt => askedAt;

        public long SendAt { get; set; }

        /// <summary>Sent and not answered.</summary>
        public int CopiesOut { get; set; }

        public int Refusals { get; set; }

        /// <summary>For an unlink, the host of each copy that was sent and not answered.</summary>
        public List<HostId>? Unanswered { get; set; }

        /// <summary>Its last TRY_AGAIN.</summary>
        public CheckpointReply? Refused { get; set; }
    }
}
