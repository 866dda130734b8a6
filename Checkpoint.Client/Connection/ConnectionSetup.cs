using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>What a connection is made of.</summary>
/// <param name="Told">Hears of every change of status, in order, on the thread pool.</param>
internal sealed record ConnectionSetup(
    SessionProtocol.Hello Hello,
    ConnectionTimes Times,
    int WaitingCallsMax,
    long AnswerBytesMax,
    TimeProvider Clock,
    Action<ConnectionChangedEventArgs> Told)
{
    /// <summary>See <see cref="CheckpointClientOptions.BusyPoll"/>.</summary>
    public TimeSpan BusyPoll { get; init; }

    /// <summary>Nanoseconds of the monotonic clock.</summary>
    public long Now() => AisTime.FromTimeSpan(Clock.GetElapsedTime(0));
}
