using System.Collections.Concurrent;

namespace Checkpoint.Redis;

/// <summary>Keeps interpreters between scripts, since making one takes far longer than a usual script. Thread-safe.</summary>
internal sealed class InterpreterPool(RedisOptions options, TimeProvider clock) : IDisposable
{
    private readonly ConcurrentStack<Interpreter> _idle = new();
    private volatile bool _isDisposed;

    public T Use<T>(Func<Interpreter, T> use)
    {
        var interpreter = _idle.TryPop(out var idle) ? idle : new(options.ScriptMemoryMaxBytes, options.ScriptInstructionsMax, clock);
        try
        {
            var result = use(interpreter);
            Keep(interpreter);
            return result;
        }
        catch (RetryException)
        {
            Keep(interpreter); // It was stopped in a call of a command, as by an ordinary error.
            throw;
        }
        catch
        {
            interpreter.Dispose(); // It was stopped at an arbitrary instruction.
            throw;
        }
    }

    /// <summary>A script that is still running keeps its interpreter until it ends.</summary>
    public void Dispose()
    {
        _isDisposed = true;
        while (_idle.TryPop(out var interpreter))
            interpreter.Dispose();
    }

    private void Keep(Interpreter interpreter)
    {
        _idle.Push(interpreter);
        if (_isDisposed)
            Dispose();
    }
}
