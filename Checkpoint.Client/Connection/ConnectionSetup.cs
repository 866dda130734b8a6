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
    /// <summary>The timestamps of a test clock may count from the year 1, which is more nanoseconds than a long holds.</summary>
    private readonly long _origin = ClientClock.For(Clock).GetTimestamp();

    /// <summary>See <see cref="ClientClock.For"/>.</summary>
    public TimeProvider Clock { get; } = ClientClock.For(Clock);

    /// <summary>See <see cref="CheckpointClientOptions.BusyPoll"/>.</summary>
    public TimeSpan BusyPoll { get; init; }

    /// <summary>Nanoseconds of <see cref="Clock"/> since this was made.</summary>
    public long Now() => AisTime.FromTimeSpan(Clock.GetElapsedTime(_origin));
}
