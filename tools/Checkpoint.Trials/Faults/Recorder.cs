using System.Collections.Concurrent;
using Checkpoint.Trials.Histories;

namespace Checkpoint.Trials.Faults;

/// <summary>The calls of one window, by all clients. Thread-safe.</summary>
public sealed class Recorder
{
    /// <summary>By how much a host's clock and this one may be read apart.</summary>
    private static readonly TimeSpan ClockSlack = TimeSpan.FromMilliseconds(100);

    /// <summary>A section that expires while its orderer is away is deleted by the next one.</summary>
    private static readonly TimeSpan ExpiryBound = TimeSpan.FromSeconds(15);

    private readonly ConcurrentQueue<Call> _calls = new();
    private readonly ConcurrentQueue<WrongClock> _clocks = new();

    public ServiceWatch Service { get; } = new();

    public IEnumerable<AisStatus> Statuses => _calls.Select(call => call.Answer.Status);

    /// <exception cref="TrialException">The client itself has ended.</exception>
    public async Task<AisStatus> CallAsync(ICallingClient client, PlannedCall planned)
    {
        var expires = planned.Expires is { } at ? RemoteClient.Now() + Nanoseconds(at - TimeProvider.System.GetUtcNow()) : (long?)null;
        var answer = await client.CallAsync(planned);
        _calls.Enqueue(new Call(client.Name, planned, answer, expires));
        if (answer.Status == AisStatus.Ok && planned is { IsOfName: false, Kind: not OperationKind.Read })
            Service.Acknowledged(answer.Called, answer.Returned);
        return answer.Status;
    }

    /// <summary>A host's clock was wrong until now, and for how long.</summary>
    public void AddWrongClock(TimeSpan shift, TimeSpan length) =>
        _clocks.Enqueue(new WrongClock(RemoteClient.Now() - Nanoseconds(length), RemoteClient.Now(), Nanoseconds(shift)));

    /// <summary>For when all clients rest.</summary>
    public IReadOnlyList<Operation> Operations()
    {
        var late = Nanoseconds(ExpiryBound + Service.Longest) + _clocks.Select(clock => clock.Shift).DefaultIfEmpty().Max();
        return [.. _calls.Select(call => call.Planned.Answered(call.Client, call.Answer, call.Expires is { } at ? new Expiry(at - Nanoseconds(ClockSlack) - ShiftDuring(call.Answer.Called, at), at + late) : null))];
    }

    private long ShiftDuring(long from, long to) => _clocks.Where(clock => clock.From <= to && from <= clock.To).Select(clock => clock.Shift).DefaultIfEmpty().Max();

    private static long Nanoseconds(TimeSpan time) => time.Ticks * TimeSpan.NanosecondsPerTick;

    private sealed record Call(string Client, PlannedCall Planned, CallAnswer Answer, long? Expires);

    private sealed record WrongClock(long From, long To, long Shift);
}
