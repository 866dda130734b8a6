using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>What a connection is made of.</summary>
/// <param name="Told">Hears of every change of status, in order, on a worker thread.</param>
internal sealed record ConnectionSetup(
    SessionProtocol.Hello Hello,
    ConnectionTimes Times,
    int WaitingCallsMax,
    long AnswerBytesMax,
    TimeProvider Clock,
    Action<ConnectionChangedEventArgs> Told)
{
    /// <summary>See <see cref="ClientClock.For"/>.</summary>
    public TimeProvider Clock { get; } = ClientClock.For(Clock);

    /// <summary>See <see cref="CheckpointClientOptions.BusyPoll"/>.</summary>
    public TimeSpan BusyPoll { get; init; }

    /// <summary>Nanoseconds of <see cref="Clock"/>.</summary>
    public long Now() => AisTime.FromTimeSpan(Clock.GetElapsedTime(0));
}
