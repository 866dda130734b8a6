namespace Checkpoint.Trials.Followers;

/// <summary>
/// What a follower was told. Write number N goes to the section N modulo their count, and its content begins with N. Thread-safe.
/// </summary>
internal sealed class NumberCopy(int sections)
{
    private readonly Lock _gate = new();
    private readonly int[] _numbers = [.. Enumerable.Repeat(-1, sections)];
    private int[] _awaited = [];
    private int _missing;
    private TaskCompletionSource _complete = new();
    private long _changes;

    /// <summary>How often it was told of a new content. Writes that a follower has merged count once.</summary>
    public long Changes => Interlocked.Read(ref _changes);

    public static int NumberOf(ReadOnlySpan<byte> content) => BitConverter.ToInt32(content);

    public void Take(int number)
    {
        var section = number % sections;
        lock (_gate)
        {
            if (_numbers[section] == number)
                return;
            Interlocked.Increment(ref _changes);
            if (_awaited.Length > 0)
                _missing += (_numbers[section] == _awaited[section] ? 1 : 0) - (number == _awaited[section] ? 1 : 0);
            _numbers[section] = number;
            if (_missing == 0)
                _complete.TrySetResult();
        }
    }

    /// <summary>Ends when each section has the number of its last write.</summary>
    public Task UntilEqualAsync(int[] written)
    {
        lock (_gate)
        {
            _awaited = [.. written];
            _missing = _numbers.Zip(written).Count(pair => pair.First != pair.Second);
            _complete = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _missing == 0 ? Task.CompletedTask : _complete.Task;
        }
    }
}
