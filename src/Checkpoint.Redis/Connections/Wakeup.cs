using System.Runtime.CompilerServices;

namespace Checkpoint.Redis;

/// <summary>
/// An event that one caller at a time awaits. The wait resets it, and always yields, so that other connections get their turns. Thread-safe.
/// </summary>
/// <param name="resume">Runs the rest of the caller.</param>
internal sealed class Wakeup(Action<Action> resume) : ICriticalNotifyCompletion
{
    private static readonly Action IsSet = static () => { };

    /// <summary>Null, <see cref="IsSet"/>, or the caller that waits.</summary>
    private Action? _state;

    public bool IsCompleted => false;

    public void Set()
    {
        var before = Interlocked.Exchange(ref _state, IsSet);
        if (before is not null && !ReferenceEquals(before, IsSet))
            resume(before);
    }

    public Wakeup GetAwaiter() => this;

    public void GetResult() => Interlocked.Exchange(ref _state, null);

    public void OnCompleted(Action continuation) => UnsafeOnCompleted(continuation);

    public void UnsafeOnCompleted(Action continuation)
    {
        var before = Interlocked.CompareExchange(ref _state, continuation, null);
        if (before is not null)
            resume(continuation);
    }
}
