using Checkpoint.Protocol;
using Checkpoint.Redis;
using Checkpoint.Tests.Processes;
using Microsoft.Extensions.Time.Testing;

namespace Checkpoint.Tests.Redis;

/// <summary>
/// The clock of one Redis server. The server sets the timer for its next tick only after the work of the last one, on another thread,
/// so a plain <see cref="FakeTimeProvider.Advance"/> would skip ticks and return before their work is done.
/// </summary>
internal sealed class ServerClock(DateTimeOffset start) : FakeTimeProvider(start)
{
    private volatile TaskCompletionSource _isIdle = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public override long TimestampFrequency => AisTime.NanosecondsPerSecond;

    public override long GetTimestamp() => AisTime.FromTimeSpan(GetUtcNow() - Start);

    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
    {
        var timer = base.CreateTimer(callback, state, dueTime, period);
        if (dueTime == RedisServer.TickInterval)
            _isIdle.TrySetResult();
        return timer;
    }

    /// <summary>Advances to the server's next tick, and ends when the server has done the work of that tick.</summary>
    public async Task TickAsync()
    {
        await _isIdle.Task.WaitAsync(HostUnderTest.Patience);
        _isIdle = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Advance(RedisServer.TickInterval);
        await _isIdle.Task.WaitAsync(HostUnderTest.Patience);
    }
}
