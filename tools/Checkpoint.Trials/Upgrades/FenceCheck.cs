using static Checkpoint.Protocol.SessionProtocol;

namespace Checkpoint.Trials.Upgrades;

/// <summary>
/// Does what a client does that has moved to another host with a write in flight. A real client cannot be told where to move, and this
/// check must choose the release of each side.
/// </summary>
internal static class FenceCheck
{
    /// <summary>Fences a session of <paramref name="from"/> through <paramref name="to"/>. Every host must confirm that.</summary>
    /// <exception cref="TrialException">The fence was not confirmed, or has not ended the session.</exception>
    public static async Task RunAsync(TrialHost from, TrialHost to, TimeSpan limit, CancellationToken cancel)
    {
        var abandoned = await ConnectAsync(from, cancel);
        using var abandonedSocket = abandoned.Socket;
        var moved = await ConnectAsync(to, cancel);
        using var movedSocket = moved.Socket;
        var key = abandoned.Welcome.Session.FenceKey;

        new FrameWriter(moved.Stream).Write(new Heartbeat(key, IsAnswer: false));

        await ExpectAsync(moved, $"{to.Name} has not confirmed a fence", message => message is Heartbeat beat && beat.Number == key);
        await ExpectAsync(
            abandoned,
            $"{from.Name} has not ended a session that was fenced at {to.Name}",
            message => message is Farewell farewell && farewell.Reason.Contains("moved to another session", StringComparison.Ordinal));

        async Task ExpectAsync(GatewayGreeting session, string failure, Predicate<IMessage> isExpected)
        {
            var reading = Task.Run(() => Receives(session, isExpected), cancel);
            await Task.WhenAny(reading, Task.Delay(limit, TimeProvider.System, cancel));
            if (!reading.IsCompleted || !await reading)
                throw new TrialException(failure);
        }
    }

    private static Task<GatewayGreeting> ConnectAsync(TrialHost host, CancellationToken cancel)
    {
        var hello = new Hello(SessionProtocol.Version, "fence check", AisVersion.B11, Profile.OpenSaf);
        return GatewayGreeting.ConnectAsync(host.Socket, hello, answerBytesMax: 1 << 20, cancel, takesShown: false);
    }

    private static bool Receives(GatewayGreeting session, Predicate<IMessage> isExpected)
    {
        while (session.Reader.Read()?.Message is { } message)
            if (isExpected(message))
                return true;
        return false;
    }
}
