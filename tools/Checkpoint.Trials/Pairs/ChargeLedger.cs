namespace Checkpoint.Trials.Pairs;

/// <summary>A request to the sample Charging. The caller numbers the requests of a session.</summary>
public readonly record struct ChargeRequest(int Session, long Number, long Units);

/// <summary>The counters in an answer or in a section of the sample.</summary>
public sealed record ChargeCounters(long Requests, long Used, long Billed);

/// <summary>
/// The judge of the trial pair. It shares no code with the sample, and knows only what the callers have sent and what was answered.
/// Each method that judges returns a fault, or null. Thread-safe, if a session has one request at a time.
/// </summary>
public sealed class ChargeLedger(int sessions)
{
    private readonly Lock _gate = new();
    private readonly (long Requests, long Used)[] _sessions = new (long, long)[sessions];
    private (long Requests, long Used) _sent;
    private (long Requests, long Used) _answered;

    /// <summary>The sums of all requests that were answered.</summary>
    public (long Requests, long Used) Answered
    {
        get
        {
            lock (_gate)
                return _answered;
        }
    }

    /// <summary>The next request of a session. It must be sent until it is answered.</summary>
    public ChargeRequest Begin(int session, long units)
    {
        lock (_gate)
        {
            _sent = (_sent.Requests + 1, _sent.Used + units);
            return new(session, _sessions[session].Requests + 1, units);
        }
    }

    /// <summary>Takes the first answer to a request, or the answer to a repetition.</summary>
    public string? JudgeAnswer(ChargeRequest request, ChargeCounters answer)
    {
        lock (_gate)
        {
            ref var session = ref _sessions[request.Session];
            if (request.Number > session.Requests)
            {
                session = (request.Number, session.Used + request.Units);
                _answered = (_answered.Requests + 1, _answered.Used + request.Units);
            }

            var isRight = (answer.Requests, answer.Used) == session && answer.Billed <= answer.Used;
            return isRight ? null : $"{request} got {answer}, but the requests and units are {session}";
        }
    }

    /// <summary>Under load, the total lies between what was answered before its read, and what was sent until now.</summary>
    public string? JudgeTotal((long Requests, long Used) answeredBefore, ChargeCounters total)
    {
        lock (_gate)
        {
            var hasAnswered = total.Requests >= answeredBefore.Requests && total.Used >= answeredBefore.Used;
            var wasSent = total.Requests <= _sent.Requests && total.Used <= _sent.Used;
            return hasAnswered && wasSent && total.Billed <= total.Used
                ? null
                : $"the total is {total}, but the requests and units are between {answeredBefore} and {_sent}";
        }
    }

    /// <summary>When all requests are answered and all timers are due, each unit is billed exactly once.</summary>
    public string? JudgeFinalTotal(ChargeCounters total) => JudgeFinal("the total", total, Answered);

    /// <inheritdoc cref="JudgeFinalTotal"/>
    public string? JudgeFinalSession(int session, ChargeCounters stored)
    {
        lock (_gate)
            return JudgeFinal($"session {session}", stored, _sessions[session]);
    }

    private static string? JudgeFinal(string what, ChargeCounters stored, (long Requests, long Used) right) =>
        stored == new ChargeCounters(right.Requests, right.Used, Billed: right.Used)
            ? null
            : $"{what} ends as {stored}, but the requests and units are {right}";
}
