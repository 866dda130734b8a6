using Checkpoint.Protocol;

namespace Checkpoint.Client.Connection;

/// <summary>From the public types' methods to the connection and back.</summary>
internal sealed class CallDoor(ClientConnection connection, ConnectionSetup setup, TimeSpan timeout)
{
    public ClientConnection Connection => connection;

    /// <summary>Deadline of each call that names none of its own. The command line changes it from call to call: all have one time together.</summary>
    public TimeSpan Timeout { get; set; } = timeout;

    public StartGate? Gate { get; set; }

    public TimeProvider Clock => setup.Clock;

    public (AisStatus Refusal, string Why) Trouble => connection.Trouble;

    /// <exception cref="CheckpointException">Every status but Ok.</exception>
    public async ValueTask<SessionProtocol.Answer> CallAsync(SessionProtocol.Command command, CancellationToken cancel) =>
        OkOrThrow(await TryCallAsync(command, cancel).ConfigureAwait(false));

    /// <inheritdoc cref="Expect"/>
    public async ValueTask<T> CallAsync<T>(SessionProtocol.Command command, CancellationToken cancel)
        where T : SessionProtocol.Result => Expect<T>(await TryCallAsync(command, cancel).ConfigureAwait(false));

    /// <param name="expected">See <see cref="Call.Expected"/>.</param>
    public ValueTask<SessionProtocol.Answer> TryCallAsync(SessionProtocol.Command command, CancellationToken cancel, AisStatus expected = AisStatus.Ok) =>
        Gate is { Start.IsCompleted: false }
            ? CallAfterAsync(Gate.Start, command, expected, cancel)
            : RunAsync(Make(command, expected: expected), cancel);

    /// <param name="timeout">Instead of <see cref="Timeout"/>; infinite is a century.</param>
    /// <param name="generation">The only session that it may be sent in; 0 for any.</param>
    /// <param name="expected">See <see cref="Call.Expected"/>.</param>
    public Call Make(SessionProtocol.Command command, TimeSpan? timeout = null, int generation = 0, AisStatus expected = AisStatus.Ok)
    {
        var wait = AisTime.FromTimeSpan(timeout ?? Timeout);
        var now = setup.Now();
        return new Call(command, wait > long.MaxValue - now ? long.MaxValue : now + wait) { Generation = generation, Expected = expected };
    }

    /// <exception cref="OperationCanceledException">What was sent may have been done.</exception>
    public ValueTask<SessionProtocol.Answer> RunAsync(Call call, CancellationToken cancel) =>
        CallTelemetry.HasListeners ? CallTelemetry.MeasureAsync(call, Clock, SendAsync, connection, cancel) : SendAsync(call, cancel);

    /// <inheritdoc cref="ClientConnection.TryReadShown"/>
    public byte[]? TryReadShown(ulong handle, SectionId id, long offset, long size, out long expiration)
    {
        var began = CallTelemetry.HasListeners ? Clock.GetTimestamp() : 0;
        var data = connection.TryReadShown(handle, id, offset, size, out expiration);
        if (began != 0 && data is not null)
            CallTelemetry.Tell(nameof(SessionProtocol.Read), AisStatus.Ok, Clock.GetElapsedTime(began));
        return data;
    }

    /// <exception cref="CheckpointException">Every status but Ok; VERSION when the host, of another release, answers with something else.</exception>
    public static T Expect<T>(SessionProtocol.Answer answer)
        where T : SessionProtocol.Result => OkOrThrow(answer).Body as T
            ?? throw new CheckpointException(AisStatus.Version, $"the host answered with {answer.Body?.GetType().Name ?? "nothing"} instead of {typeof(T).Name}");

    public static SessionProtocol.Answer OkOrThrow(SessionProtocol.Answer answer) => answer.Status == AisStatus.Ok
        ? answer
        : throw new CheckpointException(answer.Status, answer.Reason, answer.ErroneousIndex) { Cause = answer.Cause };

    private async ValueTask<SessionProtocol.Answer> CallAfterAsync(
        Task start, SessionProtocol.Command command, AisStatus expected, CancellationToken cancel)
    {
        await BlockingCalls.Wait(Task.WhenAny(start).WaitAsync(cancel)).ConfigureAwait(false);
        return await RunAsync(Make(command, expected: expected), cancel).ConfigureAwait(false);
    }

    private async ValueTask<SessionProtocol.Answer> SendAsync(Call call, CancellationToken cancel)
    {
        cancel.ThrowIfCancellationRequested();
        var blocked = BlockingCalls.AreOn ? call.ForBlockingCaller() : null;
        connection.Submit(call);
        var registration = cancel.UnsafeRegister(
            static state =>
            {
                var (connection, call) = ((ClientConnection, Call))state!;
                connection.Cancel(call);
            },
            (connection, call));
        var answer = blocked?.GetAwaiter().GetResult() ?? await call.Answered.ConfigureAwait(false);

        // A disposal would wait for a callback that still runs, and that wait needs the thread pool.
        registration.Unregister();
        if (answer.Status == AisStatus.Interrupt)
            cancel.ThrowIfCancellationRequested();
        return answer;
    }
}
