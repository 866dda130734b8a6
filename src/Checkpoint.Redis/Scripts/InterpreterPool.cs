using System.Collections.Concurrent;

namespace Checkpoint.Redis;

/// <summary>Keeps interpreters between scripts, since making one takes far longer than a usual script. Thread-safe.</summary>
internal sealed class InterpreterPool(RedisOptions options, TimeProvider clock) : IDisposable
{
    private readonly ConcurrentStack<Interpreter> _idle = new();

    public T Use<T>(Func<Interpreter, T> use)
    {
        var interpreter = _idle.TryPop(out var idle) ? idle : new(options.ScriptMemoryMaxBytes, options.ScriptInstructionsMax, clock);
        try
        {
            var result = use(interpreter);
            _idle.Push(interpreter);
            return result;
        }
        catch
        {
            interpreter.Dispose(); // It was stopped at an arbitrary instruction.
            throw;
        }
    }

    public void Dispose()
    {
        while (_idle.TryPop(out var interpreter))
            interpreter.Dispose();
    }
}
