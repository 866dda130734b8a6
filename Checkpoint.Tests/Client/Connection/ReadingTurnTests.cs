using Checkpoint.Client.Connection;
using Checkpoint.Protocol;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Checkpoint.Tests.Client;

public sealed class ReadingTurnTests : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly FakeTimeProvider _clock = new();
    private readonly TaskCompletionSource _mayEnd = new();
    private int _reads;

    public void Dispose() => _mayEnd.TrySetResult();

    [Fact(DisplayName = "A thread of the pool reads, and the caller continues on that thread")]
    public async Task Continues_where_it_was_read()
    {
        var continuedOn = new TaskCompletionSource<Thread>(TaskCreationOptions.RunContinuationsAsynchronously);
        Thread? readOn = null;
        var isPool = false;
        var call = HeldCall(() => continuedOn.SetResult(Thread.CurrentThread));

        await LendUntilReadAsync(TurnOf(() =>
        {
            (readOn, isPool) = (Thread.CurrentThread, Thread.CurrentThread.IsThreadPoolThread);
            return call;
        }));

        Assert.Same(readOn, await continuedOn.Task.WaitAsync(Patience));
        Assert.True(isPool);
    }

    [Fact(DisplayName = "A continuation that blocks loses the turn, and reads nothing when it comes back")]
    public async Task Taken_back()
    {
        var ended = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var call = HeldCall(() =>
        {
            _mayEnd.Task.Wait();
            ended.SetResult();
        });
        var turn = TurnOf(() => call);

        await LendUntilReadAsync(turn);
        _mayEnd.SetResult();
        await ended.Task.WaitAsync(Patience);

        ((IThreadPoolWorkItem)turn).Execute();
        Assert.Equal(1, Volatile.Read(ref _reads));
    }

    [Fact(DisplayName = "After the turn was taken back nothing is lent for a pause, and then it is again")]
    public async Task Pauses()
    {
        var call = HeldCall(_mayEnd.Task.Wait);
        var turn = TurnOf(() => call);
        await LendUntilReadAsync(turn);

        _clock.Advance(ReadingTurn.Pause - TimeSpan.FromTicks(1));
        for (var lend = 0; lend < 100; lend++)
            turn.Lend();
        Assert.Equal(1, Volatile.Read(ref _reads));

        await LendUntilReadAsync(turn);
        Assert.Equal(2, Volatile.Read(ref _reads));
    }

    internal static Call HeldCall(Action continuation)
    {
        var call = new Call(new SessionProtocol.Close(1), long.MaxValue) { IsHeld = true };
        call.Answered.AsTask().ContinueWith(_ => continuation(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
        call.Answer(new SessionProtocol.Answer(1, AisStatus.Ok));
        return call;
    }

    /// <summary>Each read but the first gives the turn back.</summary>
    private ReadingTurn TurnOf(Func<Call> first) => new(() => Interlocked.Increment(ref _reads) == 1 ? first() : null, _clock);

    /// <summary>On a busy machine the pool may come too late for a turn.</summary>
    private Task LendUntilReadAsync(ReadingTurn turn) => Task.Factory.StartNew(
        () =>
        {
            for (var before = Volatile.Read(ref _reads); Volatile.Read(ref _reads) == before; turn.Lend())
                _clock.Advance(ReadingTurn.Pause);
        },
        TaskCreationOptions.LongRunning).WaitAsync(Patience);
}
