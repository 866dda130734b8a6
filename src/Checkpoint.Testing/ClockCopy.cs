namespace Checkpoint.Testing;

/// <summary>
/// Keeps the library's threads away from a FakeTimeProvider. That runs its timers on any thread that reads it, while its Advance goes on
/// without them. Many small steps would then look like one jump, which ends a leader's term.
/// </summary>
internal sealed class ClockCopy : IDisposable
{
    private readonly TimeProvider _original;
    private readonly ITimer _nextStep;

    private ClockCopy(TimeProvider original)
    {
        _original = original;
        Clock = new(original.GetUtcNow());
        _nextStep = original.CreateTimer(_ => Follow(), null, TimeSpan.FromTicks(1), Timeout.InfiniteTimeSpan);
    }

    public SteppedClock Clock { get; }

    /// <returns>Null for any other clock. This package does not refer to that of FakeTimeProvider, so it goes by the name.</returns>
    public static ClockCopy? Of(TimeProvider? clock) =>
        clock?.GetType().FullName == "Microsoft.Extensions.Time.Testing.FakeTimeProvider" ? new(clock) : null;

    public void Dispose() => _nextStep.Dispose();

    private void Follow()
    {
        _nextStep.Change(TimeSpan.FromTicks(1), Timeout.InfiniteTimeSpan);
        Clock.Advance(_original.GetUtcNow() - Clock.GetUtcNow());
    }
}
